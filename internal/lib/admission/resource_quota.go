package admission

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	podresources "k8s.io/component-helpers/resource"

	"github.com/quorate/quorate/internal/lib/advice"
)

// checkQuota returns a message about the first resource for which the needed amount would exceed the quota, or "" if
// all amounts fit.
func checkQuota(q corev1.ResourceQuota, needed Usage) string {
	capAmounts(q.Status.Hard, q.Status.Used)
	for _, name := range slices.Sorted(maps.Keys(needed)) { // The message is written to a status, so it must be deterministic.
		hard, limited := q.Status.Hard[name]
		used, total := q.Status.Used[name], needed[name].DeepCopy()
		if total.Add(used); limited && total.Cmp(hard) > 0 {
			return fmt.Sprintf("ResourceQuota %q allows %s=%s, but must allow %s (in use now: %s)", q.Name, name, &hard, &total, &used)
		}
	}
	return ""
}

// AdviseOnQuotaError returns how to make room for count objects like the one that an error of the API server is about. It is
// empty if the text is about no exceeded quota.
func AdviseOnQuotaError(text string, count int) advice.Advice {
	q, requested := parseQuotaError(text)
	needed := Usage{}
	needed.addResources(count, requested)
	return adviseExtension(q, needed)
}

// adviseExtension raises the limits of a quota that the needed amounts exceed, at most four. It is empty if all amounts fit.
func adviseExtension(q corev1.ResourceQuota, needed Usage) advice.Advice {
	values, slots := []any{"quota", q.Name}, []string{"A", "B", "C", "D"}
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		hard, limited := q.Status.Hard[name]
		total := needed[name].DeepCopy()
		if total.Add(q.Status.Used[name]); limited && total.Cmp(hard) > 0 && len(slots) > 0 && advice.IsPlainWord(string(name)) {
			values, slots = append(values, "resource"+slots[0], name, "amount"+slots[0], &total), slots[1:]
		}
	}
	for _, unused := range slots {
		values = append(values, "resource"+unused, "")
	}
	return advice.ExtendResourceQuota.With(values...).If(len(slots) < 4 && advice.IsPlainWord(q.Name))
}

// peakUsageIncrease returns the largest amounts that must be free in the quota while each old pod is replaced by a pod
// that uses podUsage. An amount is zero or negative if no pod grows. Such amounts still matter, because a quota that
// was lowered below its current usage can reject even these pods.
func peakUsageIncrease(q corev1.ResourceQuota, podUsage corev1.ResourceList, oldPods []*corev1.Pod) Usage {
	peak := Usage{}
	for _, pod := range oldPods {
		var freed corev1.ResourceList
		if isInScope(q, pod) {
			freed = computePodUsage(pod)
		}
		for name := range q.Status.Hard {
			increase := podUsage[name].DeepCopy()
			if increase.IsZero() {
				continue
			}
			increase.Sub(freed[name])
			previousPeak, seen := peak[name]
			if previousPeak.Sign() > 0 && increase.Sign() > 0 {
				increase.Add(previousPeak)
			}
			if !seen || increase.Cmp(previousPeak) > 0 {
				peak[name] = increase
			}
		}
	}
	return peak
}

// computePodUsage returns the quota usage of a pod, under every resource name that a quota can use for it.
func computePodUsage(pod *corev1.Pod) corev1.ResourceList {
	one := resource.MustParse("1")
	amounts := corev1.ResourceList{"count/pods": one}
	if pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		return amounts
	}
	amounts[corev1.ResourcePods] = one
	pod = CopyWithCappedAmounts(pod)
	options := podresources.PodResourcesOptions{UseStatusResources: true}
	for name, amount := range podresources.PodRequests(pod, options) {
		amounts["requests."+name] = amount
		if !strings.Contains(string(name), "/") { // Quotas count an extended resource only with the "requests." prefix.
			amounts[name] = amount
		}
	}
	limits := podresources.PodLimits(pod, options)
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		amounts["limits."+name] = limits[name]
	}
	return amounts
}
