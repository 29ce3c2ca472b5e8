package resource_test

import (
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

func resourceList(pairs ...string) corev1.ResourceList {
	list := corev1.ResourceList{}
	for i := 0; i < len(pairs); i += 2 {
		list[corev1.ResourceName(pairs[i])] = kresource.MustParse(pairs[i+1])
	}
	return list
}

// TestInPlace verifies that changes that Kubernetes can apply to a running pod cause no restart, and that all other
// changes cause a restart with a reason.
func TestInPlace(t *testing.T) {
	for _, tc := range []struct {
		name                     string
		initialResources         corev1.ResourceRequirements
		change                   func(*v1alpha1.PodTemplate)
		wantInPlace, wantRestart string
	}{
		{"nothing", corev1.ResourceRequirements{}, func(*v1alpha1.PodTemplate) {}, "", ""},
		{"labels", corev1.ResourceRequirements{}, func(p *v1alpha1.PodTemplate) { p.Metadata.Labels = map[string]string{"team": "b"} },
			"labels", ""},
		{"annotations", corev1.ResourceRequirements{}, func(p *v1alpha1.PodTemplate) { p.Metadata.Annotations = map[string]string{"a": "b"} },
			"annotations", ""},
		{"more requests", corev1.ResourceRequirements{}, func(p *v1alpha1.PodTemplate) { p.Resources.Requests = resourceList("cpu", "1", "memory", "1Gi") },
			"spec.podTemplate.resources", ""},
		{"the default written out", corev1.ResourceRequirements{}, func(p *v1alpha1.PodTemplate) {
			p.Resources.Requests = resourceList("cpu", "0.1", "memory", "256Mi")
		}, "", ""},
		{"limits as well", corev1.ResourceRequirements{}, func(p *v1alpha1.PodTemplate) {
			p.Resources = corev1.ResourceRequirements{Requests: resourceList("cpu", "100m", "memory", "256Mi"), Limits: resourceList("memory", "1Gi")}
		}, "spec.podTemplate.resources", ""},
		{"labels and resources", corev1.ResourceRequirements{}, func(p *v1alpha1.PodTemplate) {
			p.Metadata.Labels, p.Resources.Requests = map[string]string{"team": "b"}, resourceList("cpu", "1", "memory", "1Gi")
		}, "labels; spec.podTemplate.resources", ""},
		{"another QoS class", corev1.ResourceRequirements{}, func(p *v1alpha1.PodTemplate) {
			p.Resources = corev1.ResourceRequirements{Requests: resourceList("cpu", "1", "memory", "1Gi"), Limits: resourceList("cpu", "1", "memory", "1Gi")}
		}, "", "would be Guaranteed, and it is Burstable"},
		{"limit removed", corev1.ResourceRequirements{Requests: resourceList("cpu", "1"), Limits: resourceList("memory", "1Gi")}, func(p *v1alpha1.PodTemplate) {
			p.Resources = corev1.ResourceRequirements{Requests: resourceList("cpu", "1")}
		}, "", "memory is not asked for any more"},
		{"a device", corev1.ResourceRequirements{Requests: resourceList("cpu", "1")}, func(p *v1alpha1.PodTemplate) {
			p.Resources = corev1.ResourceRequirements{Requests: resourceList("cpu", "1"), Limits: resourceList("ephemeral-storage", "1Gi")}
		}, "", "neither processor nor memory"},
	} {
		c := defaultInputs().Cluster
		c.Spec.PodTemplate.Resources = tc.initialResources
		live := requireStatefulSet(t, renderer.Render(c, resource.LiveState{Replicas: 1}))
		p := resource.LiveState{StatefulSet: live, Formed: true, Pods: []*corev1.Pod{podFromTemplate(live)}}
		tc.change(&c.Spec.PodTemplate)
		got := renderer.Render(c, p).Pods[0]
		if got.InPlaceChanges.String() != tc.wantInPlace || (got.RestartChanges == "") != (tc.wantRestart == "") ||
			!strings.Contains(got.RestartChanges, tc.wantRestart) {
			t.Errorf("%s: %+v, want in-place changes %q and restart changes %q", tc.name, got, tc.wantInPlace, tc.wantRestart)
		}
		next := requireStatefulSet(t, renderer.Render(c, p))
		updated := renderer.Render(c, resource.LiveState{StatefulSet: next, Formed: true, Pods: []*corev1.Pod{podFromTemplate(next)}})
		if updated.Changes.String() != "" || !reflect.DeepEqual(updated.Pods[0], resource.PodDifference{}) {
			t.Errorf("%s: a pod of the new template differs: %+v", tc.name, updated.Pods[0])
		}
		noResize := renderer
		noResize.CanResizePods = false
		if d := noResize.Render(c, p).Pods[0]; strings.Contains(tc.wantInPlace, "resources") &&
			(d.InPlaceChanges.String() != "" || !strings.Contains(d.RestartChanges, "does not do that")) {
			t.Errorf("%s, where pods cannot be resized: %+v", tc.name, d)
		}
	}
}

// TestWithUpdatedMetadata verifies that foreign labels are kept, and that labels removed from the spec are removed
// from the pod.
func TestWithUpdatedMetadata(t *testing.T) {
	c := defaultInputs().Cluster
	c.Spec.PodTemplate.Metadata = v1alpha1.Metadata{Labels: map[string]string{"team": "a", "tier": "x"}, Annotations: map[string]string{"note": "1"}}
	live := requireStatefulSet(t, renderer.Render(c, resource.LiveState{Replicas: 1}))
	pod := podFromTemplate(live)
	pod.Labels["sidecar.example/injected"] = "yes"
	pod.Labels[v1alpha1.LabelServing] = "false"
	delete(pod.Labels, v1alpha1.LabelCluster) // A user has removed the label.
	c.Spec.PodTemplate.Metadata = v1alpha1.Metadata{Labels: map[string]string{"team": "b"}}
	next := resource.WithUpdatedMetadata(pod, c.Spec)
	for key, want := range map[string]string{
		"team": "b", "tier": "", "sidecar.example/injected": "yes", v1alpha1.LabelServing: "false", v1alpha1.LabelCluster: c.Name,
	} {
		if got := next.Labels[key]; got != want {
			t.Errorf("label %s is %q, want %q", key, got, want)
		}
	}
	if _, ok := next.Annotations["note"]; ok {
		t.Error("an annotation that was removed from the spec is still on the pod")
	}
	p := resource.LiveState{StatefulSet: live, Formed: true, Pods: []*corev1.Pod{next}}
	if d := renderer.Render(c, p).Pods[0]; !reflect.DeepEqual(d, resource.PodDifference{}) {
		t.Errorf("the updated pod still differs: %+v", d)
	}
}

// TestResizePending verifies that an infeasible resize causes a restart, and that a deferred resize is waited for.
func TestResizePending(t *testing.T) {
	for reason, want := range map[string]resource.PodDifference{
		corev1.PodReasonInfeasible: {RestartChanges: "its node does not give it spec.podTemplate.resources (Infeasible): too much"},
		corev1.PodReasonDeferred:   {PendingResize: "its node does not give it spec.podTemplate.resources (Deferred): too much"},
	} {
		c, p := newFormedCluster(t)
		p.Pods[0].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: reason, Message: "too much"}}
		if got := renderer.Render(c, p).Pods[0]; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", reason, got, want)
		}
	}
}

