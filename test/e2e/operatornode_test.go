//go:build e2e

package e2e

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestOperatorNodeLost: the node of the operator loses its power, and a member with it. The
// status says so within a minute, by the operator that has started elsewhere. Clients go on.
func TestOperatorNodeLost(t *testing.T) {
	c := newSpace(t).readyEtcd("demo", 3)
	before, lost := c.identities(), operatorNode(t)
	w := c.writer(c.nodeBeside(lost))
	began := time.Now()
	start := nodeTrouble(t, lost, "stop-node", "start-node")
	c.waitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "")
	took := time.Since(began)
	t.Logf("the status told of it after %.0f s", took.Seconds())
	if took > time.Minute {
		t.Errorf("the status went on saying Ready for %s", took)
	}
	w.progress(50)
	start()
	c.waitReady()
	c.same(before)
	w.progress(50)
	w.verify(c.client())
}

// nodeBeside is a node with a member, and not this one.
func (c *cluster) nodeBeside(node string) string {
	c.t.Helper()
	for _, p := range c.pods() {
		if p.Spec.NodeName != node {
			return p.Spec.NodeName
		}
	}
	c.t.Fatalf("all members are on %s", node)
	return ""
}
