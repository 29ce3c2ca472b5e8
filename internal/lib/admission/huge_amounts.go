package admission

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// maxAmount is larger than any real amount of a resource.
const maxAmount = 1e18

// capAmounts limits each quantity to maxAmount, in place. Call it before any arithmetic: a tenant can specify
// 1e3000000, which takes seconds to compare or print.
func capAmounts(lists ...corev1.ResourceList) {
	for _, list := range lists {
		for name, amount := range list {
			if amount.IsZero() { // A zero written as 0e3000000 is equally slow.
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

// CopyWithCappedAmounts returns a copy of the pod with capAmounts applied to all of its resource lists.
func CopyWithCappedAmounts(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	capAmounts(pod.Spec.Overhead, pod.Status.AllocatedResources)
	requirements := []*corev1.ResourceRequirements{pod.Spec.Resources, pod.Status.Resources}
	for _, c := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		requirements = append(requirements, &c.Resources)
	}
	for _, s := range slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses) {
		capAmounts(s.AllocatedResources)
		requirements = append(requirements, s.Resources)
	}
	for _, r := range requirements {
		if r != nil {
			capAmounts(r.Requests, r.Limits)
		}
	}
	return pod
}
