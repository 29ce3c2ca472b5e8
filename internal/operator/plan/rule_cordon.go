package plan

import "fmt"

// cordon moves leadership away from a node that may be drained next, to a voter
// on one that is not: then the drain costs no election and no time.
func cordon(w *world) *Decision {
	s, ok := w.leaderInQuorum()
	if !ok || !s.at.Cordoned {
		return nil
	}
	to, ok := w.successor(s)
	if !ok || to.at.Cordoned {
		return nil // the stop of its pod hands it over
	}
	return act(moveLeader(s, to), ReasonNodeCordoned, fmt.Sprintf("The node of the leader, %s, is cordoned. Moving leadership to %s.", s, to))
}
