package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
)

// moveLeaderOffCordonedNode moves leadership away from a node that may be drained next, to a voter
// on one that is not: then the drain costs no election and no time.
func moveLeaderOffCordonedNode(w *planner) *Decision {
	s, ok := w.LeaderInQuorum()
	if !ok || !s.Replica.Cordoned {
		return nil
	}
	to, ok := w.successor(s)
	if !ok || to.Replica.Cordoned {
		return nil // the stop of its pod hands it over
	}
	return act(moveLeader(s, to), reason.NodeCordoned, fmt.Sprintf("The node of the leader, %s, is cordoned. Moving leadership to %s.", s, to))
}
