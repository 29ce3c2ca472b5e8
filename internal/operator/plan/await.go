package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// await waits for members. A trouble that only a person can fix is Blocked, so that it shows as
// Stalled: Kubernetes says what is missing, or the agent refuses to run.
func await(absent []state.Member, reasonCode reason.Reason, message string) *Decision {
	switch trouble := state.FirstProblemReason(absent); {
	case trouble != "" && slices.ContainsFunc(absent, state.Member.IsStuck):
		return blocked(trouble, message)
	case trouble != "":
		return wait(trouble, message)
	case slices.ContainsFunc(absent, func(m state.Member) bool { return m.RefusesToStart() && m.Pod != state.PodTerminating }): // its next pod may start
		return blocked(reason.MemberCannotStart, message)
	default:
		return wait(reasonCode, message)
	}
}

// awaitListed waits for members of the list. One that is no pod is a person's matter.
func awaitListed(entries []state.ListedMember, reason reason.Reason, message string) *Decision {
	if slices.ContainsFunc(entries, func(s state.ListedMember) bool { return s.Replica == nil }) {
		return blocked(reason, message)
	}
	return await(list.Map(entries, func(s state.ListedMember) state.Member { return *s.Replica }), reason, message)
}

// awaitStop waits for pods to end, or says what keeps them.
func awaitStop(running []state.Member, reason reason.Reason, message string) *Decision {
	if lost := list.Filter(running, func(m state.Member) bool { return m.Problem != nil }); len(lost) > 0 {
		return blocked(lost[0].Problem.Reason, message+fmt.Sprintf(" %s.", state.NotReadyMessages(lost)))
	}
	return wait(reason, message)
}

// awaitProblem waits for a transient problem, and is blocked by any other.
func awaitProblem(t *state.Problem, message string) *Decision {
	if t.Transient {
		return wait(t.Reason, message)
	}
	return blocked(t.Reason, message)
}
