package resource

import (
	"math"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/names"
)

const (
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
	r := archiveRequest(s, c)
	r.Archive.ID = Scope(r, in, s.Spec.Template.Job, secretsVersion)
	r.Predecessor = backuppod.PredecessorOf(c) // It matters only for the first segment, so its change needs no new pod.
	job := in.newJob(scheduleOwner(s), ArchiverJobName(s.Name), s.Spec.Template.Job, r, namespaceGuardEnv(s.Namespace)...)
	// With a pod failure policy, Kubernetes would not replace the terminating pod of a dead node.
	job.Spec.PodFailurePolicy, job.Spec.BackoffLimit = nil, new(int32(math.MaxInt32))
	template := &connectToMembers(job, c.Name).Spec.Template
	template.Spec.TerminationGracePeriodSeconds = new(archiverGraceSeconds)
	template.Labels = mergeMaps(template.Labels, archiverSelector(c.Name))
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		template.Spec.Tolerations = append(template.Spec.Tolerations, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(archiverTolerationSeconds),
		})
	}
	job.Annotations[annotationArchiverID], job.Annotations[AnnotationImage] = r.Archive.ID, in.BackupImage
	return job
}

// archiveRequest takes the members from the spec, so that the archiver runs on while one of them is replaced.
func archiveRequest(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) backupformat.Request {
	a := &backupformat.Archive{ScheduleUID: string(s.UID), Compression: toCompression(s.Spec.Template.Compression)}
	for ordinal := range int(c.Spec.Replicas) {
		a.Members = append(a.Members, names.PodHost(c.Namespace, c.Name, names.Pod(c.Name, ordinal)))
	}
	if settings := s.Spec.ArchiveWith(v1alpha1.DefaultArchiveActive); settings != nil && settings.Interval != nil {
		a.Interval = settings.Interval.Duration
	}
	return backupformat.Request{Cluster: backupformat.Cluster{Namespace: c.Namespace, Name: c.Name}, Timeline: timelineOrZero(c), Archive: a}
}
