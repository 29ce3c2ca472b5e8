package resource

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
)

// currentRestartInputs returns the inputs that members are currently started with, or nil if they are unknown. It
// reads them from the StatefulSet's template. Without a StatefulSet it reads them from the pods, but returns nil if
// any pod already has desiredHash.
func (p LiveState) currentRestartInputs(desiredHash string) *restartInputs {
	if p.StatefulSet != nil {
		return readRestartInputs(p.StatefulSet.Spec.Template.Annotations)
	}
	var first *restartInputs
	for _, pod := range p.Pods {
		if pod.Annotations[AnnotationConfigHash] == desiredHash {
			return nil
		}
		if first == nil {
			first = readRestartInputs(pod.Annotations)
		}
	}
	return first
}

// readRestartInputs decodes AnnotationInputs of a pod or a pod template. It returns nil if the annotation is missing
// or invalid.
func readRestartInputs(annotations map[string]string) *restartInputs {
	in := &restartInputs{}
	if err := decodeAnnotation(annotations[AnnotationInputs], in); err != nil {
		return nil
	}
	return in
}

// satisfies reports whether a member with these inputs needs no restart for the desired ones. If mayKeepQuota is true, a larger
// quota does not count as a change, and takes effect at the next restart.
func (in restartInputs) satisfies(desired restartInputs, mayKeepQuota bool) bool {
	if mayKeepQuota && in.QuotaBytes < desired.QuotaBytes {
		in.QuotaBytes = desired.QuotaBytes
	}
	return hashJSON(in) == hashJSON(desired)
}

// diffPod returns how a pod differs from the spec. Changes that require a restart take precedence.
func (r Renderer) diffPod(pod *corev1.Pod, spec v1alpha1.EtcdClusterSpec, desired restartInputs, mayKeepQuota bool) PodDifference {
	d := PodDifference{RestartChanges: describeRestartChanges(pod, desired, mayKeepQuota)}
	inPlaceChanges, restartReason := r.diffInPlaceInputs(pod, spec)
	pending, infeasible := describePendingResize(pod)
	switch {
	case d.RestartChanges != "":
	case restartReason != "":
		d.RestartChanges = restartReason
	case inPlaceChanges.Any():
		d.InPlaceChanges = inPlaceChanges
	case infeasible:
		d.RestartChanges = pending
	default:
		d.PendingResize = pending
	}
	return d
}

// describeRestartChanges describes the desired inputs that a pod lacks. It returns "" if the pod needs no restart.
func describeRestartChanges(pod *corev1.Pod, desired restartInputs, mayKeepQuota bool) string {
	hash := pod.Annotations[AnnotationConfigHash]
	if hash == "" || hash == hashJSON(desired) {
		return ""
	}
	have := readRestartInputs(pod.Annotations)
	if have == nil {
		return "what it was started with cannot be told any more"
	}
	if have.satisfies(desired, mayKeepQuota) {
		return ""
	}
	return diffInputs(*have, desired).String()
}

// applyTo returns a copy of the cluster whose spec has these inputs.
func (in restartInputs) applyTo(c *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	c = c.DeepCopy()
	in.PodTemplate.Metadata, in.PodTemplate.Resources = c.Spec.PodTemplate.Metadata, c.Spec.PodTemplate.Resources
	c.Spec.Version, c.Spec.Etcd, c.Spec.PodTemplate = in.Version, in.Etcd, in.PodTemplate
	c.Spec.Etcd.QuotaBackend = resource.NewQuantity(in.QuotaBytes, resource.BinarySI)
	in.securityInputs.copyTo(&c.Spec)
	return c
}
