package status

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func buildConditions(v View, previous []metav1.Condition, now metav1.Time) []metav1.Condition {
	current := []metav1.Condition{
		readyCondition(v), quorumAvailableCondition(v), progressingCondition(v), stalledCondition(v, previous),
		certificatesValidCondition(v), securedCondition(v), membersUpToDateCondition(v),
		BackupHealthCondition(v1alpha1.ConditionBackupHealthy, v.Backups, v.printer),
	}
	merged := slices.Clone(previous)
	if expiring, isTrue := clientCertificateCondition(v); isTrue {
		current = append(current, expiring)
	} else {
		meta.RemoveStatusCondition(&merged, expiring.Type)
	}
	for _, c := range current {
		if old := meta.FindStatusCondition(merged, c.Type); shouldResetTransitionTime(old, c) {
			old.LastTransitionTime = now
		}
		SetCondition(&merged, c, v.Generation, now)
	}
	return merged
}

// setWarning adds a true condition with the message, or removes the condition if the message is empty.
func (v View) setWarning(conds *[]metav1.Condition, conditionType string, cause reason.Reason, m message.Message, now metav1.Time) {
	if m.IsEmpty() {
		meta.RemoveStatusCondition(conds, conditionType)
		return
	}
	SetCondition(conds, metav1.Condition{Type: conditionType, Status: metav1.ConditionTrue, Reason: string(cause), Message: v.printer.Print(m)}, v.Generation, now)
}

// shouldResetTransitionTime reports whether the reason of QuorumAvailable has changed to QuorumLost or Waking. The
// transition time is then reset even if the status stays False, because spec.quorumLoss.after and the grace period for
// waking are measured from it.
func shouldResetTransitionTime(old *metav1.Condition, current metav1.Condition) bool {
	return old != nil && current.Type == v1alpha1.ConditionQuorumAvailable && current.Status == metav1.ConditionFalse &&
		(current.Reason == string(reason.QuorumLost) || current.Reason == string(reason.Waking)) && old.Reason != current.Reason
}

// stoppingReasons are those of decisions that stop all members, or follow such a stop. The pods may still look healthy.
var stoppingReasons = []reason.Reason{reason.Restoring, reason.StoppingForRestore, reason.Waking}

// IsReady reports whether the cluster serves the current generation of its spec. This requires a successful
// linearizable read, exactly spec.replicas healthy voters, no member about to be removed, no learner, and no pending
// change.
func (v View) IsReady() bool {
	o := v.Observation
	if o.Record.ClusterID == 0 || !o.HasQuorumAs(o.Record.ClusterID) || o.Deleting || v.Desired.Hibernated || o.LacksClientService() {
		return false
	}
	if v.isChangingOrDegraded() || v.cluster().Fence() != 0 || slices.Contains(stoppingReasons, v.Decision.Reason) {
		return false
	}
	listedMembers := 0
	for i, m := range o.Members {
		if _, listed := o.Etcd.Members.ByPeerURL(m.PeerURL); !listed {
			continue
		}
		if i >= v.Desired.Replicas || !v.isPVCUpToDate(m.PVC) || m.RestartChanges != "" || m.InPlaceChanges.Any() || m.PendingResize != "" {
			return false
		}
		listedMembers++
	}
	return listedMembers == v.Desired.Replicas && len(o.Etcd.Members.Voters()) == v.Desired.Replicas && o.CountHealthyVoters() == v.Desired.Replicas
}

// isChangingOrDegraded reports whether a change is pending, a database or volume is full, or the members' data differs.
func (v View) isChangingOrDegraded() bool {
	o := v.Observation
	_, replacementPending := o.Etcd.Members.ByID(v.Desired.MemberToReplace)
	return replacementPending || o.JoinNamesOnDeletedPVCs() != "" || o.Template.Changes.Any() || o.PVCTemplateDiff != "" || len(o.VersionPath) > 1 ||
		len(o.Etcd.Members.Learners()) > 0 || len(o.FullDatabases()) > 0 || len(o.NamesOnNearlyFullVolumes()) > 0 || o.KeysDiffer() || o.HasTwoHistories() ||
		o.Finding() != nil || len(o.CorruptAlarms()) > 0 || o.IsAuthPending() && !v.Desired.Paused ||
		slices.ContainsFunc(o.Members, func(m state.Member) bool { return m.HasOverriddenVersion(v.Desired.Version) })
}

