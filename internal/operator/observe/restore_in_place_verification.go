package observe

import (
	"cmp"
	"context"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeVerification stores the state of the Job that verifies the backup of an in-place restore in out.Verification,
// and updates from to select that backup. Only the Job's pod has the result, so the backup counts as unverified if the
// pod is deleted, for example by a drain.
func (o *Observer) observeVerification(
	ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, out *state.RestoreRequest, from *resource.RestoreFrom,
) error {
	verification := &out.Verification
	lastJob := resource.SecondVerificationJobName(r.Name)
	if r.Spec.DryRun {
		lastJob = resource.PreviewJobName(r.Name)
	}
	liveJob, job, err := o.ObserveJob(ctx, r, lastJob)
	isLastJob := liveJob != nil || r.Spec.DryRun
	if err == nil && !isLastJob {
		liveJob, job, err = o.ObserveJob(ctx, r, resource.VerificationJobName(r.Name))
		verification.Expired = liveJob != nil && liveJob.Status.CompletionTime != nil && o.Now().Sub(liveJob.Status.CompletionTime.Time) > verificationMaxAge
	}
	if err != nil {
		return err
	}
	if liveJob != nil {
		verification.Job = liveJob.Name
	}
	result := cmp.Or(job.Result, &backupformat.Result{})
	plain, manifest := ptr.Deref(result.Plain, backupformat.Content{}), result.Manifest
	verification.State, verification.PodProblem, verification.Failure, verification.SizeBytes = job.State, job.PodProblem, job.Failure.Text, plain.Size
	var verified *backupformat.Result
	if manifest != nil {
		verified = result
		verification.Version, verification.Revision = backupVersionAndRevision(from, verified)
		verification.Timeline, verification.MergeMillis = manifest.TimelineID(), verified.MergeMillis
	}
	switch {
	// The new backup is not verified automatically, because it may contain the changes that the restore should undo.
	case isDifferentBackup(from, manifest):
		verification.State, verification.Failure = state.JobFailed, "its EtcdBackup was deleted and applied again after the old one was verified. "+
			"Make sure that the new one has the data that you want"
	case verification.State != state.JobSucceeded || result.Plain != nil:
	case isLastJob:
		verification.State, verification.Failure = state.JobFailed, "the pod that verified it was deleted, and its result with it"
	default:
		verification.Expired = true
		excludeBackupsAfter(from, liveJob.CreationTimestamp.Time)
	}
	pinVerifiedBackup(from, c.Status.Record.Restore, out.UID, verified, plain.SHA256)
	return nil
}

// isDifferentBackup reports whether the restore now refers to a different backup than the verified one.
func isDifferentBackup(from *resource.RestoreFrom, verified *backupformat.Manifest) bool {
	return from != nil && from.Name != "" && verified != nil && verified.Name != from.Name
}

// excludeBackupsAfter sets from.At to t unless a moment is already named. Later backups may contain the changes that the
// restore should undo.
func excludeBackupsAfter(from *resource.RestoreFrom, t time.Time) {
	if from != nil && !from.HasMoment() {
		from.At = t.UTC()
	}
}

// verificationMaxAge is how long a verified backup is assumed to still exist, since retention or a user may delete it.
// A restore that has waited longer verifies the backup again, but only once, because clocks may differ.
const verificationMaxAge = 10 * time.Minute

// pinVerifiedBackup updates from to select exactly the backup that the record or the Job's result names as verified.
// Otherwise the restore could read a newer backup, a longer archive or an overwritten file.
func pinVerifiedBackup(from *resource.RestoreFrom, record *v1alpha1.RestoreRecord, uid string, verified *backupformat.Result, sha256 string) {
	switch {
	case from == nil || from.Name != "":
	case record != nil && record.UID == uid && (record.Backup != "" || record.SHA256 != ""):
		from.Name, from.SHA256 = record.Backup, record.SHA256
		from.Reached, from.Point = record.Reached, toMergePoint(record.Reached)
	case verified != nil:
		from.Name, from.SHA256 = verified.Manifest.Name, sha256
		from.Reached, from.Point = newRestorePoint(verified), verified.Point
	case from.File != "":
		from.SHA256 = sha256
	}
}
