package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// transferLeadership moves leadership to another voter, preferably one that will not have to transfer it again.
func transferLeadership(c *state.Cluster, leader state.ListedMember, reasonCode reason.Reason, requirement string) *decision.Decision {
	successor, ok := ChooseNextLeader(c, leader)
	if !ok {
		return decision.Wait(reasonCode, fmt.Sprintf("%s is the leader and %s, but no other voter has caught up", leader, requirement)).
			Note(waitingForNote(c, c.NotReadyVotersExcept(leader)))
	}
	return decision.Act(NewMoveLeader(leader, successor), reasonCode,
		fmt.Sprintf("%s is the leader and %s. Moving leadership to %s.", leader, requirement, successor))
}

// NewMoveLeader returns the action that transfers leadership. Both members must have a replica.
func NewMoveLeader(from, to state.ListedMember) action.MoveLeader {
	return action.MoveLeader{From: from.Replica.Name, To: to.Replica.Name, FromID: from.Entry.ID, ToID: to.Entry.ID}
}

// ChooseNextLeader returns the best new leader among the healthy, caught-up voters. In order of importance, it prefers
// a voter that is not outvoted, is not about to be removed, is not on a cordoned node, needs no restart, and has no
// slow disk. The lowest ordinal breaks a tie.
func ChooseNextLeader(c *state.Cluster, leader state.ListedMember) (state.ListedMember, bool) {
	var best state.ListedMember
	lowestCost, found := 0, false
	for _, voter := range c.HealthyVotersExcept(leader.Entry.ID) {
		cost := 0
		if outvoted, _ := c.IsOutvoted(voter.Entry.ID); outvoted {
			cost += 16
		}
		if RemovalCause(c, voter) != "" {
			cost += 8
		}
		if voter.Replica.Cordoned {
			cost += 4
		}
		if voter.Replica.RestartChanges != "" {
			cost += 2
		}
		if c.HasSlowDisk(voter) {
			cost++
		}
		if !found || cost < lowestCost {
			best, lowestCost, found = voter, cost, true
		}
	}
	return best, found
}
