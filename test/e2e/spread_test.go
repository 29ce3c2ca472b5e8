//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestSpread verifies that members wait and report Unschedulable when all nodes but one are cordoned. If they shared
// that node, its failure would lose quorum. A single-member cluster that is scaled out meanwhile waits too, and keeps
// serving.
func TestSpread(t *testing.T) {
	tier.Declare(t, 23*tier.Seconds)
	nodes := &corev1.NodeList{}
	must(t, testEnv.List(callContext(t), nodes, workerNodes))
	ns := newNamespace(t)
	scaledCluster := ns.createReadyCluster("grown", 1)
	w := scaledCluster.startWriter("")
	for _, n := range nodes.Items[1:] {
		kubectl(t, "cordon", n.Name)
		t.Cleanup(func() { kubectl(t, "uncordon", n.Name) })
	}
	scaledCluster.scaleTo(3)
	c := ns.createCluster("demo", 3)
	for _, pendingCluster := range []*cluster{c, scaledCluster} {
		pendingCluster.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "Unschedulable", "topology spread constraints")
	}
	w.waitForWrites(50)
	for _, n := range nodes.Items[1:] {
		kubectl(t, "uncordon", n.Name)
	}
	c.waitForSpread()
	scaledCluster.waitForSpread()
	w.waitForWrites(50)
	w.verify(scaledCluster.client())
}

// TestSpreadSelectsNothing verifies that a constraint from another chart, whose selector matches no member, does not let the
// scheduler put all members on the node that it prefers.
func TestSpreadSelectsNothing(t *testing.T) {
	tier.Declare(t, 4*tier.Seconds)
	preferred := corev1.NodeSelectorRequirement{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: listWorkerNames(t)[:1]}
	c := newNamespace(t).createCluster("demo", 3, func(o *v1alpha1.EtcdCluster) {
		o.Spec.PodTemplate.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{
				Weight: 100, Preference: corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{preferred}},
			}},
		}}
		o.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
			TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
			LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/instance": "demo"}},
		}}
	})
	c.waitForCondition(v1alpha1.ConditionSettingIneffective, metav1.ConditionTrue, "SelectorMatchesNoMember", "app.kubernetes.io/instance=demo")
	c.waitForEvent("Warn", "app.kubernetes.io/instance=demo")
	c.waitForSpread()
}

// waitForSpread waits until the cluster is ready, and checks that no node has two of its members.
func (c *cluster) waitForSpread() {
	c.t.Helper()
	c.waitForReady()
	memberByNode := map[string]string{}
	for name, p := range c.pods() {
		if other := memberByNode[p.Spec.NodeName]; other != "" {
			c.t.Errorf("%s and %s are both on %s", name, other, p.Spec.NodeName)
		}
		memberByNode[p.Spec.NodeName] = name
	}
}

// withNodeSharing lets members share the remaining nodes evenly when a node is lost.
func withNodeSharing(c *v1alpha1.EtcdCluster) {
	c.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
		NodeTaintsPolicy: new(corev1.NodeInclusionPolicyHonor),
	}}
}
