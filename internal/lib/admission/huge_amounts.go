package admission

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// maxAmount is more than any cluster has of anything.
const maxAmount = 1e18

// capAmounts comes before any arithmetic. A tenant may write 1e3000000, which takes seconds to compare or to print.
func capAmounts(lists ...corev1.ResourceList) {
	for _, list := range lists {
		for name, amount := range list {
			if amount.IsZero() { // 0e3000000 is as slow
				list[name] = resource.Quantity{}
			} else if math.Abs(amount.AsApproximateFloat64()) > maxAmount {
				list[name] = *resource.NewQuantity(maxAmount, resource.DecimalSI)
			}
		}
	}
}

func capLimitRanges(ranges []corev1.LimitRange) {
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			capAmounts(item.Min, item.Max, item.Default, item.DefaultRequest)
		}
	}
}

// capped returns a copy of a pod.
func capped(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	capAmounts(pod.Spec.Overhead, pod.Status.AllocatedResources)
	all := []*corev1.ResourceRequirements{pod.Spec.Resources, pod.Status.Resources}
	for _, c := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		all = append(all, &c.Resources)
	}
	for _, s := range slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses) {
		capAmounts(s.AllocatedResources)
		all = append(all, s.Resources)
	}
	for _, r := range all {
		if r != nil {
			capAmounts(r.Requests, r.Limits)
		}
	}
	return pod
}
