// Package invariant states what makes a status consistent: how its conditions, reasons, counts and messages agree with
// each other. The stories of the planner, the simulator and the tests of the controllers check it. The operator does not.
package invariant

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// rule is one invariant, and whether a status keeps it.
type rule struct {
	text  string
	holds bool
}

var (
	// outageReasons describe a cluster that does not serve as its spec asks.
	outageReasons = []reason.Reason{
		reason.QuorumLost, reason.LogCrashesEtcd, reason.MembersUnreachable, reason.MemberNotReady, reason.MemberLost, reason.NoSpace, reason.Forming,
		reason.Restoring, reason.StoppingForRestore, reason.RecoveringFromSurvivor, reason.Hibernating, reason.Hibernated, reason.Waking,
	}
	// restingReasons describe a cluster that is not ready because a user has asked for that, or whose action is tried again.
	restingReasons = []reason.Reason{reason.Paused, reason.Hibernated, reason.Deleting, reason.MovedAway, reason.ActionFailed}
)

// CheckCluster returns the first contradiction in the status of an EtcdCluster, or nil.
func CheckCluster(s *v1alpha1.EtcdClusterStatus) error {
	ready, quorum := find(s.Conditions, v1alpha1.ConditionReady), find(s.Conditions, v1alpha1.ConditionQuorumAvailable)
	progressing, stalled := find(s.Conditions, v1alpha1.ConditionProgressing), find(s.Conditions, v1alpha1.ConditionStalled)
	readyMembers, readyVoters, leader := countMembers(s.Members)
	hasHealthyQuorum := etcd.HasQuorum(int(s.HealthyVoters), int(s.Voters))
	return cmp.Or(firstBroken(s.Conditions, []rule{
		{"Ready needs a quorum, and all voters healthy", implies(ready.isTrue(), quorum.has(reason.QuorumHealthy) && s.HealthyVoters == s.Voters)},
		{"Ready is not True with the reason of an outage", implies(ready.isTrue(), !ready.has(outageReasons...))},
		{"Steady is Ready, and neither Progressing nor Stalled", implies(ready.has(reason.Steady), ready.isTrue() && !progressing.isTrue() && !stalled.isTrue())},
		{"a cluster is Ready, Progressing, Stalled or at rest", ready.isTrue() || progressing.isTrue() || stalled.isTrue() || ready.has(restingReasons...)},
		{"Progressing and Stalled exclude each other", !progressing.isTrue() || !stalled.isTrue()},
		{"Stalled has the reason of Ready, or NoProgress", stalled.Reason == ready.Reason || stalled.has(reason.NoProgress)},
		{"QuorumHealthy means that a majority of the voters is healthy", quorum.has(reason.QuorumHealthy) == hasHealthyQuorum},
		{"voters count as healthy only while etcd answers", implies(s.HealthyVoters > 0, quorum.isTrue())},
		{"healthyVoters counts the voters that are ready", implies(quorum.isTrue(), readyVoters == int(s.HealthyVoters))},
		{"quorum repeats healthyVoters and voters", s.Quorum == fmt.Sprintf("%d/%d", s.HealthyVoters, s.Voters) && s.HealthyVoters <= s.Voters},
		{"the reason QuorumLost needs QuorumAvailable to be False", implies(ready.has(reason.QuorumLost) || quorum.has(reason.QuorumLost), quorum.isFalse())},
		{"the reason MembersUnreachable needs QuorumAvailable to be Unknown", implies(ready.has(reason.MembersUnreachable), !quorum.isTrue() && !quorum.isFalse())},
		{"after a loss of quorum, no majority is ready", implies(quorum.has(reason.QuorumLost), !etcd.HasQuorum(readyMembers, int(s.Voters)))},
		{"there is no leader without a quorum", implies(quorum.isFalse(), s.Leader == "")},
		{"the member with the role Leader is the leader", leader == "" || leader == s.Leader},
	}), checkClaims(s, ready), checkClaims(s, quorum))
}

// countMembers counts the ready members that may be voters, and those that are known to be. It also returns the leader's name.
func countMembers(members []v1alpha1.MemberStatus) (ready, readyVoters int, leader string) {
	for i := range members {
		m := &members[i]
		if m.Role == v1alpha1.RoleLeader {
			leader = m.Name
		}
		if m.Ready && m.Role != v1alpha1.RoleLearner && m.Role != v1alpha1.RoleJoining {
			ready++
			if m.Role != "" {
				readyVoters++
			}
		}
	}
	return ready, readyVoters, leader
}

var healthyCountPattern = regexp.MustCompile(`(\d+)(?:/| of | of the )(\d+) voters are healthy`)

