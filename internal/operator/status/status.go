package status

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// View is the input for the status of an EtcdCluster.
type View struct {
	// Namespace and Name are those of the EtcdCluster.
	Namespace, Name string
	Generation      int64
	Desired         state.Desired
	Observation     state.Observation
	Decision        decision.Decision
	// Backups is the health of the cluster's backups.
	Backups health.Health
	// StoreWithoutEncryptionChoice names a bucket for the cluster's backups that has neither encryption nor unencrypted, or is empty.
	StoreWithoutEncryptionChoice string
	// OldNamesProblem is the message of the condition OldNamesBroken, or empty.
	OldNamesProblem message.Message
	// Failure is the error of the decision's action. It is zero if the action did not fail.
	Failure state.Failure
	// NoProgress is true if the cluster has not advanced for longer than plan.Progress allows.
	NoProgress bool
	// Selector is the label selector of the cluster's pods. ServiceName is the name of its client Service.
	Selector, ServiceName string

	printer *diagnosis.Printer
}

// ForCluster returns the status of an EtcdCluster. It omits the fields that actions write, such as
// operator, clusterID and most of record. Unchanged conditions keep their transition times from previous.
func ForCluster(v View, previous []metav1.Condition, now metav1.Time) v1alpha1.EtcdClusterStatus {
	v.printer = diagnosis.NewPrinter(v.Namespace, v.Name, nil)
	s := v1alpha1.EtcdClusterStatus{
		ObservedGeneration:  v.Generation,
		Selector:            v.Selector,
		ServiceName:         v.ServiceName,
		Version:             lowestRunningVersion(v.Observation),
		VersionPath:         v.Observation.VersionPath,
		AvailableVersion:    v.Desired.NewerPatch(),
		PlaintextClients:    mergePlaintextClients(&v.Observation),
		CompletedCARotation: v.Observation.Record.CompletedRotation,
		RecoveryPoint:       v.Backups.RecoveryPoint,
	}
	s.Move, s.Record.Move = buildMoveStatus(v.cluster())
	s.Hibernation = buildHibernationStatus(v.cluster().Hibernation())
	s.Record.DataCheck = summarizeDataCheck(v.cluster())
	if fence := v.cluster().Fence(); fence != 0 {
		s.Record.Fence = fence.String()
	}
	for _, m := range v.Observation.Members {
		if m.Pod != state.PodAbsent {
			s.Replicas++
		}
		if m.Ready {
			s.ReadyReplicas++
		}
	}
	for _, id := range v.Observation.OutvotedMembers() {
		s.Record.OutvotedMembers = append(s.Record.OutvotedMembers, id.String())
	}
	if r := v.Observation.Record.Rewind; r != nil {
		s.Record.Rewind = &v1alpha1.Rewind{ClusterID: r.ClusterID.String(), Revision: r.Revision, Holders: list.Map(r.Holders, etcd.MemberID.String)}
	}
	if a := v.Decision.PendingApproval; a != nil {
		s.PendingApproval = &v1alpha1.PendingApproval{Member: string(a.Member), Change: a.Change, Value: a.Value()}
	}
	healthy, voters := countVoters(v)
	s.HealthyVoters, s.Voters = int32(healthy), int32(voters)
	s.Quorum = formatQuorum(v)
	s.Conditions = buildConditions(v, previous, now)
	v.setWarning(&s.Conditions, v1alpha1.ConditionSettingIneffective, reason.SelectorMatchesNoMember, v.Desired.IneffectiveSelectors, now)
	v.setWarning(&s.Conditions, v1alpha1.ConditionOldNamesBroken, reason.OldNamesBroken, v.OldNamesProblem, now)
	s.Diagnoses = v.printer.Diagnoses(s.Conditions)
	if !meta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionQuorumAvailable) { // A leader takes a moment to notice that it has lost its quorum.
		s.Leader = findLeaderName(&v.Observation)
	}
	s.Members = buildMemberStatuses(v, s.Leader)
	return s
}

// formatQuorum returns "healthy voters/voters".
func formatQuorum(v View) string {
	healthy, voters := countVoters(v)
	return fmt.Sprintf("%d/%d", healthy, voters)
}

// countVoters counts the healthy voters and all voters. Without a linearizable read, no voter is known to be healthy.
func countVoters(v View) (healthy, all int) {
	switch o := &v.Observation; {
	case !o.Etcd.QuorumReadOK || v.describeClusterIDMismatch() != "":
		return 0, v.cluster().EstimateVoters()
	case o.Record.ClusterID == 0: // It is not known yet that the members are this cluster.
		return 0, len(o.Etcd.Members.Voters())
	default:
		return o.CountHealthyVoters(), len(o.Etcd.Members.Voters())
	}
}

// findLeaderName returns the pod name of the leader, or "". The member must report itself as the leader, because a
// learner keeps reporting a leader that has stepped down until a new one is elected.
func findLeaderName(o *state.Observation) string {
	leaderID := o.Leader()
	for _, m := range o.Members {
		if leaderID != 0 && m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.MemberID == leaderID && m.Agent.Etcd.Leader == leaderID {
			return string(m.Name)
		}
	}
	return ""
}

// lowestRunningVersion returns the etcd version that every running member has reached, or "" if no member runs.
func lowestRunningVersion(o state.Observation) string {
	var lowest *etcd.Version
	for _, m := range o.Members {
		if m.Agent == nil || m.Agent.Etcd == nil {
			continue
		}
		v, err := etcd.ParseVersion(m.Agent.Binary)
		if err == nil && (lowest == nil || v.Compare(*lowest) < 0) {
			lowest = &v
		}
	}
	if lowest == nil {
		return ""
	}
	return lowest.String()
}
