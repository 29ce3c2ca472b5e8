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

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
)

func withForeignSelector(c *v1alpha1.EtcdCluster) {
	c.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway,
		LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/instance": "demo"}},
	}}
}

// TestSpreadSelectsNothing verifies that a selector that matches no member is reported once, before any pod can exist.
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
}

// TestSelectorAdviceCures follows the advice for a spread constraint and for both kinds of anti-affinity.
func TestSelectorAdviceCures(t *testing.T) {
	t.Parallel()
	s := newSimulator(newClusterFixture(t, 1, func(c *v1alpha1.EtcdCluster) {
		withForeignSelector(c)
		term := corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname}
		c.Spec.PodTemplate.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution:  []corev1.PodAffinityTerm{term},
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 1, PodAffinityTerm: term}},
		}}
	}))
	correct := cure.Follow(t, advice.SelectMembers)
	for range 3 {
		c, observed := s.observeCluster()
		runCommand(t, correct.Reached(observed.Desired.IneffectiveSelectors.In(advice.Scope{Namespace: c.Namespace, Cluster: c.Name})).Command())
	}
	correct.Cured(s.runUntilSteady())
	if c := meta.FindStatusCondition(getCluster(t, s.cluster).Status.Conditions, v1alpha1.ConditionSettingIneffective); c != nil {
		t.Error(c.Message)
	}
}

// TestIgnoredNodeSharing verifies that a member that waits only because of its selector does not ask for a node, and that the
// condition goes when the selector does.
func TestIgnoredNodeSharing(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, withForeignSelector)
	f.agents[2].Stop()
	pod, pvc := f.getPod(2), f.getPVC(2)
	pvc.Status.Phase = corev1.ClaimBound
	updateStatus(t, pvc)
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: "False", Reason: "Unschedulable", Message: "2 node(s) didn't match pod topology spread constraints.",
	}}}
	updateStatus(t, pod)
	ready := meta.FindStatusCondition(f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady)
	if !strings.Contains(ready.Message, "matches no member") || strings.Contains(ready.Message, "add a node") {
		t.Errorf("the message is %q", ready.Message)
	}
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.TopologySpreadConstraints[0].LabelSelector = nil })
	if c := meta.FindStatusCondition(f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionSettingIneffective); c != nil {
		t.Error(c.Message)
	}
}
