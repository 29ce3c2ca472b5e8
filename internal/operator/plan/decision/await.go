package decision

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AwaitMembers waits for unavailable members, with their advice. The outcome is Blocked, which the status shows as Stalled, if
// only the user can fix the cause: Kubernetes reports a permanent problem, an agent refuses to start etcd, or etcd is stuck.
func AwaitMembers(members []state.Member, reasonCode reason.Reason, cause string) *Decision {
	d := Blocked(reasonCode, cause, state.AdviceFor(members...)...)
	switch problemReason := state.FirstProblemReason(members); {
	case problemReason != "" && slices.ContainsFunc(members, state.Member.HasLastingProblem):
		d.Reason = problemReason
	case problemReason != "":
		d.Outcome, d.Reason = OutcomeWait, problemReason
	// A terminating pod does not count, because its replacement may be able to start.
	case slices.ContainsFunc(members, func(m state.Member) bool { return m.RefusesToStart() && m.Pod != state.PodTerminating }):
		d.Reason = reason.MemberCannotStart
	case slices.ContainsFunc(members, state.Member.IsEtcdStuck):
		d.Reason = reason.MemberStuck
	default:
		d.Outcome = OutcomeWait
	}
	return d.OrInspect(members)
}

// OrAdvise adds advice if d has none but last resorts. It returns d.
func (d *Decision) OrAdvise(fallback advice.Advice) *Decision {
	return d.Advise(fallback.If(!slices.ContainsFunc(d.Message.Advice, func(a advice.Advice) bool { return !isPremature(a) })))
}

// OrInspect is OrAdvise for a blocked decision, with a look at the first of the members.
func (d *Decision) OrInspect(members []state.Member) *Decision {
	if d.Outcome != OutcomeBlocked || len(members) == 0 {
		return d
	}
	return d.OrAdvise(advice.InspectPod.With("pod", members[0].Name))
}

// AwaitListed is AwaitMembers for entries of the member list. An unknown member blocks, because only the user can deal
// with it.
func AwaitListed(members []state.ListedMember, reasonCode reason.Reason, cause string) *Decision {
	if unknown, found := list.First(members, func(l state.ListedMember) bool { return l.Replica == nil }); found {
		return Blocked(reasonCode, cause, advice.RemoveUnknownMember.With("id", unknown.Entry.ID).Proven())
	}
	return AwaitMembers(state.Replicas(members), reasonCode, cause)
}

// AwaitPodTermination waits for pods to terminate. It is blocked if one of them has a problem.
func AwaitPodTermination(running []state.Member, reasonCode reason.Reason, cause string) *Decision {
	if stuck := list.Filter(running, func(m state.Member) bool { return m.Problem != nil }); len(stuck) > 0 {
		return Blocked(stuck[0].Problem.Reason, cause, state.AdviceFor(stuck...)...).Note(state.NotReadyMessages(stuck)).OrInspect(stuck)
	}
	return Wait(reasonCode, cause)
}

// AwaitProblem waits for a transient problem, and is blocked by any other. prefix begins the sentence that its message ends.
func AwaitProblem(problem *state.Problem, prefix string) *Decision {
	d := Blocked(problem.Reason, prefix+problem.Message, problem.Advice...)
	if problem.Transient {
		d.Outcome = OutcomeWait
	}
	return d
}

// UnhealthyVotersWarning explains which voters are unhealthy and why. It is empty if all are healthy.
func UnhealthyVotersWarning(c *state.Cluster) (m message.Message) {
	if c.IsFormed() && !c.Etcd.QuorumReadOK && c.StoppedByRestore() == "" { // There is no member list.
		if unhealthy := append(list.Filter(c.ExpectedMembers(), func(m state.Member) bool { return !m.IsHealthy() }), c.VanishedMembers()...); len(unhealthy) > 0 {
			return m.Warn("No quorum answers", state.NotReadyMessages(unhealthy)).Advise(state.AdviceFor(unhealthy...)...)
		}
	}
	unhealthy := list.Filter(c.Voters(), func(l state.ListedMember) bool {
		return l.Replica != nil && !l.Replica.IsHealthy() && c.ReplicaAtOtherPeerURL(l) == nil
	})
	if len(unhealthy) == 0 || !c.HasQuorum() {
		return m
	}
	return m.Warn(fmt.Sprintf("%d of %d voters are healthy", c.CountHealthyVoters(), len(c.Voters())), c.ExplainOutOfQuorum(unhealthy)).
		Advise(state.AdviceFor(state.Replicas(unhealthy)...)...)
}
