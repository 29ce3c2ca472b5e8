package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// MoveLeaderOffCordonedNode moves leadership from a cordoned node to one that is not cordoned, so that a later drain
// causes no election and no delay.
func MoveLeaderOffCordonedNode(c *state.Cluster) *decision.Decision {
	leader, ok := c.LeaderInQuorum()
	if !ok || !leader.Replica.Cordoned {
		return nil
	}
	successor, ok := ChooseNextLeader(c, leader)
	if !ok || successor.Replica.Cordoned {
		return nil // The agent transfers leadership when its pod stops.
	}
	return decision.Act(NewMoveLeader(leader, successor), reason.NodeCordoned,
		fmt.Sprintf("The node of the leader, %s, is cordoned. Moving leadership to %s.", leader, successor))
}
