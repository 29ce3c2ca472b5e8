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
	// ContainerPrune and ContainerExempt are the names of the containers of the Jobs from PruneJob and ExemptJob.
	ContainerPrune, ContainerExempt = "prune", "exempt"

	// pruneDeadline is the time limit for deleting the expired backups of one store.
	pruneDeadline = time.Hour
	// exemptDeadline is the time limit for writing or removing one exemption.
	exemptDeadline = 30 * time.Minute

	// AnnotationPruneScope holds the value of Scope for which a Job that deletes expired backups was created.
	AnnotationPruneScope = v1alpha1.GroupName + "/prune-scope"
)

// PruneJobName returns the name of the Job that deletes a schedule's expired backups from one store. It has at most 63 characters.
func PruneJobName(schedule, storeURL string) string {
	return schedule + "-prune-" + hashJSON(storeURL)[:4]
}

// PruneJob builds the Job that deletes backups from the store of in. The caller must check that the schedule owns or has adopted each.
func PruneJob(s *v1alpha1.EtcdBackupSchedule, backups []*v1alpha1.EtcdBackup, settings v1alpha1.JobTemplate, in JobInputs) *batchv1.Job {
	request := backupformat.Request{Timeout: pruneDeadline, Prune: &backupformat.Prune{}}
	for _, b := range backups {
		request.Prune.Backups = append(request.Prune.Backups, BackupName(b))
	}
	return in.newJob(scheduleOwner(s), PruneJobName(s.Name, backups[0].Status.StoreURL), settings, request)
}

// PrunedBackups returns the backups that a Job from PruneJob deletes, in the order of its request.
func PrunedBackups(job *batchv1.Job) []backupformat.Name {
	return ptr.Deref(backuppod.RequestOf(job).Prune, backupformat.Prune{}).Backups
}

// ExemptJobName returns the name of the Job that writes or removes the exemption of a backup.
func ExemptJobName(backup string) string { return backup + "-keep" }

// ExemptJob builds the Job that makes the store exempt a backup from retention, or no longer.
func ExemptJob(b *v1alpha1.EtcdBackup, isExempt bool, in JobInputs) *batchv1.Job {
	return in.newJob(backupOwner(b), ExemptJobName(b.Name), b.Spec.Job, backupformat.Request{
		Timeout: exemptDeadline, Selection: backupformat.Selection{Name: BackupName(b)}, Exempt: &backupformat.Exempt{Revoke: !isExempt},
	})
}
