package admission

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// VolumesLack says which quota has no room for that many new PVCs beside the old ones, and for the objects that
// come with them; empty if all have. verified: the Job that verified the backup stays, with its pod, and another one follows.
func (f *Forecast) VolumesLack(replicas int, size resource.Quantity, class *string, verified bool) string {
	needed := Usage{}
	needed.AddClaims(replicas, size, class)
	needed.AddObjects(0, "count/statefulsets.apps") // it is created again, which a lowered quota refuses
	if verified {
		needed.AddObjects(1, "count/jobs.batch", "count/pods")
	}
	return f.claimsLack(needed)
}

// PodsLack says which quota has no room for that many new pods and the pod of a Job, once all old pods
// are gone; empty if all have.
func (f *Forecast) PodsLack(replicas int, job corev1.PodSpec) string {
	beside := &corev1.Pod{Spec: *job.DeepCopy()}
	estimate(beside, f.ranges, nil)
	for _, q := range f.quotas {
		needed := Usage{}
		if inScope(q, f.pod) {
			needed.addEach(replicas, f.each)
		}
		if inScope(q, beside) {
			needed.addEach(1, usage(beside))
		}
		for _, pod := range f.old {
			if inScope(q, pod) {
				needed.addEach(-1, usage(pod))
			}
		}
		if why := lacks(q, needed); why != "" {
			return why
		}
	}
	return ""
}

// CheckStatefulSet says whether a StatefulSet can be created again, once it is deleted.
func (c Checker) CheckStatefulSet(ctx context.Context, set *appsv1.StatefulSet) Verdict {
	return c.dryRun(ctx, set.DeepCopy()).Verdict
}
