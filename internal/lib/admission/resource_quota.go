package admission

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	podresources "k8s.io/component-helpers/resource"
)

// lacks says for which of the needed resources a quota has no room; empty if it has room for all.
func lacks(q corev1.ResourceQuota, needed Usage) string {
	capAmounts(q.Status.Hard, q.Status.Used)
	for _, name := range slices.Sorted(maps.Keys(needed)) { // the same answer each time: it goes into a status
		hard, limited := q.Status.Hard[name]
		used, total := q.Status.Used[name], needed[name].DeepCopy()
		if total.Add(used); limited && total.Cmp(hard) > 0 {
			return fmt.Sprintf("ResourceQuota %q allows %s=%s, but must allow %s (in use now: %s)", q.Name, name, &hard, &total, &used)
		}
	}
	return ""
}

// growth is the most that a quota must have free while the old pods are replaced by pods that use each.
// It is zero or less where no pod grows: a quota that was lowered below what is used may refuse even those.
func growth(q corev1.ResourceQuota, each corev1.ResourceList, old []*corev1.Pod) Usage {
	most := Usage{}
	for _, pod := range old {
		var freed corev1.ResourceList
		if inScope(q, pod) {
			freed = usage(pod)
		}
		for name := range q.Status.Hard {
			more := each[name].DeepCopy()
			if more.IsZero() {
				continue
			}
			more.Sub(freed[name])
			before, seen := most[name]
			if before.Sign() > 0 && more.Sign() > 0 {
				more.Add(before)
			}
			if !seen || more.Cmp(before) > 0 {
				most[name] = more
			}
		}
	}
	return most
}

// usage is what quotas count for a pod, under each name that they have for it.
func usage(pod *corev1.Pod) corev1.ResourceList {
	one := resource.MustParse("1")
	all := corev1.ResourceList{"count/pods": one}
	if pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		return all
	}
	all[corev1.ResourcePods] = one
	pod = capped(pod)
	options := podresources.PodResourcesOptions{UseStatusResources: true}
	for name, amount := range podresources.PodRequests(pod, options) {
		all["requests."+name] = amount
		if !strings.Contains(string(name), "/") { // an extended resource has no short name
			all[name] = amount
		}
	}
	limits := podresources.PodLimits(pod, options)
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		all["limits."+name] = limits[name]
	}
	return all
}
