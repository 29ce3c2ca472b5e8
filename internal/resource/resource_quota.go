package resource

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
)

// QuotaChange is the most that a ResourceQuota must have free, by its names, while the pods are created again
// one by one with the resources of the spec. It is zero or less where no pod grows: a quota that was lowered
// below what is used refuses even those. What the spec does not set is taken to stay: a LimitRange may set it.
func QuotaChange(spec v1alpha1.EtcdClusterSpec, pods []*corev1.Pod) corev1.ResourceList {
	most := corev1.ResourceList{}
	for _, pod := range pods {
		if pod == nil {
			continue
		}
		has := quotaUsage(memberContainer(pod.Spec).Resources)
		has[corev1.ResourcePods], has["count/pods"] = resource.MustParse("1"), resource.MustParse("1")
		want := maps.Clone(has)
		maps.Copy(want, quotaUsage(Resources(spec)))
		for name, amount := range want {
			more := amount.DeepCopy()
			more.Sub(has[name])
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

// quotaUsage is the CPU and memory that a ResourceQuota counts for a container. A limit is also the default request.
func quotaUsage(r corev1.ResourceRequirements) corev1.ResourceList {
	all := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		if limit, ok := r.Limits[name]; ok {
			all["limits."+name], all["requests."+name], all[name] = limit, limit, limit
		}
		if request, ok := r.Requests[name]; ok {
			all["requests."+name], all[name] = request, request
		}
	}
	return all
}
