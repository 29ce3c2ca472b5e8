package resource

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
)

// newStoreJob builds a Job that accesses a store. The Job is controlled by owner, whose kind is given.
func newStoreJob(owner Object, kind, name string, labels map[string]string, deadline time.Duration, pod corev1.PodSpec) *batchv1.Job {
	return tolerateSidecars(&batchv1.Job{
		TypeMeta: typeMeta("batch/v1", "Job"),
		ObjectMeta: metav1.ObjectMeta{
			Namespace: owner.GetNamespace(), Name: name, Labels: labels,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(owner, v1alpha1.GroupVersion.WithKind(kind))},
		},
		Spec: batchv1.JobSpec{
			BackoffLimit:            new(int32(jobBackoffLimit)),
			PodFailurePolicy:        failOnRefusal(pod.Containers[0].Name),
			ActiveDeadlineSeconds:   new(int64(deadline.Seconds())),
			TTLSecondsAfterFinished: new(int32(finishedJobTTL.Seconds())),
			Template:                corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: pod},
		},
	})
}

// failOnRefusal returns a policy that starts no further pod after a permanent failure. It names the container, because
// a sidecar may use the same exit code.
func failOnRefusal(container string) *batchv1.PodFailurePolicy {
	return &batchv1.PodFailurePolicy{Rules: []batchv1.PodFailurePolicyRule{{
		Action: batchv1.PodFailurePolicyActionFailJob,
		OnExitCodes: &batchv1.PodFailurePolicyOnExitCodesRequirement{
			ContainerName: &container, Operator: batchv1.PodFailurePolicyOnExitCodesOpIn, Values: []int32{backupformat.ExitRefused},
		},
	}}}
}

// mountReadOnly mounts a volume in a container, and returns the volume for the caller to add to the pod.
func mountReadOnly(c *corev1.Container, path string, volume corev1.Volume) []corev1.Volume {
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume.Name, MountPath: path, ReadOnly: true})
	return []corev1.Volume{volume}
}

// StorePVCName returns the name of the PVC of a volume:// store, or "" for any other store.
func StorePVCName(store v1alpha1.EtcdBackupStoreSpec) string { return backuppod.PVCName(store) }

// fenceTolerance allows for clock skew between the operator and a node.
const fenceTolerance = 10 * time.Minute

// FenceJob limits a Job that changes a store to its namespace and its deadline, counted from now, and returns the Job.
// See backupformat.CheckFence.
func FenceJob(job *batchv1.Job, now time.Time) *batchv1.Job {
	expires := now.Add(time.Duration(*job.Spec.ActiveDeadlineSeconds)*time.Second + fenceTolerance)
	c := &job.Spec.Template.Spec.Containers[0]
	c.Env = append(c.Env, namespaceFence(job.Namespace)...)
	c.Env = append(c.Env, corev1.EnvVar{Name: backupformat.EnvJobExpires, Value: expires.UTC().Format(time.RFC3339)})
	return job
}

func namespaceFence(namespace string) []corev1.EnvVar {
	return []corev1.EnvVar{fieldEnv(backupformat.EnvPodNamespace, "metadata.namespace"), {Name: backupformat.EnvJobNamespace, Value: namespace}}
}
