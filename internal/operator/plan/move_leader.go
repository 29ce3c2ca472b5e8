package plan

import "fmt"

// transferLeadership moves leadership away from a member, preferably to one that need not
// hand it over again.
func (w *world) transferLeadership(s listedMember, reason Reason, hasTo string) *Decision {
	to, ok := w.successor(s)
	if !ok {
		return wait(reason, fmt.Sprintf("%s is the leader and %s, but no other voter has caught up.%s", s, hasTo, w.waitingFor(w.notReady(s))))
	}
	return act(moveLeader(s, to), reason, fmt.Sprintf("%s is the leader and %s. Moving leadership to %s.", s, hasTo, to))
}

func moveLeader(from, to listedMember) MoveLeader {
	return MoveLeader{from.at.Name, to.at.Name, from.entry.ID, to.entry.ID}
}

// successor is the voter in the quorum that leadership moves to: caught up, one that
// stays, is on a node that is not cordoned and need not restart if there is any,
// the lowest ordinal.
func (w *world) successor(from listedMember) (listedMember, bool) {
	var best listedMember
	least, found := 0, false
	for _, s := range w.healthyWithout(from.entry.ID) {
		cost := 0
		if outvoted, _ := w.outvoted(s.entry.ID); outvoted {
			cost += 8
		}
		if w.whyRemove(s) != "" {
			cost += 4
		}
		if s.at.Cordoned {
			cost += 2
		}
		if s.at.Stale != "" {
			cost++
		}
		if !found || cost < least {
			best, least, found = s, cost, true
		}
	}
	return best, found
}
