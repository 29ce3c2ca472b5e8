package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// steady says that all is as it shall be.
func steady(w *planner) Decision {
	n := len(w.Etcd.Members.Voters())
	message := fmt.Sprintf("%d of %d voters are healthy. The cluster survives the loss of %d.", n, n, etcd.FaultTolerance(n))
	if n == 1 {
		message = "The only voter is healthy. The cluster does not survive the loss of this voter."
	} else if node, has := w.busiestNode(); has > etcd.FaultTolerance(n) {
		message = fmt.Sprintf("%d of %d voters are healthy. The cluster survives the loss of %d, but not of node %q, which runs %d of them. "+
			"To spread them, add nodes and follow docs/volumes.md#spreading-members. Deleting a pod does not move a volume that is on its node.",
			n, n, etcd.FaultTolerance(n), node, has)
		if has == n {
			message += " If this is to stay the only node, one member is as safe: set spec.replicas to 1."
		}
	}
	return Decision{Outcome: OutcomeSteady, Rule: "steady", Reason: reason.Steady, Message: message + w.skippedRestoreNote() + w.unusedClaims() + w.largerVolumesNote()}
}

// busiestNode is the node with the most voters, the first by name, and how many it has.
func (w *planner) busiestNode() (node string, most int) {
	voters := map[string]int{}
	for _, s := range w.Voters() {
		if s.Replica != nil && s.Replica.Node != "" {
			voters[s.Replica.Node]++
		}
	}
	for name, has := range voters {
		if has > most || has == most && name < node {
			node, most = name, has
		}
	}
	return node, most
}
