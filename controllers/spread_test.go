//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/advice"
)

func withForeignSelector(c *v1alpha1.EtcdCluster) {
	c.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway,
		LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/instance": "demo"}},
	}}
}

// TestSpreadSelectsNothing verifies that a selector that matches no member is reported once, before any pod can exist, and
// that the labels in the message correct it.
func TestSpreadSelectsNothing(t *testing.T) {
	t.Parallel()
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: createCluster(t, withForeignSelector)}
	f.reconcile(t, f.cluster)
	wantNotFound[appsv1.StatefulSet](t, client.ObjectKeyFromObject(f.cluster))
	conditions := getCluster(t, f.cluster).Status.Conditions
	wantCondition(t, conditions, v1alpha1.ConditionSettingIneffective, metav1.ConditionTrue, "SelectorMatchesNoMember", "app.kubernetes.io/instance=demo")
	if got := slices.DeleteFunc(f.collectEvents(), func(e string) bool { return e != "Warning SelectorMatchesNoMember" }); len(got) != 1 {
		t.Errorf("got %d Warnings, want 1", len(got))
	}
	for _, c := range getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(f.cluster)).Spec.Template.Spec.TopologySpreadConstraints {
		if c.LabelSelector.MatchLabels[v1alpha1.LabelCluster] != "demo" {
			t.Errorf("the pods have the constraint %v", c)
		}
	}

	reported := meta.FindStatusCondition(conditions, v1alpha1.ConditionSettingIneffective)
	cure := advice.Follow(t, "cluster/SelectorMatchesNoMember", "Set its matchLabels to ").Reached(reported.Reason, reported.Message)
	_, advised, _ := strings.Cut(strings.TrimSuffix(reported.Message, "."), "Set its matchLabels to ")
	f = newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) {
		withForeignSelector(c)
		selector := c.Spec.PodTemplate.TopologySpreadConstraints[0].LabelSelector
		selector.MatchLabels = nil
		if err := yaml.Unmarshal([]byte(advised), &selector.MatchLabels); err != nil || len(selector.MatchLabels) == 0 {
			t.Fatalf("the advised labels are %q: %v", advised, err)
		}
	})
	if c := meta.FindStatusCondition(f.cluster.Status.Conditions, v1alpha1.ConditionSettingIneffective); c != nil {
		t.Error(c.Message)
	}
	cure.Cured(meta.FindStatusCondition(f.cluster.Status.Conditions, v1alpha1.ConditionReady).Reason)
}

// TestIgnoredNodeSharing verifies that a member that waits only because of its selector does not ask for a node, and that the
// condition goes when the selector does.
func TestIgnoredNodeSharing(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, withForeignSelector)
	f.agents[2].stop()
	pod, pvc := f.getPod(2), f.getPVC(2)
	pvc.Status.Phase = corev1.ClaimBound
	updateStatus(t, pvc)
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: "False", Reason: "Unschedulable", Message: "2 node(s) didn't match pod topology spread constraints.",
	}}}
	updateStatus(t, pod)
	ready := meta.FindStatusCondition(f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady)
	if !strings.Contains(ready.Message, "labelSelector") || strings.Contains(ready.Message, "Add a node") {
		t.Errorf("the message is %q", ready.Message)
	}
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.TopologySpreadConstraints[0].LabelSelector = nil })
	if c := meta.FindStatusCondition(f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionSettingIneffective); c != nil {
		t.Error(c.Message)
	}
}
