package decision

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AwaitMembers waits for unavailable members. The outcome is Blocked, which the status shows as Stalled, if only the
// user can fix the cause: Kubernetes reports a permanent problem, an agent refuses to start etcd, or etcd is stuck.
func AwaitMembers(members []state.Member, reasonCode reason.Reason, message string) *Decision {
	switch problemReason := state.FirstProblemReason(members); {
	case problemReason != "" && slices.ContainsFunc(members, state.Member.HasLastingProblem):
		return Blocked(problemReason, message)
	case problemReason != "":
		return Wait(problemReason, message)
	// A terminating pod does not count, because its replacement may be able to start.
	case slices.ContainsFunc(members, func(m state.Member) bool { return m.RefusesToStart() && m.Pod != state.PodTerminating }):
		return Blocked(reason.MemberCannotStart, message)
	case slices.ContainsFunc(members, state.Member.IsEtcdStuck):
		return Blocked(reason.MemberStuck, message)
	default:
		return Wait(reasonCode, message)
	}
}

// AwaitListed is AwaitMembers for entries of the member list. An unknown member blocks, because only the user can deal
// with it.
func AwaitListed(members []state.ListedMember, reasonCode reason.Reason, message string) *Decision {
	if slices.ContainsFunc(members, func(l state.ListedMember) bool { return l.Replica == nil }) {
		return Blocked(reasonCode, message)
	}
	return AwaitMembers(list.Map(members, func(l state.ListedMember) state.Member { return *l.Replica }), reasonCode, message)
}

// AwaitPodTermination waits for pods to terminate. It is blocked if one of them has a problem.
func AwaitPodTermination(running []state.Member, reasonCode reason.Reason, message string) *Decision {
	if stuck := list.Filter(running, func(m state.Member) bool { return m.Problem != nil }); len(stuck) > 0 {
		return Blocked(stuck[0].Problem.Reason, message+fmt.Sprintf(" %s.", state.NotReadyMessages(stuck)))
	}
	return Wait(reasonCode, message)
}

// AwaitProblem waits for a transient problem, and is blocked by any other.
func AwaitProblem(problem *state.Problem, message string) *Decision {
	if problem.Transient {
		return Wait(problem.Reason, message)
	}
	return Blocked(problem.Reason, message)
}

// UnhealthyVotersNote returns a message prefix that explains which voters are unhealthy and why, or "" if all are healthy.
func UnhealthyVotersNote(c *state.Cluster) string {
	if c.IsFormed() && !c.Etcd.QuorumReadOK && c.StoppedByRestore() == "" { // There is no member list.
		if unhealthy := append(list.Filter(c.ExpectedMembers(), func(m state.Member) bool { return !m.IsHealthy() }), c.VanishedMembers()...); len(unhealthy) > 0 {
			return fmt.Sprintf("No quorum answers. %s. ", state.NotReadyMessages(unhealthy))
		}
	}
	unhealthy := list.Filter(c.Voters(), func(l state.ListedMember) bool {
		return l.Replica != nil && !l.Replica.IsHealthy() && c.ReplicaAtOtherPeerURL(l) == nil
	})
	if len(unhealthy) == 0 || !c.HasQuorum() {
		return ""
	}
	return fmt.Sprintf("%d of %d voters are healthy. %s. ", c.CountHealthyVoters(), len(c.Voters()), c.ExplainOutOfQuorum(unhealthy))
}
