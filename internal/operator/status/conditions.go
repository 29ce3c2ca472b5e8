package status

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func conditions(v View, before []metav1.Condition, now metav1.Time) []metav1.Condition {
	current := []metav1.Condition{
		ready(v), quorumAvailable(v), progressing(v), stalled(v, before), certificatesValid(v), secured(v), healthy(v1alpha1.ConditionBackupHealthy, v.Backups),
	}
	all := slices.DeleteFunc(slices.Clone(before), func(was metav1.Condition) bool { // of an earlier release, which called them otherwise
		return !slices.ContainsFunc(current, func(c metav1.Condition) bool { return c.Type == was.Type })
	})
	for _, c := range current {
		if was := meta.FindStatusCondition(all, c.Type); countsFromNow(was, c) {
			was.LastTransitionTime = now
		}
		setCondition(&all, c, v.Generation, now)
	}
	return all
}

// countsFromNow reports whether there is no quorum for another cause than before, of which it matters how long
// it lasts: spec.quorumLossAfter counts from here, and the time that waking may take.
func countsFromNow(was *metav1.Condition, is metav1.Condition) bool {
	return was != nil && is.Type == v1alpha1.ConditionQuorumAvailable && is.Status == metav1.ConditionFalse &&
		(is.Reason == string(reason.QuorumLost) || is.Reason == string(reason.Waking)) && was.Reason != is.Reason
}

// Served reports whether this very generation is served: a linearizable
// answer, as many voters as the spec asks for, all of them healthy and none
// about to leave, no learner on its way, and no wish left open.
func (v View) Served() bool {
	o := v.Observation
	if o.Record.ClusterID == 0 || !o.HasQuorumAs(o.Record.ClusterID) || o.Deleting || v.Desired.Hibernated || o.LacksClientService() {
		return false
	}
	if v.unsettled() || o.ServesOtherData() {
		return false
	}
	atTheirURL := 0
	for i, m := range o.Members {
		if _, listed := o.Etcd.Members.ByPeerURL(m.PeerURL); !listed {
			continue
		}
		if i >= v.Desired.Replicas || !v.fits(m.Claim) || m.RestartChanges != "" || m.InPlaceChanges.Any() || m.Adjusting != "" {
			return false
		}
		atTheirURL++
	}
	return atTheirURL == v.Desired.Replicas && len(o.Etcd.Members.Voters()) == v.Desired.Replicas && o.HealthyVoters() == v.Desired.Replicas
}

// unsettled reports whether a change is open, or etcd does not serve as it should although it answers.
func (v View) unsettled() bool {
	o := v.Observation
	_, replaced := o.Etcd.Members.ByID(v.Desired.Replace)
	return replaced || o.OnDeletedClaims() != "" || o.Template.Changes.Any() || o.ClaimTemplateDiff != "" || len(o.Etcd.Members.Learners()) > 0 || len(o.Full()) > 0 || o.KeysDiffer()
}

// fits reports whether a volume is as large as it shall be, and of the right
// class.
func (v View) fits(c *state.Claim) bool {
	if c == nil {
		return true
	}
	return c.Size >= v.Desired.StorageSize && c.Growing == "" && (v.Desired.StorageClass == "" || c.Class == v.Desired.StorageClass)
}

// ready carries the decision's reason and message, whatever its status: they
// are what `kubectl get` shows.
func ready(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionReady, Status: statusOf(v.Served()), Reason: string(v.Decision.Reason), Message: v.Decision.Message}
	if wrong, inDecision := v.neglected(); v.Decision.Reason == reason.Paused && wrong != "" && !inDecision {
		c.Message = wrong + ". " + c.Message
	}
	if v.Failure.Failed() {
		c.Reason, c.Message = failure(v)
	}
	return c
}

func quorumAvailable(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionQuorumAvailable}
	o := v.Observation
	switch {
	case v.Desired.Hibernated && !o.Etcd.QuorumReadOK && !v.runs():
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Hibernated), "No member runs: spec.hibernated is true."
	case v.Decision.Reason == reason.Hibernating && !o.Etcd.QuorumReadOK:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Hibernating), "The members are stopping: spec.hibernated is true."
	case v.Decision.Reason == reason.Waking && !o.Etcd.QuorumReadOK:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Waking), "The members are starting: the cluster was hibernated."
	case o.Record.ClusterID == 0:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Forming), "The cluster is not formed yet."
	case v.mismatch() != "":
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.VolumeMismatch), v.mismatch()+"."
	case o.HasQuorumAs(o.Record.ClusterID):
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, string(reason.QuorumHealthy), fmt.Sprintf("%s voters are healthy, and etcd answers linearizable reads.", quorum(v))
	case v.Decision.Reason == reason.TLSMismatch:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.TLSMismatch), "The members do not reach each other. See condition Ready."
	case o.Etcd.Unauthorized:
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, string(reason.EtcdRefusesOperator), "etcd refuses the operator: "+o.Etcd.Error+"."
	case v.Decision.Reason == reason.QuorumLost || v.Decision.Phase == plan.PhaseRecovery && v.Decision.Reason != reason.MembersUnreachable:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.QuorumLost), "etcd answers no linearizable read: "+o.Etcd.Error+"."
	default:
		c.Status, c.Reason, c.Message = v.unanswered()
	}
	return c
}

