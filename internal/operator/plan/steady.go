package plan

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/maintenance"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reportSteady reports that the cluster is in its desired state, and how many failures it tolerates.
func reportSteady(c *state.Cluster) decision.Decision {
	voters := len(c.Etcd.Members.Voters())
	m := message.Newf("%d of %d voters are healthy. The cluster survives the loss of %d", voters, voters, etcd.FaultTolerance(voters))
	if voters == 1 {
		m = message.New("The only voter is healthy. The cluster does not survive the loss of this voter")
	} else if node, votersOnNode := busiestNode(c); votersOnNode > etcd.FaultTolerance(voters) {
		m = message.Newf("%d of %d voters are healthy. The cluster survives the loss of %d, but not of node %q, which runs %d of them",
			voters, voters, etcd.FaultTolerance(voters), node, votersOnNode).Advise(advice.SpreadMembers)
	}
	d := &decision.Decision{Outcome: decision.OutcomeSteady, Rule: "reportSteady", Reason: reason.Steady, Message: maintenance.NearlyFullWarning(c)}
	if !d.Message.IsEmpty() {
		d.Reason, m = reason.DatabaseNearlyFull, m.AsNote()
	}
	return *d.Join(m).Join(c.SizeWarning).Note(certificates.WALCertificateNote(c)).
		Join(lifecycle.SkippedRestoreNote(c)).Join(lifecycle.UnusedPVCsNote(c)).Join(objects.LargerVolumesNote(c))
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
