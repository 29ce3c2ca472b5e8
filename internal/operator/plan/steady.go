package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reportSteady reports that the cluster is in its desired state, and how many failures it tolerates.
func reportSteady(c *state.Cluster) decision.Decision {
	voters := len(c.Etcd.Members.Voters())
	message := fmt.Sprintf("%d of %d voters are healthy. The cluster survives the loss of %d.", voters, voters, etcd.FaultTolerance(voters))
	if voters == 1 {
		message = "The only voter is healthy. The cluster does not survive the loss of this voter."
	} else if node, votersOnNode := busiestNode(c); votersOnNode > etcd.FaultTolerance(voters) {
		message = fmt.Sprintf("%d of %d voters are healthy. The cluster survives the loss of %d, but not of node %q, which runs %d of them. "+
			"To spread them, add nodes and follow "+
			"https://github.com/quorate/quorate/blob/main/docs/volumes.md#spreading-members. Deleting a pod does not move a volume that is on its node.",
			voters, voters, etcd.FaultTolerance(voters), node, votersOnNode)
		if votersOnNode == voters {
			message += " If this is to stay the only node, one member is as safe: set spec.replicas to 1."
		}
	}
	return decision.Decision{
		Outcome: decision.OutcomeSteady,
		Rule:    "reportSteady",
		Reason:  reason.Steady,
		Message: message + strings.TrimSuffix(" "+c.SizeWarning.String(), " ") + lifecycle.SkippedRestoreNote(c) + lifecycle.UnusedPVCsNote(c) +
			objects.LargerVolumesNote(c) + certificates.WALCertificateNote(c),
	}
}

// busiestNode returns the node that runs the most voters, and their number. The first name in sort order breaks a tie.
func busiestNode(c *state.Cluster) (node string, maxCount int) {
	votersByNode := map[string]int{}
	for _, voter := range c.Voters() {
		if voter.Replica != nil && voter.Replica.Node != "" {
			votersByNode[voter.Replica.Node]++
		}
	}
	for name, count := range votersByNode {
		if count > maxCount || count == maxCount && name < node {
			node, maxCount = name, count
		}
	}
	return node, maxCount
}