// checkClaims compares what the message of a condition says about a cluster with the cluster's status.
func checkClaims(s *v1alpha1.EtcdClusterStatus, c condition) error {
	quorum := find(s.Conditions, v1alpha1.ConditionQuorumAvailable)
	says := func(phrase string) bool { return strings.Contains(c.Message, phrase) }
	count := s.Quorum
	if end := strings.Index(c.Message, " voters are healthy"); end >= 0 {
		if match := healthyCountPattern.FindStringSubmatch(c.Message[max(0, end-len("99 of the 99")):]); match != nil && !says("once "+match[0]) {
			count = match[1] + "/" + match[2]
		}
	}
	return firstBroken([]metav1.Condition{*c.Condition, *quorum.Condition}, []rule{
		{"a message claims a quorum only with QuorumHealthy", implies(says("has a quorum"), quorum.has(reason.QuorumHealthy))},
		{"a message says that the cluster serves only while etcd answers", implies(says("cluster keeps serving"), quorum.isTrue())},
		{"a message says that quorum is lost only if QuorumAvailable is False", implies(says("Quorum is lost"), quorum.isFalse())},
		{"a message denies a quorum only if none answers", implies(says("No quorum") || says("no quorum") || says("No member answers"), !quorum.isTrue())},
		{"a message counts the healthy voters as the status does", count == s.Quorum},
	})
}

// CheckRestore returns the first contradiction in the status of an EtcdRestore, or between it and that of its cluster, or nil.
func CheckRestore(s *v1alpha1.EtcdRestoreStatus, cluster *v1alpha1.EtcdClusterStatus) error {
	complete, failed := find(s.Conditions, v1alpha1.ConditionComplete), find(s.Conditions, v1alpha1.ConditionFailed)
	reconciling, stalled := find(s.Conditions, v1alpha1.ConditionReconciling), find(s.Conditions, v1alpha1.ConditionStalled)
	var step v1alpha1.RestoreStep
	if s.Progress != nil {
		step = s.Progress.Step
	}
	clusterReady, clusterStalled := find(cluster.Conditions, v1alpha1.ConditionReady), find(cluster.Conditions, v1alpha1.ConditionStalled)
	hasBegun := step != "" && step != v1alpha1.RestoreStepChecking
	return cmp.Or(firstBroken(s.Conditions, []rule{
		{"a complete restore is nothing else", implies(complete.isTrue(), !failed.isTrue() && !stalled.isTrue() && !reconciling.isTrue() && step == "")},
		{"a failed restore is Stalled, and has no progress", implies(failed.isTrue(), stalled.isTrue() && step == "")},
		{"Reconciling and Stalled exclude each other", !reconciling.isTrue() || !stalled.isTrue()},
		{"a restore that has begun is Stalled with its cluster", implies(hasBegun && clusterStalled.isTrue(), stalled.isTrue())},
		{"a cluster is not Ready while its data is replaced", implies(step == v1alpha1.RestoreStepRestoring, !clusterReady.isTrue())},
	}), checkClaims(cluster, complete))
}

// CheckStore returns the first contradiction in the status of an EtcdBackupStore, or nil.
func CheckStore(s *v1alpha1.EtcdBackupStoreStatus) error {
	ready := find(s.Conditions, v1alpha1.ConditionReady)
	reconciling, stalled := find(s.Conditions, v1alpha1.ConditionReconciling), find(s.Conditions, v1alpha1.ConditionStalled)
	return firstBroken(s.Conditions, []rule{
		{"a store is Ready exactly if it is Writable or Readable", ready.isTrue() == ready.has(reason.Writable, reason.Readable)},
		{"a store that is Ready has no other condition", implies(ready.isTrue(), len(s.Conditions) == 1)},
		{"Reconciling and Stalled exclude each other", !reconciling.isTrue() || !stalled.isTrue()},
		{"all conditions have one reason", !slices.ContainsFunc(s.Conditions, func(c metav1.Condition) bool { return c.Reason != s.Conditions[0].Reason })},
	})
}

func implies(premise, conclusion bool) bool { return !premise || conclusion }

// firstBroken returns an error with the first rule that does not hold and the conditions, or nil.
func firstBroken(conditions []metav1.Condition, rules []rule) error {
	for _, r := range rules {
		if r.holds {
			continue
		}
		var text strings.Builder
		for _, c := range conditions[:min(len(conditions), 4)] { // The others are about certificates and backups.
			fmt.Fprintf(&text, "\n    %s=%s %s: %s", c.Type, c.Status, c.Reason, c.Message)
		}
		return fmt.Errorf("the status contradicts itself: %s%s", r.text, text.String())
	}
	return nil
}

// condition is empty if a status does not have it.
type condition struct{ *metav1.Condition }

var absent metav1.Condition

func find(conditions []metav1.Condition, conditionType string) condition {
	return condition{cmp.Or(meta.FindStatusCondition(conditions, conditionType), &absent)}
}

func (c condition) isTrue() bool  { return c.Status == metav1.ConditionTrue }
func (c condition) isFalse() bool { return c.Status == metav1.ConditionFalse }

func (c condition) has(reasons ...reason.Reason) bool {
	return slices.Contains(reasons, reason.Reason(c.Reason))
}
