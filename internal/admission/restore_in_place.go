package admission

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// RestoreLacks says which quota has no room for that many new pods and the pod of a Job, once all old pods
// are gone; empty if all have.
func (f *Forecast) RestoreLacks(replicas int, job corev1.PodSpec) string {
	beside := &corev1.Pod{Spec: *job.DeepCopy()}
	estimate(beside, f.ranges, nil)
	for _, q := range f.quotas {
		needed := corev1.ResourceList{}
		if inScope(q, f.pod) {
			add(needed, f.each, replicas)
		}
		if inScope(q, beside) {
			add(needed, usage(beside), 1)
		}
		for _, pod := range f.old {
			if inScope(q, pod) {
				add(needed, usage(pod), -1)
			}
		}
		if why := Lacks(q, needed); why != "" {
			return why
		}
	}
	return ""
}

// add subtracts only from what is needed: a quota refuses no pod for a resource that the pod does not use.
func add(needed, each corev1.ResourceList, times int) {
	for name, amount := range each {
		if before, used := needed[name]; used || times > 0 && !amount.IsZero() {
			sum := amount.DeepCopy()
			sum.Mul(int64(times))
			sum.Add(before)
			needed[name] = sum
		}
	}
}

// ClaimRefused says which LimitRange lets nobody create or update a PVC of that size; empty if none does.
func (f *Forecast) ClaimRefused(requested resource.Quantity) string {
	claim := corev1.ResourceList{corev1.ResourceStorage: requested}
	capAmounts(claim)
	size := claim.Storage()
	for _, r := range f.ranges {
		for _, item := range r.Spec.Limits {
			least, most := item.Min.Storage(), item.Max.Storage()
			switch {
			case item.Type != corev1.LimitTypePersistentVolumeClaim:
			case size.Cmp(*least) < 0:
				return fmt.Sprintf("LimitRange %q refuses a PVC of %s: its minimum is %s", r.Name, size, least)
			case !most.IsZero() && size.Cmp(*most) > 0:
				return fmt.Sprintf("LimitRange %q refuses a PVC of %s: its maximum is %s", r.Name, size, most)
			}
		}
	}
	return ""
}

// CheckStatefulSet says whether a StatefulSet can be created again, once it is deleted.
func (c Checker) CheckStatefulSet(ctx context.Context, set *appsv1.StatefulSet) Verdict {
	return c.dryRun(ctx, set.DeepCopy()).Verdict
}
