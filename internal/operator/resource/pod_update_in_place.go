package resource

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// inPlaceInputs holds the parts of the spec that can change on a running pod. Each pod records them in
// AnnotationInPlace, to distinguish them from labels and resources that other controllers add.
type inPlaceInputs struct {
	Labels      map[string]string           `json:"labels,omitempty"`
	Annotations map[string]string           `json:"annotations,omitempty"`
	Resources   corev1.ResourceRequirements `json:"resources,omitzero"`
}

func newInPlaceInputs(spec v1alpha1.EtcdClusterSpec) inPlaceInputs {
	userTemplate := podsettings.ForMembers(spec)
	return inPlaceInputs{userTemplate.Metadata.Labels, userTemplate.Metadata.Annotations, MemberResources(spec)}
}

// readInPlaceInputs returns the inputs that were last applied to a pod, or false if the annotation is missing or invalid.
func readInPlaceInputs(pod *corev1.Pod) (inPlaceInputs, bool) {
	var have inPlaceInputs
	err := decodeAnnotation(pod.Annotations[AnnotationInPlace], &have)
	return have, err == nil
}

// PodDifference describes how a pod differs from the spec. At most one field is set, and the zero value means that the
// pod is up to date.
type PodDifference struct {
	// RestartChanges describes, for users, the changes that require a restart.
	RestartChanges string
	// InPlaceChanges lists the changes that can be applied to the running pod.
	InPlaceChanges state.Changes
	// PendingResize describes, for users, an in-place change that the kubelet has not completed.
	PendingResize string
}

// diffInPlaceInputs returns the changes that can be applied to the running pod. If its resources cannot be changed in
// place, it returns the reason for a restart instead.
func (r Renderer) diffInPlaceInputs(pod *corev1.Pod, spec v1alpha1.EtcdClusterSpec) (inPlaceChanges state.Changes, restartReason string) {
	have, ok := readInPlaceInputs(pod)
	want := newInPlaceInputs(spec)
	var diff state.Changes
	if !HasSelectorLabels(pod) {
		diff = append(diff, state.Change{Field: "metadata.labels"})
	}
	if !ok || equality.Semantic.DeepEqual(have, want) {
		return diff, ""
	}
	if !maps.Equal(have.Labels, want.Labels) {
		diff = append(diff, state.Change{Field: "labels"})
	}
	if !maps.Equal(have.Annotations, want.Annotations) {
		diff = append(diff, state.Change{Field: "annotations"})
	}
	if !equality.Semantic.DeepEqual(have.Resources, want.Resources) {
		if blocker := r.findResizeBlocker(pod, have.Resources, want.Resources); blocker != "" {
			return nil, fmt.Sprintf("spec.podTemplate.resources, which cannot change in place: %s", blocker)
		}
		diff = append(diff, state.Change{Field: state.FieldResources})
	}
	return diff, ""
}

// findResizeBlocker returns the reason why Kubernetes cannot resize the pod in place, or "" if it can.
func (r Renderer) findResizeBlocker(pod *corev1.Pod, have, want corev1.ResourceRequirements) string {
	if !r.CanResizePods {
		return "this Kubernetes does not do that"
	}
	if rejectedHash, message, found := strings.Cut(pod.Annotations[AnnotationResizeRefused], " "); found && rejectedHash == hashJSON(want) {
		return message
	}
	if !equality.Semantic.DeepEqual(have.Claims, want.Claims) {
		return "a claim changes"
	}
	for _, lists := range [2][2]corev1.ResourceList{{have.Requests, want.Requests}, {have.Limits, want.Limits}} {
		for _, name := range slices.Concat(slices.Collect(maps.Keys(lists[0])), slices.Collect(maps.Keys(lists[1]))) {
			oldQuantity, inOld := lists[0][name]
			newQuantity, inNew := lists[1][name]
			switch {
			case inOld && !inNew:
				return fmt.Sprintf("%s is not asked for any more", name)
			case name != corev1.ResourceCPU && name != corev1.ResourceMemory && oldQuantity.Cmp(newQuantity) != 0:
				return fmt.Sprintf("%s is neither processor nor memory", name)
			}
		}
	}
	current := findMemberContainer(pod.Spec).Resources
	if oldClass, newClass := qosClass(current), qosClass(mergeResources(current, want)); oldClass != newClass {
		return fmt.Sprintf("the pod's quality of service would be %s, and it is %s", newClass, oldClass)
	}
	return ""
}