// unanswered tells of a quorum that does not answer, where no rule has said why.
func (v View) unanswered() (_ metav1.ConditionStatus, reasonCode, message string) {
	switch o := v.Observation; {
	case !v.runs():
		return metav1.ConditionFalse, string(v.Decision.Reason), "No member runs."
	case v.Decision.Reason == reason.Paused && o.Leaderless(): // not QuorumLost: spec.quorumLossAfter must not count the pause
		return metav1.ConditionFalse, string(reason.Paused), "etcd answers no linearizable read: " + o.Etcd.Error + "."
	default:
		return metav1.ConditionUnknown, string(reason.MembersUnreachable), "The operator cannot reach any member: " + o.Etcd.Error + "."
	}
}

// mismatch says that the members are those of another cluster; empty when they are not. What they
// serve is then nothing that this one has.
func (v View) mismatch() string {
	o := &v.Observation
	if o.Record.ClusterID == 0 || !o.Etcd.QuorumReadOK || o.HasQuorumAs(o.Record.ClusterID) {
		return ""
	}
	return fmt.Sprintf("The members answer as cluster %s, but this EtcdCluster is cluster %s", o.Etcd.ClusterID, o.Record.ClusterID)
}

// runs reports whether any pod runs, for all that is known: then a quorum may
// serve unseen.
func (v View) runs() bool {
	return slices.ContainsFunc(v.Observation.Members, func(m state.Member) bool {
		return m.Pod == state.PodRunning || m.Pod == state.PodTerminating
	})
}

func progressing(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionFalse, Reason: string(v.Decision.Reason), Message: "No changes are under way."}
	idle := v.Decision.Reason == reason.Paused || v.Decision.Reason == reason.Deleting
	if !v.Failure.Failed() && !idle && (v.Decision.Outcome == plan.OutcomeAct || v.Decision.Outcome == plan.OutcomeWait) {
		c.Status, c.Message = metav1.ConditionTrue, "Quorate is changing the cluster, or is waiting. See condition Ready."
	}
	return c
}

// stalled says that a person is needed. A step that has failed once may succeed a moment later.
func stalled(v View, before []metav1.Condition) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionFalse, Reason: string(v.Decision.Reason), Message: "No action required."}
	neglected, _ := v.neglected()
	switch {
	case v.Failure.Failed():
		c.Reason, c.Message = failure(v)
		if was := meta.FindStatusCondition(before, v1alpha1.ConditionReady); c.Reason != string(reason.ActionFailed) || was != nil && was.Reason == c.Reason {
			c.Status = metav1.ConditionTrue
		}
	case v.Decision.Outcome == plan.OutcomeBlocked:
		c.Status, c.Message = metav1.ConditionTrue, v.Decision.Message
	case v.Decision.Reason == reason.Paused && neglected != "":
		c.Status, c.Message = metav1.ConditionTrue, fmt.Sprintf("%s. Quorate does nothing about it while spec.paused is true. Set it to false.", neglected)
	case v.Decision.Reason == reason.Paused:
		c.Message = "Quorate repairs nothing while spec.paused is true."
	case v.Decision.Outcome == plan.OutcomeWait && slices.ContainsFunc(v.Observation.Members, func(m state.Member) bool { return m.Problem != nil }):
		c.Message = "A pod has a problem that may be temporary. If it stays, do what condition Ready says."
	}
	return c
}

// neglected says what a paused cluster needs; empty when that is nothing.
// inDecision is true if the planner reports the same problem in its message.
func (v View) neglected() (problem string, inDecision bool) {
	asleep := v.Desired.Hibernated && !v.runs()
	switch {
	case v.Observation.StoppedFor() != "":
		return fmt.Sprintf("EtcdRestore %q has stopped the members", v.Observation.StoppedFor()), true
	case v.Observation.LostAuthority():
		return unusable(v.Observation.Certificates) + ". Restore it from a backup of the namespace, or see docs/certificates.md for new authorities", false
	case len(v.Observation.Certificates.SecretsToIssue) > 0:
		return v.overdue(), false
	case v.mismatch() != "":
		return v.mismatch(), false
	case v.Observation.Record.ClusterID != 0 && !v.Observation.Etcd.QuorumReadOK && !asleep:
		cluster := state.Cluster{Observation: v.Observation}
		return "No quorum answers", slices.ContainsFunc(cluster.ExpectedMembers(), func(m state.Member) bool { return !m.Healthy() })
	case v.Observation.OnDeletedClaims() != "":
		return "The PVC of a member is being deleted", false
	case len(v.Observation.Full()) > 0:
		return "etcd refuses writes, because a database has reached its quota", false
	case v.Observation.KeysDiffer():
		return "The data of the members differs", false
	default:
		return "", false
	}
}

// failure says what was tried, and names the cause by what the API server or the member answered.
func failure(v View) (reasonCode, message string) {
	text := v.Decision.Message + " Quorate's action failed: " + v.Failure.Message
	reasonCode = string(reason.ActionFailed)
	switch v.Failure.Cause {
	case state.CauseQuotaExceeded:
		return string(reason.QuotaExceeded), text + ". Raise the namespace's ResourceQuota, or ask for less. Quorate tries again."
	case state.CauseForbidden:
		reasonCode = string(reason.Forbidden)
	}
	return reasonCode, text + ". Quorate tries again."
}
