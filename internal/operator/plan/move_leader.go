package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// transferLeadership moves leadership away from a member, preferably to one that need not
// hand it over again.
func (w *planner) transferLeadership(s state.ListedMember, reason reason.Reason, hasTo string) *Decision {
	to, ok := w.successor(s)
	if !ok {
		return wait(reason, fmt.Sprintf("%s is the leader and %s, but no other voter has caught up.%s", s, hasTo, w.waitingFor(w.NotReadyVotersExcept(s))))
	}
	return act(moveLeader(s, to), reason, fmt.Sprintf("%s is the leader and %s. Moving leadership to %s.", s, hasTo, to))
}

func moveLeader(from, to state.ListedMember) action.MoveLeader {
	return action.MoveLeader{From: from.Replica.Name, To: to.Replica.Name, FromID: from.Entry.ID, ToID: to.Entry.ID}
}

// successor is the voter in the quorum that leadership moves to: caught up, one that
// stays, is on a node that is not cordoned and need not restart if there is any,
// the lowest ordinal.
func (w *planner) successor(from state.ListedMember) (state.ListedMember, bool) {
	var best state.ListedMember
	least, found := 0, false
	for _, s := range w.HealthyVotersExcept(from.Entry.ID) {
		cost := 0
		if outvoted, _ := w.IsOutvoted(s.Entry.ID); outvoted {
			cost += 8
		}
		if w.whyRemove(s) != "" {
			cost += 4
		}
		if s.Replica.Cordoned {
			cost += 2
		}
		if s.Replica.RestartChanges != "" {
			cost++
		}
		if !found || cost < least {
			best, least, found = s, cost, true
		}
	}
	return best, found
}
