package resource

import (
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
)

const (
	// ContainerStoreCheck is the name of the container of a Job that checks the store.
	ContainerStoreCheck = "check"
	// storeCheckDeadline is the time limit for a store check.
	storeCheckDeadline = time.Hour
	// orphanMinAge is the age at which data without a manifest is deleted. It is one day longer than any backup may
	// take, because other Kubernetes clusters may be writing backups to the same store.
	orphanMinAge = 11 * 24 * time.Hour

	argExpect = "--expect="

	// AnnotationStoreCheckScope and AnnotationRecoveryScope hold the values of Scope for which a Job was created.
	AnnotationStoreCheckScope = v1alpha1.GroupName + "/check-scope"
	AnnotationRecoveryScope   = v1alpha1.GroupName + "/recovery-scope"
)

// StoreCheckJobName returns the name of the Job that checks a schedule's store. It has at most 58 characters, because
// a schedule's name has at most 52.
func StoreCheckJobName(schedule string) string { return schedule + "-check" }

// Scope returns a hash of the inputs of a check or a backup, with 32 characters. They must be encodable as JSON.
func Scope(inputs ...any) string { return hashJSON(inputs) }

// StoreCheckRequest selects the backups that a store check covers.
type StoreCheckRequest struct {
	// NamePrefix is the common prefix of the names of the schedule's backups.
	NamePrefix string
	// ExpectedBackups lists the backups that should be in the store, as named by BackupName.
	ExpectedBackups []string
	// Cluster is nil for an external etcd.
	Cluster *v1alpha1.EtcdCluster
	// Scope identifies the inputs of the check. If RecoveryScope is not empty, the Job also selects a backup as the bootstrap of Cluster would.
	Scope, RecoveryScope string
	// ExpireArchive lets the Job delete the segments that are no longer needed.
	ExpireArchive bool
}

// StoreCheckJob builds the Job that deletes the leftovers of a schedule's failed backups from its store, and reports
// which expected backups are missing.
func StoreCheckJob(s *v1alpha1.EtcdBackupSchedule, r StoreCheckRequest, in JobInputs) *batchv1.Job {
	t := s.Spec.Template
	args := []string{
		"list", "--series=" + s.Namespace + "/" + s.Spec.SourceName() + "/" + r.NamePrefix,
		"--clean-older-than=" + orphanMinAge.String(), "--orphans-older-than=" + orphanMinAge.String(),
		"--timeout=" + storeCheckDeadline.String(),
	}
	if len(r.ExpectedBackups) > 0 {
		args = append(args, argExpect+strings.Join(r.ExpectedBackups, ","))
	}
	if r.Cluster != nil {
		args = append(args, timelineArgs(r.Cluster)...)
	}
	if r.ExpireArchive {
		args = append(args, "--expire-archive="+string(s.UID))
		if a := s.Spec.Archive; a != nil && a.KeepFor != nil {
			args = append(args, "--keep-archive-for="+a.KeepFor.String())
		}
	}
	if r.RecoveryScope != "" {
		args = append(args, backuppod.SelectForBootstrap(r.Cluster).Args()...)
	}
	args = append(args, backuppod.AccessArgs(in.Store)...)
	pod := backuppod.NewSpec(in.Store)
	pod.Containers = []corev1.Container{backuppod.NewContainer(in.Store, t.Job, ContainerStoreCheck, in.BackupImage, args...)}
	pod.Volumes = append(pod.Volumes, backuppod.MountKeys(in.Store, &pod.Containers[0])...)
	job := newStoreJob(s, v1alpha1.KindEtcdBackupSchedule, StoreCheckJobName(s.Name), backupLabels(v1alpha1.LabelSchedule, s.Name), storeCheckDeadline, pod)
	job.Annotations[AnnotationStoreCheckScope], job.Annotations[AnnotationRecoveryScope] = r.Scope, r.RecoveryScope
	return in.shapeJob(job, in.Store, t.Job)
}

// ParseExpectedBackups returns the names of the EtcdBackups that a store check Job expects, in the order of its
// --expect flag.
func ParseExpectedBackups(job *batchv1.Job) []string {
	for _, c := range job.Spec.Template.Spec.Containers {
		for _, arg := range c.Args {
			list, ok := strings.CutPrefix(arg, argExpect)
			if !ok || c.Name != ContainerStoreCheck {
				continue
			}
			names := strings.Split(list, ",")
			for i, name := range names {
				names[i] = backupformat.OwnerName(name)
			}
			return names
		}
	}
	return nil
}
