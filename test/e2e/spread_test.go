//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestSpread: all nodes but one are cordoned. Members wait for the others to come back, and say
// so, instead of all ending up on the one whose loss would then be that of the quorum. So does a
// cluster of one that is scaled meanwhile, and it serves all the time.
func TestSpread(t *testing.T) {
	nodes := &corev1.NodeList{}
	must(t, world.List(bounded(t), nodes, ordinary))
	s := newSpace(t)
	grown := s.readyEtcd("grown", 1)
	w := grown.writer("")
	for _, n := range nodes.Items[1:] {
		kubectl(t, "cordon", n.Name)
		t.Cleanup(func() { kubectl(t, "uncordon", n.Name) })
	}
	grown.scaleTo(3)
	c := s.etcd("demo", 3)
	for _, waiting := range []*cluster{c, grown} {
		waiting.waitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "Unschedulable", "topology spread constraints")
	}
	w.progress(50)
	for _, n := range nodes.Items[1:] {
		kubectl(t, "uncordon", n.Name)
	}
	c.apart()
	grown.apart()
	w.progress(50)
	w.verify(grown.client())
}

// apart waits until the cluster is ready, and checks that no node has two of its members.
func (c *cluster) apart() {
	c.t.Helper()
	c.waitReady()
	on := map[string]string{}
	for name, p := range c.pods() {
		if other := on[p.Spec.NodeName]; other != "" {
			c.t.Errorf("%s and %s are both on %s", name, other, p.Spec.NodeName)
		}
		on[p.Spec.NodeName] = name
	}
}

// sharing lets members share nodes where one is gone, evenly, as without enough nodes.
func sharing(c *v1alpha1.EtcdCluster) {
	c.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
		NodeTaintsPolicy: ptr.To(corev1.NodeInclusionPolicyHonor),
	}}
}
