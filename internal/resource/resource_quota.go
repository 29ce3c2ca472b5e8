package resource

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
)

// QuotaChange compares the resources of the spec with those of the members' pods, by the names of a ResourceQuota:
// how much more all pods would need together, and what the spec no longer sets.
func QuotaChange(spec v1alpha1.EtcdClusterSpec, pods []*corev1.Pod) (more corev1.ResourceList, dropped []corev1.ResourceName) {
	more, want := corev1.ResourceList{}, quotaUsage(Resources(spec))
	for _, pod := range pods {
		if pod == nil {
			continue
		}
		was, ok := bears(pod)
		if !ok || equality.Semantic.DeepEqual(was.Resources, Resources(spec)) {
			continue
		}
		has := quotaUsage(memberContainer(pod.Spec).Resources)
		for name, amount := range want {
			sum := more[name].DeepCopy()
			sum.Add(amount)
			sum.Sub(has[name])
			more[name] = sum
		}
		for name := range quotaUsage(was.Resources) {
			if _, stays := want[name]; !stays {
				dropped = append(dropped, name)
			}
		}
	}
	maps.DeleteFunc(more, func(_ corev1.ResourceName, sum resource.Quantity) bool { return sum.Sign() <= 0 })
	slices.Sort(dropped)
	return more, slices.Compact(dropped)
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
