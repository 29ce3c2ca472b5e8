package resource

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/utils/ptr"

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
	ExpectedBackups []backupformat.Name
	// Cluster is nil for an external etcd.
	Cluster *v1alpha1.EtcdCluster
	// Scope identifies the inputs of the check. If RecoveryScope is not empty, the Job also selects a backup as the bootstrap of Cluster would.
	Scope, RecoveryScope string
	// ExpireArchive lets the Job delete the segments that are no longer needed.
	ExpireArchive bool
	// KeepArchiveFor is the age up to which segments are needed. It is zero without an archive.
	KeepArchiveFor time.Duration
}

// StoreCheckJob builds the Job that deletes the leftovers of a schedule's failed backups from its store, and reports
// which expected backups are missing.
func StoreCheckJob(s *v1alpha1.EtcdBackupSchedule, r StoreCheckRequest, in JobInputs) *batchv1.Job {
	request := backupformat.Request{Timeout: storeCheckDeadline, Timeline: timelineOrZero(r.Cluster), Check: &backupformat.Check{
		Series: backupformat.Series(s.Namespace + "/" + s.Spec.SourceName() + "/" + r.NamePrefix), Expected: r.ExpectedBackups, CleanOlderThan: orphanMinAge,
	}}
	if r.ExpireArchive {
		request.Check.ExpireArchiveOf, request.Check.KeepArchiveFor = string(s.UID), r.KeepArchiveFor
	}
	if r.RecoveryScope != "" {
		request.Selection = backuppod.SelectForBootstrap(r.Cluster)
	}
	job := in.newJob(scheduleOwner(s), StoreCheckJobName(s.Name), s.Spec.Template.Job, request)
	job.Annotations[AnnotationStoreCheckScope], job.Annotations[AnnotationRecoveryScope] = r.Scope, r.RecoveryScope
	return job
}

// ExpectedBackups returns the names of the EtcdBackups that a store check Job expects, in the order of its request.
func ExpectedBackups(job *batchv1.Job) (names []string) {
	for _, name := range ptr.Deref(backuppod.RequestOf(job).Check, backupformat.Check{}).Expected {
		names = append(names, name.Owner())
	}
	return names
}
