package resource

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
)

// probeDeadline is the time limit for the Job that tests the access to a store.
const probeDeadline = 5 * time.Minute

// StoreProbeJobName returns the name of the Job that tests the access to an EtcdBackupStore.
func StoreProbeJobName(store string) string { return store + "-probe" }

// StoreProbeJob builds the Job that lists a store and, unless it is read-only, writes to it. It writes in the directory of its
// namespace, because a policy may allow no other. own holds the settings of the store's user.
func StoreProbeJob(s *v1alpha1.EtcdBackupStore, own v1alpha1.JobTemplate, scope string, in JobInputs) *batchv1.Job {
	args := append([]string{"check", "--timeout=" + time.Minute.String()}, backuppod.AccessArgs(s.Spec)...)
	if !s.Spec.ReadOnly {
		args = append(args, "--write-in="+s.Namespace)
	}
	pod := backuppod.NewSpec(s.Spec)
	pod.Containers = []corev1.Container{backuppod.NewContainer(s.Spec, own, "probe", in.BackupImage, args...)}
	job := newStoreJob(s, v1alpha1.KindEtcdBackupStore, StoreProbeJobName(s.Name), backupLabels(v1alpha1.LabelStore, s.Name), probeDeadline, pod)
	job.Spec.BackoffLimit, job.Annotations[AnnotationStoreCheckScope] = new(int32(1)), scope
	return in.shapeJob(job, s.Spec, own)
}
