package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// transferLeadership moves leadership to another voter, preferably one that will not have to transfer it again.
func (p *planner) transferLeadership(leader state.ListedMember, reasonCode reason.Reason, requirement string) *Decision {
	successor, ok := p.chooseNextLeader(leader)
	if !ok {
		return wait(reasonCode, fmt.Sprintf(
			"%s is the leader and %s, but no other voter has caught up.%s",
			leader, requirement, p.waitingForNote(p.NotReadyVotersExcept(leader))))
	}
	return act(newMoveLeader(leader, successor), reasonCode,
		fmt.Sprintf("%s is the leader and %s. Moving leadership to %s.", leader, requirement, successor))
}

func newMoveLeader(from, to state.ListedMember) action.MoveLeader {
	return action.MoveLeader{From: from.Replica.Name, To: to.Replica.Name, FromID: from.Entry.ID, ToID: to.Entry.ID}
}

// chooseNextLeader returns the best new leader among the healthy, caught-up voters. In order of importance, it prefers
// a voter that is not outvoted, is not about to be removed, is not on a cordoned node, needs no restart, and has no
// slow disk. The lowest ordinal breaks a tie.
func (p *planner) chooseNextLeader(leader state.ListedMember) (state.ListedMember, bool) {
	var best state.ListedMember
	lowestCost, found := 0, false
	for _, voter := range p.HealthyVotersExcept(leader.Entry.ID) {
		cost := 0
		if outvoted, _ := p.IsOutvoted(voter.Entry.ID); outvoted {
			cost += 16
		}
		if p.removalCause(voter) != "" {
			cost += 8
		}
		if voter.Replica.Cordoned {
			cost += 4
		}
		if voter.Replica.RestartChanges != "" {
			cost += 2
		}
		if p.HasSlowDisk(voter) {
			cost++
		}
		if !found || cost < lowestCost {
			best, lowestCost, found = voter, cost, true
		}
	}
	return best, found
}
