package admission

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// CheckRestorePVCQuotas checks whether one new PVC per replica, and the objects that a restore creates with them, fit
// in addition to the old PVCs. It returns a message about the first exceeded quota, or "" if there is none.
// hasVerifyJob means that the Job that verified the backup and its pod still exist when the next Job is created.
func (f *Forecast) CheckRestorePVCQuotas(replicas int, size resource.Quantity, class *string, hasVerifyJob bool) string {
	needed := Usage{}
	needed.AddPVCs(replicas, size, class)
	needed.AddObjects(0, "count/statefulsets.apps") // The StatefulSet is recreated, which fails if the quota was lowered below its usage.
	if hasVerifyJob {
		needed.AddObjects(1, "count/jobs.batch", "count/pods")
	}
	return f.checkPVCQuotas(needed)
}

// CheckRestorePodQuotas checks whether one new pod per replica and the pod of a Job fit after all old pods are
// deleted. It returns a message about the first exceeded quota, or "" if there is none. job is nil if its pod runs already.
func (f *Forecast) CheckRestorePodQuotas(replicas int, job *corev1.PodSpec) string {
	var jobPod *corev1.Pod
	if job != nil {
		jobPod = &corev1.Pod{Spec: *job.DeepCopy()}
		simulateAdmission(jobPod, f.limitRanges, nil)
	}
	for _, q := range f.quotas {
		needed := Usage{}
		if isInScope(q, f.pod) {
			needed.addResources(replicas, f.podUsage)
		}
		if jobPod != nil && isInScope(q, jobPod) {
			needed.addResources(1, computePodUsage(jobPod))
		}
		for _, pod := range f.oldPods {
			if isInScope(q, pod) {
				needed.addResources(-1, computePodUsage(pod))
			}
		}
		if message := checkQuota(q, needed); message != "" {
			return message
		}
	}
	return ""
}

// CheckStatefulSet predicts whether the StatefulSet can be recreated after it is deleted.
func (c Checker) CheckStatefulSet(ctx context.Context, set *appsv1.StatefulSet) Verdict {
	return c.dryRun(ctx, set.DeepCopy()).Verdict
}
