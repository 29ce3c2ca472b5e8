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

// jobOwner is the object that controls a Job. labels are those of the Job and its pods.
type jobOwner struct {
	Object
	kind   string
	labels map[string]string
}

// newJob builds a Job that carries out a request on in.Store. own holds the pod settings of the owner, and env has further variables.
func (in JobInputs) newJob(owner jobOwner, name string, own v1alpha1.JobTemplate, r backupformat.Request, env ...corev1.EnvVar) *batchv1.Job {
	job := backuppod.NewJob(in.Store, in.settings(own), r, env...)
	job.TypeMeta, job.Namespace, job.Name = typeMeta("batch/v1", "Job"), owner.GetNamespace(), name
	job.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(owner, v1alpha1.GroupVersion.WithKind(owner.kind))}
	job.Labels, job.Spec.Template.Labels = mergeMaps(job.Labels, owner.labels), mergeMaps(job.Spec.Template.Labels, owner.labels)
	job.Spec.BackoffLimit, job.Spec.TTLSecondsAfterFinished = new(int32(jobBackoffLimit)), new(int32(finishedJobTTL.Seconds()))
	job.Spec.PodFailurePolicy = failOnRefusal(job.Spec.Template.Spec.Containers)
	return tolerateSidecars(job)
}

func (in JobInputs) settings(own v1alpha1.JobTemplate) backuppod.Settings {
	return backuppod.Settings{Image: in.BackupImage, Proxy: in.ProxyEnv, Defaults: in.Defaults, Job: own, DatabaseBytes: in.DatabaseBytes}
}

// failOnRefusal returns a policy that starts no further pod after a permanent failure. It names the containers, because
// a sidecar may use the same exit code.
func failOnRefusal(containers []corev1.Container) *batchv1.PodFailurePolicy {
	policy := &batchv1.PodFailurePolicy{}
	for _, c := range containers {
		policy.Rules = append(policy.Rules, batchv1.PodFailurePolicyRule{
			Action: batchv1.PodFailurePolicyActionFailJob,
			OnExitCodes: &batchv1.PodFailurePolicyOnExitCodesRequirement{
				ContainerName: &c.Name, Operator: batchv1.PodFailurePolicyOnExitCodesOpIn, Values: []int32{backupformat.ExitRefused},
			},
		})
	}
	return policy
}

// StorePVCName returns the name of the PVC of a volume:// store, or "" for any other store.
func StorePVCName(store v1alpha1.EtcdBackupStoreSpec) string { return backuppod.PVCName(store) }

// clockSkewTolerance allows for clock skew between the operator and a node.
const clockSkewTolerance = 10 * time.Minute

// GuardJob limits a Job that changes a store to its namespace and its deadline, counted from now, and returns the Job.
// See backupformat.CheckJobGuard.
func GuardJob(job *batchv1.Job, now time.Time) *batchv1.Job {
	expires := now.Add(time.Duration(*job.Spec.ActiveDeadlineSeconds)*time.Second + clockSkewTolerance)
	c := &job.Spec.Template.Spec.Containers[0]
	c.Env = append(c.Env, namespaceGuardEnv(job.Namespace)...)
	c.Env = append(c.Env, corev1.EnvVar{Name: backupformat.EnvJobExpires, Value: expires.UTC().Format(time.RFC3339)})
	return job
}

func namespaceGuardEnv(namespace string) []corev1.EnvVar {
	return []corev1.EnvVar{fieldEnv(backupformat.EnvPodNamespace, "metadata.namespace"), {Name: backupformat.EnvJobNamespace, Value: namespace}}
}