// TestResizeFails verifies that following the advice in the message ends the wait for a failed resize. A memory limit
// below the current usage never takes effect.
func TestResizeFails(t *testing.T) {
	c, p := newFormedCluster(t)
	p.Pods[0].Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodResizeInProgress, Status: corev1.ConditionTrue, Reason: corev1.PodReasonError, Message: "below current usage",
	}}
	if d := renderer.Render(c, p).Pods[0]; !strings.Contains(d.PendingResize, "below current usage") {
		t.Errorf("failed: %+v", d)
	}
	c.Spec.PodTemplate.Resources.Requests = resourceList("cpu", "1", "memory", "1Gi")
	if d := renderer.Render(c, p).Pods[0]; d.PendingResize != "" || !d.InPlaceChanges.Any() {
		t.Errorf("corrected: %+v", d)
	}
}

// TestResizeNotYetObserved verifies that a resize counts as pending until the kubelet has observed the pod's generation.
func TestResizeNotYetObserved(t *testing.T) {
	c, p := newFormedCluster(t)
	p.Pods[0].Generation, p.Pods[0].Status.ObservedGeneration = 2, 1
	if d := renderer.Render(c, p).Pods[0]; d.PendingResize == "" || d.RestartChanges != "" {
		t.Errorf("unseen: %+v", d)
	}
	p.Pods[0].Status.ObservedGeneration = 2
	if d := renderer.Render(c, p).Pods[0]; !reflect.DeepEqual(d, resource.PodDifference{}) {
		t.Errorf("seen: %+v", d)
	}
}

// TestResizeRefused verifies that a resize that the API server has rejected is not retried until the requested
// resources change.
func TestResizeRefused(t *testing.T) {
	c, p := newFormedCluster(t)
	c.Spec.PodTemplate.Resources.Requests = resourceList("cpu", "5000", "memory", "1Gi")
	p.Pods[0] = resource.WithResizeRejection(p.Pods[0], c.Spec, "node did not have enough")
	if d := renderer.Render(c, p).Pods[0]; d.InPlaceChanges.String() != "" || !strings.Contains(d.RestartChanges, "node did not have enough") {
		t.Errorf("refused: %+v", d)
	}
	c.Spec.PodTemplate.Resources.Requests = resourceList("cpu", "1", "memory", "1Gi")
	if d := renderer.Render(c, p).Pods[0]; d.InPlaceChanges.String() != "spec.podTemplate.resources" || d.RestartChanges != "" {
		t.Errorf("different resources: %+v", d)
	}
}
