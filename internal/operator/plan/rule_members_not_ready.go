package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// awaitUnhealthyMembers says what is awaited of members that the cluster counts and that do
// not serve. Unknown is not dead: one that cannot be reached is left alone.
func awaitUnhealthyMembers(w *planner) *Decision {
	entries := slices.DeleteFunc(w.Voters(), func(s state.ListedMember) bool { return s.Replica == nil || s.Replica.Healthy() })
	if len(entries) == 0 {
		return nil
	}
	absent := list.Map(entries, func(s state.ListedMember) state.Member { return *s.Replica })
	if d := w.undecidedKeys(); d != nil { // whoever replaces one that is away loses the only one that can tell
		d.Message = fmt.Sprintf("%s First bring %s back, and do not replace it: its data can tell who is right.", d.Message, list.Join(state.MemberNames(absent)))
		return d
	}
	message := fmt.Sprintf("The cluster has a quorum. Waiting for %s.", state.NotReadyMessages(absent))
	return w.withReplaceAdvice(entries, await(absent, reason.MemberNotReady, message))
}