// isPVCUpToDate reports whether a PVC has at least the desired size and the desired StorageClass. It returns true for nil.
func (v View) isPVCUpToDate(c *state.PVC) bool {
	if c == nil {
		return true
	}
	return c.SizeBytes >= v.Desired.StorageSize && c.PendingExpansion == "" && v.Desired.AcceptsStorageClass(c.StorageClass)
}

// readyCondition returns the Ready condition. It has the decision's reason and message regardless of its status,
// because `kubectl get` shows them.
func readyCondition(v View) metav1.Condition {
	reasonCode, m := v.Decision.Reason, v.Decision.Message
	if problem, inDecision := v.findProblemWhilePaused(); reasonCode == reason.Paused && !inDecision {
		m = message.New("", v.lostCAAdvice()).Warn(problem).Join(m)
	}
	if v.Failure.Failed() {
		reasonCode, m = describeActionFailure(v)
	}
	return metav1.Condition{Type: v1alpha1.ConditionReady, Status: ConditionStatus(v.IsReady()), Reason: string(reasonCode), Message: v.printer.Print(m)}
}

func quorumAvailableCondition(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionQuorumAvailable}
	o := v.Observation
	switch {
	case v.Desired.Hibernated && !o.Etcd.QuorumReadOK && !v.hasRunningPods():
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Hibernated), "No member runs: spec.hibernated is true."
	case v.Decision.Reason == reason.Hibernating && !o.Etcd.QuorumReadOK:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Hibernating), "The members are stopping: spec.hibernated is true."
	case v.Decision.Reason == reason.Waking && !o.Etcd.QuorumReadOK:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Waking), "The members are starting: the cluster was hibernated."
	case o.Record.ClusterID == 0 && o.Record.Restore.InProgress():
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.Forming)
		c.Message = fmt.Sprintf("The cluster is stopped while EtcdRestore %q replaces its data.", o.Record.Restore.Name)
	case o.Record.ClusterID == 0 && o.WasFormed():
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Forming), "Quorate has not confirmed yet which cluster the volumes belong to."
	case o.Record.ClusterID == 0:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.Forming), "The cluster is not formed yet."
	case v.describeClusterIDMismatch() != "":
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.VolumeMismatch), v.describeClusterIDMismatch()+"."
	case o.HasQuorum():
		c.Status, c.Reason, c.Message = v.describeQuorum()
	default:
		c.Status, c.Reason, c.Message = v.explainFailedQuorumRead()
	}
	return c
}

// describeQuorum returns the fields of QuorumAvailable after a successful linearizable read. The members elect a leader
// before their pods are ready, so the read does not show that a quorum is healthy.
func (v View) describeQuorum() (_ metav1.ConditionStatus, conditionReason, text string) {
	healthy, voters := countVoters(v)
	if healthy == 0 && v.Observation.IsCold() { // Only the reason QuorumLost counts towards spec.quorumLoss.after.
		return metav1.ConditionFalse, string(reason.CheckingColdStart), "etcd has a leader, but serves no client until its data is checked."
	}
	if !etcd.HasQuorum(healthy, voters) {
		return metav1.ConditionTrue, string(reason.MemberNotReady),
			fmt.Sprintf("etcd answers the operator, but %d of %d voters are not ready for clients.", voters-healthy, voters)
	}
	return metav1.ConditionTrue, string(reason.QuorumHealthy), fmt.Sprintf("%d/%d voters are healthy, and etcd answers linearizable reads.", healthy, voters)
}

