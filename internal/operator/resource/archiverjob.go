package resource

import (
	"cmp"
	"math"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
)

const (
	containerArchive     = "archive"
	annotationArchiverID = v1alpha1.GroupName + "/archiver-id"
	// archiverTolerationSeconds is how long the archiver stays on a failed node. Kubernetes' default is five minutes, after
	// which kube-apiserver has compacted the missed writes.
	archiverTolerationSeconds int64 = 30
	// archiverGraceSeconds covers the time in which a stopping archiver stores the last writes.
	archiverGraceSeconds int64 = 20
)

// ArchiverJobName returns the name of the archiver's Job. It has at most 60 characters.
func ArchiverJobName(schedule string) string { return schedule + "-archive" }

// ArchiverID returns a hash of all inputs of an archiver's Job. The archiver repeats it in its reports.
func ArchiverID(job *batchv1.Job) string { return job.Annotations[annotationArchiverID] }

// ArchiverImage returns the image that an archiver's Job was built with.
func ArchiverImage(job *batchv1.Job) string { return job.Annotations[AnnotationImage] }

func archiverSelector(cluster string) map[string]string {
	return map[string]string{v1alpha1.LabelArchives: cluster}
}

// ArchiverJob builds the Job that archives a cluster, for a schedule with spec.archive. secretsVersion identifies the content of
// the mounted Secrets that needs a new pod.
func ArchiverJob(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, secretsVersion string, in JobInputs) *batchv1.Job {
	container := backuppod.NewContainer(in.Store, s.Spec.Template.Job, containerArchive, in.BackupImage, archiverArgs(s, c, in.Store)...)
	container.Env = namespaceFence(s.Namespace)
	pod := backuppod.NewSpec(in.Store)
	controlTLS := backuppod.SecretVolume(volumeControl, pki.OperatorTLS.SecretName(c.Name), pki.KeyArchiveCert, pki.KeyArchiveKey, "control-ca.crt")
	pod.Volumes = append(pod.Volumes, mountReadOnly(&container, mountControl, controlTLS)...)
	pod.Volumes = append(pod.Volumes, backuppod.MountKeys(in.Store, &container)...)
	pod.Containers, pod.TerminationGracePeriodSeconds = []corev1.Container{container}, new(archiverGraceSeconds)

	job := newStoreJob(s, v1alpha1.KindEtcdBackupSchedule, ArchiverJobName(s.Name), backupLabels(v1alpha1.LabelSchedule, s.Name), 0, pod)
	// With a pod failure policy, Kubernetes would not replace the terminating pod of a dead node.
	job.Spec.ActiveDeadlineSeconds, job.Spec.PodFailurePolicy, job.Spec.BackoffLimit = nil, nil, new(int32(math.MaxInt32))
	template := &connectToMembers(in.shapeJob(job, in.Store, s.Spec.Template.Job), c.Name).Spec.Template
	template.Labels = mergeMaps(template.Labels, archiverSelector(c.Name))
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		template.Spec.Tolerations = append(template.Spec.Tolerations, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(archiverTolerationSeconds),
		})
	}
	job.Annotations[annotationArchiverID] = Scope(job, secretsVersion)
	job.Annotations[AnnotationImage] = in.BackupImage
	template.Spec.Containers[0].Args = append(template.Spec.Containers[0].Args, "--id="+ArchiverID(job))
	return job
}

// archiverArgs takes the members from the spec, so that the archiver runs on while one of them is replaced.
func archiverArgs(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, store v1alpha1.EtcdBackupStoreSpec) []string {
	var hosts []string
	for ordinal := range int(c.Spec.Replicas) {
		hosts = append(hosts, names.PodHost(c.Namespace, c.Name, names.Pod(c.Name, ordinal)))
	}
	args := []string{
		"archive", "--namespace=" + c.Namespace, "--cluster=" + c.Name, "--schedule-uid=" + string(s.UID), "--members=" + strings.Join(hosts, ","),
		"--control-tls=" + mountControl, "--compression=" + strings.ToLower(string(cmp.Or(s.Spec.Template.Compression, v1alpha1.CompressionZstd))),
	}
	if interval := s.Spec.Archive.Interval; interval != nil {
		args = append(args, "--interval="+interval.String())
	}
	return append(append(args, timelineArgs(c)...), backuppod.AccessArgs(store)...)
}
