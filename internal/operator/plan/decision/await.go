package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// awaitMembers waits for unavailable members. The outcome is Blocked, which the status shows as Stalled, if only the
// user can fix the cause: Kubernetes reports a permanent problem, an agent refuses to start etcd, or etcd is stuck.
func awaitMembers(members []state.Member, reasonCode reason.Reason, message string) *Decision {
	switch problemReason := state.FirstProblemReason(members); {
	case problemReason != "" && slices.ContainsFunc(members, state.Member.HasLastingProblem):
		return blocked(problemReason, message)
	case problemReason != "":
		return wait(problemReason, message)
	// A terminating pod does not count, because its replacement may be able to start.
	case slices.ContainsFunc(members, func(m state.Member) bool { return m.RefusesToStart() && m.Pod != state.PodTerminating }):
		return blocked(reason.MemberCannotStart, message)
	case slices.ContainsFunc(members, state.Member.IsEtcdStuck):
		return blocked(reason.MemberStuck, message)
	default:
		return wait(reasonCode, message)
	}
}

// awaitListed is awaitMembers for entries of the member list. An unknown member blocks, because only the user can deal
// with it.
func awaitListed(members []state.ListedMember, reasonCode reason.Reason, message string) *Decision {
	if slices.ContainsFunc(members, func(l state.ListedMember) bool { return l.Replica == nil }) {
		return blocked(reasonCode, message)
	}
	return awaitMembers(list.Map(members, func(l state.ListedMember) state.Member { return *l.Replica }), reasonCode, message)
}

// awaitPodTermination waits for pods to terminate. It is blocked if one of them has a problem.
func awaitPodTermination(running []state.Member, reasonCode reason.Reason, message string) *Decision {
	if stuck := list.Filter(running, func(m state.Member) bool { return m.Problem != nil }); len(stuck) > 0 {
		return blocked(stuck[0].Problem.Reason, message+fmt.Sprintf(" %s.", state.NotReadyMessages(stuck)))
	}
	return wait(reasonCode, message)
}

// awaitProblem waits for a transient problem, and is blocked by any other.
func awaitProblem(problem *state.Problem, message string) *Decision {
	if problem.Transient {
		return wait(problem.Reason, message)
	}
	return blocked(problem.Reason, message)
}
