//go:build e2e

package e2e

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/tier"
)

// TestNodeOutOfService verifies that the operator waits for the member on a powered-off node until the node gets the
// out-of-service taint, and then replaces the member on another node. If the node returns later, the old member does
// not rejoin.
func TestNodeOutOfService(t *testing.T) {
	tier.Declare(t, 55*tier.Seconds, tier.Kubelets)
	c := newNamespace(t).createReadyCluster("demo", 3, withNodeSharing)
	keys := c.writeKeys("before", 20)
	v := c.chooseVictim()
	before := c.identities()
	startNode := disruptNode(t, v.node, "stop-node", "start-node")
	c.waitForFailover(v)
	c.waitForStalled("NodeNotReady", v.pod, v.node)
	c.assertUnchanged(before)

	removeTaint := taintOutOfService(t, v.node)
	c.waitForReplacement(c.ordinal(v.pod), before)
	if p := c.pods()[v.pod]; p.Spec.NodeName == v.node {
		t.Errorf("%s is on %s again", v.pod, v.node)
	}
	keys.verify()
	after := c.identities()
	removeTaint()
	startNode()
	c.assertConverged(c.waitForReady())
	c.assertUnchanged(after)
	c.assertHashesEqual()
}

// taintOutOfService adds the out-of-service taint to a node until removeTaint is called or the test ends.
func taintOutOfService(t *testing.T, node string) (removeTaint func()) {
	t.Helper()
	n := &corev1.Node{}
	n.Name = node
	isOutOfService := func(taint corev1.Taint) bool { return taint.Key == corev1.TaintNodeOutOfService }
	updateClusterScoped(t, n, func() {
		n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{
			Key: corev1.TaintNodeOutOfService, Value: "nodeshutdown", Effect: corev1.TaintEffectNoExecute,
		})
	})
	removeTaint = func() {
		updateClusterScoped(t, n, func() { n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, isOutOfService) })
	}
	t.Cleanup(removeTaint)
	return removeTaint
}