func mergeResources(current, want corev1.ResourceRequirements) corev1.ResourceRequirements {
	merged := corev1.ResourceRequirements{Requests: corev1.ResourceList{}, Limits: corev1.ResourceList{}}
	for _, r := range [2]corev1.ResourceRequirements{current, want} {
		maps.Copy(merged.Requests, r.Requests)
		maps.Copy(merged.Limits, r.Limits)
	}
	return merged
}

// qosClass returns the QoS class of a pod whose only container has these resources.
func qosClass(r corev1.ResourceRequirements) corev1.PodQOSClass {
	guaranteed, anySet := true, false
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		request, limit := r.Requests[name], r.Limits[name]
		anySet = anySet || !request.IsZero() || !limit.IsZero()
		if _, hasRequest := r.Requests[name]; !hasRequest {
			request = limit
		}
		guaranteed = guaranteed && !limit.IsZero() && request.Cmp(limit) == 0
	}
	switch {
	case guaranteed:
		return corev1.PodQOSGuaranteed
	case anySet:
		return corev1.PodQOSBurstable
	default:
		return corev1.PodQOSBestEffort
	}
}

// describePendingResize describes an in-place resize that the kubelet has not completed, or returns "". infeasible is
// true if the node can never provide the resources.
func describePendingResize(pod *corev1.Pod) (message string, infeasible bool) {
	if pod.DeletionTimestamp != nil {
		return "", false // The pod is terminating, and a dead node would never update its status.
	}
	if observedGeneration := pod.Status.ObservedGeneration; observedGeneration != 0 && observedGeneration < pod.Generation {
		return "its node has not taken up yet what has changed on it", false
	}
	for _, c := range pod.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		switch c.Type {
		case corev1.PodResizePending:
			return fmt.Sprintf("its node does not give it spec.podTemplate.resources (%s): %s", c.Reason, c.Message), c.Reason == corev1.PodReasonInfeasible
		case corev1.PodResizeInProgress:
			if c.Reason == corev1.PodReasonError {
				return "its node cannot change its resources: " + c.Message, false
			}
			return "its resources are changing in place", false
		}
	}
	return "", false
}

// WithUpdatedMetadata returns a copy of the pod with the labels and annotations of the spec, and without those that
// were removed from the spec. It also restores the selector labels and updates AnnotationInPlace.
func WithUpdatedMetadata(pod *corev1.Pod, spec v1alpha1.EtcdClusterSpec) *corev1.Pod {
	have, _ := readInPlaceInputs(pod)
	want := newInPlaceInputs(spec)
	updated := pod.DeepCopy()
	updated.Labels = replaceEntries(updated.Labels, have.Labels, want.Labels)
	updated.Labels = mergeMaps(updated.Labels, requiredPodLabels(pod))
	updated.Annotations = replaceEntries(updated.Annotations, have.Annotations, want.Annotations)
	updated.Annotations[AnnotationInPlace] = string(mustMarshal(want))
	return updated
}

// HasSelectorLabels reports whether a member pod has the labels that its StatefulSet and Services select. A user may
// have removed them.
func HasSelectorLabels(pod *corev1.Pod) bool {
	return HasLabels(pod, requiredPodLabels(pod))
}

func requiredPodLabels(pod *corev1.Pod) map[string]string {
	return CacheLabels(pod.Name[:max(0, strings.LastIndexByte(pod.Name, '-'))])
}

func replaceEntries(entries, oldEntries, newEntries map[string]string) map[string]string {
	entries = mergeMaps(entries, newEntries)
	for key := range oldEntries {
		if _, ok := newEntries[key]; !ok {
			delete(entries, key)
		}
	}
	return entries
}

// WithResizeRejection returns a copy of the pod with an annotation that records that the API server rejected an
// in-place resize to the spec's resources.
func WithResizeRejection(pod *corev1.Pod, spec v1alpha1.EtcdClusterSpec, message string) *corev1.Pod {
	updated := pod.DeepCopy()
	updated.Annotations = mergeMaps(updated.Annotations, map[string]string{AnnotationResizeRefused: hashJSON(MemberResources(spec)) + " " + message})
	return updated
}
