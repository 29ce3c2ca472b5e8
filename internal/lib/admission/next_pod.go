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

// freeOrdinal is one that no member has: a dry run returns the pod only if its name is free.
const freeOrdinal = "99"

// nextPod builds a pod as the StatefulSet controller does, so that policies judge both alike.
func nextPod(set *appsv1.StatefulSet) *corev1.Pod {
	template := set.Spec.Template.DeepCopy()
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.GenerateName, pod.Name = set.Namespace, set.Name+"-", set.Name+"-"+freeOrdinal
	pod.Spec.Hostname, pod.Spec.Subdomain = pod.Name, set.Spec.ServiceName
	pod.Labels = labels.Merge(pod.Labels, labels.Set{
		appsv1.StatefulSetPodNameLabel: pod.Name, appsv1.PodIndexLabel: freeOrdinal, appsv1.StatefulSetRevisionLabel: pod.Name,
	})
	pod.OwnerReferences = []metav1.OwnerReference{{
		APIVersion: "apps/v1", Kind: "StatefulSet", Name: set.Name, UID: cmp.Or(set.UID, "dry-run"), Controller: new(true),
	}}
	for _, claim := range set.Spec.VolumeClaimTemplates {
		pod.Spec.Volumes = slices.DeleteFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == claim.Name })
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: claim.Name, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + set.Name + "-0"},
		}})
	}
	return pod
}

// estimate adds to a pod what admission would, where the dry run has returned none: the sidecars, the
// overhead and the default PriorityClass that an old pod got, and default resources.
func estimate(pod *corev1.Pod, ranges []corev1.LimitRange, old []*corev1.Pod) {
	spec := &pod.Spec
	if len(old) > 0 {
		former := old[0].Spec.DeepCopy()
		spec.Containers = withSidecars(spec.Containers, former.Containers)
		spec.InitContainers = withSidecars(spec.InitContainers, former.InitContainers)
		spec.Overhead, spec.PriorityClassName = former.Overhead, cmp.Or(spec.PriorityClassName, former.PriorityClassName)
	}
	for _, containers := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range containers {
			setDefaults(&containers[i].Resources, ranges)
		}
	}
}

func withSidecars(own, former []corev1.Container) []corev1.Container {
	return append(own, slices.DeleteFunc(former, func(f corev1.Container) bool {
		return slices.ContainsFunc(own, func(c corev1.Container) bool { return c.Name == f.Name })
	})...)
}

// setDefaults follows the API server's order: a container's own limit is its default request, then LimitRanges apply.
func setDefaults(r *corev1.ResourceRequirements, ranges []corev1.LimitRange) {
	requests, limits := corev1.ResourceList{}, corev1.ResourceList{}
	for _, limitRange := range ranges {
		for _, item := range limitRange.Spec.Limits {
			if item.Type == corev1.LimitTypeContainer {
				keepLarger(requests, item.DefaultRequest) // it is not defined which of two LimitRanges wins
				keepLarger(limits, item.Default)
			}
		}
	}
	maps.Copy(requests, r.Limits)
	maps.Copy(requests, r.Requests)
	maps.Copy(limits, r.Limits)
	r.Requests, r.Limits = requests, limits
}

func keepLarger(into, other corev1.ResourceList) {
	for name, amount := range other {
		if amount.Cmp(into[name]) > 0 {
			into[name] = amount
		}
	}
}