// explainFailedQuorumRead returns the fields of QuorumAvailable when the linearizable read of a formed cluster failed.
func (v View) explainFailedQuorumRead() (_ metav1.ConditionStatus, conditionReason, text string) {
	o, d := &v.Observation, &v.Decision
	cause := message.Clause(o.Etcd.Error)
	switch {
	case o.Etcd.Unauthorized:
		return metav1.ConditionUnknown, string(reason.EtcdRefusesOperator), "etcd refuses the operator: " + cause + "."
	case d.Reason == reason.VolumesRetained:
		return metav1.ConditionFalse, string(d.Reason), "The members do not run, because spec.bootstrap.restore names other data than theirs."
	case d.Phase == decision.PhaseHeld, o.Finding().Holds() && d.Phase != decision.PhaseRecovery:
		return metav1.ConditionFalse, string(d.Reason), "The members do not run, because their data may not be the newest."
	case d.Reason == reason.StoppingForRestore:
		return metav1.ConditionFalse, string(d.Reason), "The members stop for a restore."
	case d.Reason == reason.MembersUnreachable, v.cluster().HasHealthyMajority():
	case d.Reason == reason.QuorumLost, d.Reason == reason.LogCrashesEtcd, d.Phase == decision.PhaseRecovery:
		return metav1.ConditionFalse, string(reason.QuorumLost), "etcd answers no linearizable read: " + cause + "."
	case !v.hasRunningPods():
		return metav1.ConditionFalse, string(d.Reason), "No member runs."
	case d.Reason == reason.Paused && o.HasLeaderlessMember(): // With the reason QuorumLost, the pause would count towards spec.quorumLoss.after.
		return metav1.ConditionFalse, string(reason.Paused), "etcd answers no linearizable read: " + cause + "."
	}
	return metav1.ConditionUnknown, string(reason.MembersUnreachable), "The operator gets no answer from etcd: " + cause + "."
}

// describeClusterIDMismatch returns a message if the members answer with another cluster's ID, and "" otherwise. Their
// quorum then does not count for this EtcdCluster.
func (v View) describeClusterIDMismatch() string {
	o := &v.Observation
	if o.Record.ClusterID == 0 || !o.Etcd.QuorumReadOK || o.HasQuorumAs(o.Record.ClusterID) {
		return ""
	}
	return fmt.Sprintf("The members answer as cluster %s, but this EtcdCluster is cluster %s", o.Etcd.ClusterID, o.Record.ClusterID)
}

// hasRunningPods reports whether any pod is running or terminating. If so, a quorum may exist even though the operator
// cannot reach it.
func (v View) hasRunningPods() bool {
	return slices.ContainsFunc(v.Observation.Members, func(m state.Member) bool {
		return m.Pod == state.PodRunning || m.Pod == state.PodTerminating
	})
}

func progressingCondition(v View) metav1.Condition {
	c := metav1.Condition{
		Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionFalse, Reason: string(v.Decision.Reason), Message: "No changes are under way.",
	}
	idle := v.Decision.Reason == reason.Paused || v.Decision.Reason == reason.Deleting
	if !v.Failure.Failed() && !idle && !v.NoProgress && (v.Decision.Outcome == decision.OutcomeAct || v.Decision.Outcome == decision.OutcomeWait) {
		c.Status, c.Message = metav1.ConditionTrue, "Quorate is changing the cluster, or is waiting. See condition Ready."
	}
	return c
}

