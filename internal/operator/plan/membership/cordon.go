package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
)

// moveLeaderOffCordonedNode moves leadership from a cordoned node to one that is not cordoned, so that a later drain
// causes no election and no delay.
func moveLeaderOffCordonedNode(p *planner) *Decision {
	leader, ok := p.LeaderInQuorum()
	if !ok || !leader.Replica.Cordoned {
		return nil
	}
	successor, ok := p.chooseNextLeader(leader)
	if !ok || successor.Replica.Cordoned {
		return nil // The agent transfers leadership when its pod stops.
	}
	return act(newMoveLeader(leader, successor), reason.NodeCordoned,
		fmt.Sprintf("The node of the leader, %s, is cordoned. Moving leadership to %s.", leader, successor))
}
