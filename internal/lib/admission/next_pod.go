package admission

import (
	"cmp"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// unusedOrdinal is an ordinal that no member has. A dry run returns the pod only if its name is not in use.
const unusedOrdinal = "99"

// buildNextPod builds a pod the way the StatefulSet controller does, so that admission policies treat it like a real one.
func buildNextPod(set *appsv1.StatefulSet) *corev1.Pod {
	template := set.Spec.Template.DeepCopy()
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.GenerateName, pod.Name = set.Namespace, set.Name+"-", set.Name+"-"+unusedOrdinal
	pod.Spec.Hostname, pod.Spec.Subdomain = pod.Name, set.Spec.ServiceName
	pod.Labels = labels.Merge(pod.Labels, labels.Set{
		appsv1.StatefulSetPodNameLabel: pod.Name, appsv1.PodIndexLabel: unusedOrdinal, appsv1.StatefulSetRevisionLabel: pod.Name,
	})
	pod.OwnerReferences = []metav1.OwnerReference{{
		APIVersion: "apps/v1", Kind: "StatefulSet", Name: set.Name, UID: cmp.Or(set.UID, "dry-run"), Controller: new(true),
	}}
	for _, pvc := range set.Spec.VolumeClaimTemplates {
		pod.Spec.Volumes = slices.DeleteFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == pvc.Name })
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: pvc.Name, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: pvc.Name + "-" + set.Name + "-0"},
		}})
	}
	return pod
}

// simulateAdmission estimates the mutations of admission when the dry run returned no pod. It copies the sidecars, the
// overhead and the default PriorityClass from an old pod, and applies default resources.
func simulateAdmission(pod *corev1.Pod, ranges []corev1.LimitRange, oldPods []*corev1.Pod) {
	spec := &pod.Spec
	if len(oldPods) > 0 {
		oldSpec := oldPods[0].Spec.DeepCopy()
		spec.Containers = appendSidecars(spec.Containers, oldSpec.Containers)
		spec.InitContainers = appendSidecars(spec.InitContainers, oldSpec.InitContainers)
		spec.Overhead, spec.PriorityClassName = oldSpec.Overhead, cmp.Or(spec.PriorityClassName, oldSpec.PriorityClassName)
	}
	for _, containers := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range containers {
			setDefaults(&containers[i].Resources, ranges)
		}
	}
}

func appendSidecars(containers, oldContainers []corev1.Container) []corev1.Container {
	return append(containers, slices.DeleteFunc(oldContainers, func(f corev1.Container) bool {
		return slices.ContainsFunc(containers, func(c corev1.Container) bool { return c.Name == f.Name })
	})...)
}

// setDefaults follows the API server's order: a container's own limit is its default request, then LimitRanges apply.
func setDefaults(r *corev1.ResourceRequirements, ranges []corev1.LimitRange) {
	requests, limits := corev1.ResourceList{}, corev1.ResourceList{}
	for _, limitRange := range ranges {
		for _, item := range limitRange.Spec.Limits {
			if item.Type == corev1.LimitTypeContainer {
				mergeMax(requests, item.DefaultRequest) // Kubernetes does not define which of two LimitRanges takes precedence.
				mergeMax(limits, item.Default)
			}
		}
	}
	maps.Copy(requests, r.Limits)
	maps.Copy(requests, r.Requests)
	maps.Copy(limits, r.Limits)
	r.Requests, r.Limits = requests, limits
}

func mergeMax(dst, src corev1.ResourceList) {
	for name, amount := range src {
		if amount.Cmp(dst[name]) > 0 {
			dst[name] = amount
		}
	}
}
