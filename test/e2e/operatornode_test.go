//go:build e2e

package e2e

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestOperatorNodeLost verifies that the operator starts on another node and updates the status within a minute when
// the node that runs it and a member loses power. Clients keep writing.
func TestOperatorNodeLost(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds, tier.Kubelets)
	c := newNamespace(t).createReadyCluster("demo", 3)
	before, lostNode := c.identities(), operatorNode(t)
	w := c.startWriter(c.otherMemberNode(lostNode))
	startTime := time.Now()
	startNode := disruptNode(t, lostNode, "stop-node", "start-node")
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "")
	elapsed := time.Since(startTime)
	t.Logf("the status reported the failure after %.0f s", elapsed.Seconds())
	if elapsed > time.Minute {
		t.Errorf("the status remained Ready for %s", elapsed)
	}
	w.waitForWrites(50)
	startNode()
	c.waitForReady()
	c.assertUnchanged(before)
	w.waitForWrites(50)
	w.verify(c.client())
}

// otherMemberNode returns a node that runs a member and differs from the given node.
func (c *cluster) otherMemberNode(node string) string {
	c.t.Helper()
	for _, p := range c.pods() {
		if p.Spec.NodeName != node {
			return p.Spec.NodeName
		}
	}
	c.t.Fatalf("all members are on %s", node)
	return ""
}