// stalledCondition returns the Stalled condition, which is true when the user must intervene. An unclassified action
// failure counts only the second time in a row, because a retry may succeed.
func stalledCondition(v View, previous []metav1.Condition) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionFalse, Reason: string(v.Decision.Reason), Message: "Nothing blocks Quorate."}
	problem, _ := v.findProblemWhilePaused()
	switch {
	case v.Failure.Failed():
		reasonCode, m := describeActionFailure(v)
		c.Reason, c.Message = string(reasonCode), v.printer.Print(m)
		if old := meta.FindStatusCondition(previous, v1alpha1.ConditionReady); c.Reason != string(reason.ActionFailed) || old != nil && old.Reason == c.Reason {
			c.Status = metav1.ConditionTrue
		}
	case v.Decision.Outcome == decision.OutcomeBlocked:
		c.Status, c.Message = metav1.ConditionTrue, v.printer.Print(v.Decision.Message)
	case v.NoProgress:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.NoProgress)
		retry := advice.RetryPodCreation.If(rollout.IsAwaitingPodCreation(&v.Observation)) // Kubernetes drops Events that repeat too often.
		c.Message = v.printer.Print(v.Decision.Message.Note("There has been no progress for at least five minutes").Advise(retry, advice.ShowEvents))
	case v.Decision.Reason == reason.Paused && problem != "":
		m := message.New(problem, v.lostCAAdvice(), advice.Resume).Note("Quorate does nothing about it while spec.paused is true")
		c.Status, c.Message = metav1.ConditionTrue, v.printer.Print(m)
	case v.Decision.Reason == reason.DatabaseNearlyFull:
		c.Message = "etcd still accepts writes. Condition Ready says how to keep the database from filling up."
	case v.Decision.Reason == reason.Paused:
		c.Message = "Quorate repairs nothing while spec.paused is true."
	case v.Decision.Outcome == decision.OutcomeWait && slices.ContainsFunc(v.Observation.Members, func(m state.Member) bool { return m.Problem != nil }):
		c.Message = "A pod has a problem that may be temporary. See condition Ready."
	case v.Decision.Outcome == decision.OutcomeWait: // This includes an action that is refused for now, and may be refused for ever.
		c.Message = "Quorate is waiting. If this lasts, see condition Ready."
	case v.Decision.Outcome == decision.OutcomeAct:
		c.Message = "Quorate is working. Condition Ready shows the current step."
	}
	return c
}

// findProblemWhilePaused describes a problem that is not repaired while the cluster is paused, or returns "".
// inDecision is true if the planner reports the same problem in its message.
func (v View) findProblemWhilePaused() (problem string, inDecision bool) {
	hibernated := v.Desired.Hibernated && !v.hasRunningPods()
	switch {
	case v.Observation.StoppedByRestore() != "":
		return fmt.Sprintf("EtcdRestore %q has stopped the members", v.Observation.StoppedByRestore()), true
	case v.Observation.HasLostCA():
		return unusableCAMessage(v.Observation.Certificates), false
	case len(v.Observation.Certificates.SecretsToIssue) > 0:
		return v.describePendingCertificates(), false
	case v.describeClusterIDMismatch() != "":
		return v.describeClusterIDMismatch(), false
	case v.Observation.Record.ClusterID != 0 && !v.Observation.Etcd.QuorumReadOK && !hibernated:
		cluster := state.Cluster{Observation: v.Observation}
		return "No quorum answers", slices.ContainsFunc(cluster.ExpectedMembers(), func(m state.Member) bool { return !m.IsHealthy() })
	case v.Observation.JoinNamesOnDeletedPVCs() != "":
		return "The PVC of a member is being deleted", false
	case len(v.Observation.FullDatabases()) > 0:
		return "etcd refuses writes, because a database has reached its quota", false
	case len(v.Observation.NamesOnNearlyFullVolumes()) > 0:
		return "etcd rejects large writes, because a volume is nearly full", false
	case v.Observation.KeysDiffer():
		return "The data of the members differs", false
	default:
		return "", false
	}
}

// describeActionFailure returns the reason and message for a failed action. The reason depends on the error from the
// API server or the member.
func describeActionFailure(v View) (reason.Reason, message.Message) {
	m := v.Decision.Message.Note("Quorate's action failed: "+v.Failure.Message, "Quorate tries again").Advise(v.Failure.Advice)
	if cause := v.Failure.Cause; cause != state.CauseQuotaExceeded && cause != state.CauseOverridden && cause != state.CauseForbidden {
		return reason.ActionFailed, m
	}
	reasonCode, fix := decision.ClassifyRejection(v.Failure)
	return reasonCode, m.Advise(fix)
}
