package observe

import (
	"cmp"
	"context"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeVerification stores the state of the Job that verifies the backup of an in-place restore in out.Verification,
// and updates from to select that backup. Only the Job's pod has the result, so the backup counts as unverified if the
// pod is deleted, for example by a drain.
func (o *Observer) observeVerification(
	ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, out *state.RestoreRequest, from *resource.RestoreFrom,
) error {
	job, err := o.observeVerificationJob(ctx, r)
	if err != nil {
		return err
	}
	job = job.forStore(c, r, from)

	verification, result := &out.Verification, &cmp.Or(job.Result, &backupformat.Result{}).Fetch
	verification.Job, verification.FileKept = job.Name, job.keeper != nil
	verification.Expired = job.hasExpired(result.Kept, o.Now())
	plain, manifest := ptr.Deref(result.Plain, backupformat.Content{}), result.Manifest
	verification.State, verification.PodProblem, verification.Failure, verification.SizeBytes = job.State, job.PodProblem, job.Failure.Text, plain.Size
	verification.Advice = o.adviseOnVerification(ctx, r, job.Job, out.FromPlugin)
	var verified *backupformat.FetchResult
	if manifest != nil {
		verified = result
		verification.Version, verification.Revision = backupVersionAndRevision(from, verified)
		verification.Timeline = manifest.TimelineID()
	}
	switch {
	// The new backup is not verified automatically, because it may contain the changes that the restore should undo.
	case isDifferentBackup(from, manifest):
		verification.State, verification.Failure = state.JobFailed, "its EtcdBackup was deleted and applied again after the old one was verified, "+
			"so it may have other data than you want"
	case verification.State == state.JobSucceeded && job.isLast && job.hasOtherStore:
		verification.State, verification.Failure = state.JobFailed, "its store or the keys have changed since it was verified"
	case verification.State != state.JobSucceeded || result.Plain != nil:
	case job.isLast:
		verification.State, verification.Failure = state.JobFailed, "the pod that verified it was deleted, and its result with it"
	default:
		verification.Expired = true
		excludeBackupsAfter(from, job.live.CreationTimestamp.Time)
	}
	pinVerifiedBackup(from, c.Status.Record.Restore, out.UID, verified, plain.SHA256)
	if record := c.Status.Record.Restore; result.Kept && from != nil && record != nil && record.UID == out.UID && record.SHA256 == plain.SHA256 {
		job.standInForSendJob(&out.BackupSource, from)
	}
	return nil
}

// adviseOnVerification adds another backup to the advice of a Job whose backup is lost. The plugin deletes its EtcdRestore, and has its own advice.
func (o *Observer) adviseOnVerification(ctx context.Context, r *v1alpha1.EtcdRestore, job backupplan.Job, isFromPlugin bool) []advice.Advice {
	if job.LostBackup == "" || isFromPlugin {
		return job.Advice
	}
	return append(slices.Clip(job.Advice), o.adviseEarlierBackup(ctx, r))
}

// adviseEarlierBackup offers the last usable backup before the one that a restore names, of the same timeline. A later one could have
// the changes that the restore should undo.
func (o *Observer) adviseEarlierBackup(ctx context.Context, r *v1alpha1.EtcdRestore) advice.Advice {
	backups := &v1alpha1.EtcdBackupList{}
	_ = o.CacheReader().List(ctx, backups, client.InNamespace(r.Namespace), client.UnsafeDisableDeepCopy) // The result is only a hint.
	i := slices.IndexFunc(backups.Items, func(b v1alpha1.EtcdBackup) bool { return b.Name == r.Spec.Backup.BackupName })
	if i < 0 {
		return advice.Advice{}
	}

	lost, best := backups.Items[i].Status, &v1alpha1.EtcdBackup{}
	for i := range backups.Items {
		b := &backups.Items[i]
		isUsable := RecordedOutcome(b) == backupplan.OutcomeComplete && !meta.IsStatusConditionFalse(b.Status.Conditions, v1alpha1.ConditionAvailable)
		isEarlier := b.Status.ClusterID == lost.ClusterID && b.Status.Revision <= lost.Revision && b.Name != r.Spec.Backup.BackupName
		if isUsable && isEarlier && cmp.Or(cmp.Compare(b.Status.Revision, best.Status.Revision), cmp.Compare(b.Name, best.Name)) > 0 {
			best = b
		}
	}
	return advice.RestoreEarlierBackup.With("restore", r.Name, "backup", best.Name).Proven().If(best.Name != "")
}

// verificationJob is the latest Job that reads the backup of an EtcdRestore. It has succeeded once its first container has.
type verificationJob struct {
	backupplan.Job
	// live is nil if there is no such Job.
	live *batchv1.Job
	// isLast is true if no other Job can follow it.
	isLast bool
	// hasOtherStore is true if the store or its keys have changed since the Job was created.
	hasOtherStore bool
	// keeper is the running pod that has the result of a merge, or nil.
	keeper *corev1.Pod
}

func (o *Observer) observeVerificationJob(ctx context.Context, r *v1alpha1.EtcdRestore) (job verificationJob, err error) {
	name := resource.SecondVerificationJobName(r.Name)
	if r.Spec.DryRun {
		name = resource.PreviewJobName(r.Name)
		if selected := backupformat.DecodeSelectedState(r.Annotations[backupformat.AnnotationSelectedState]); selected != nil {
			return verificationJob{Job: backupplan.Job{State: state.JobSucceeded, Result: selected}, isLast: true}, nil
		}
	}

	job.live, job.Job, err = o.ObserveJob(ctx, r, name)
	if job.isLast = job.live != nil || r.Spec.DryRun; err == nil && !job.isLast {
		job.live, job.Job, err = o.ObserveJob(ctx, r, resource.VerificationJobName(r.Name))
	}
	if err != nil || job.live == nil || job.State != state.JobRunning || job.PodProblem != "" || job.Terminating {
		return job, err
	}
	pods, err := o.ListJobPods(ctx, job.live)
	job.observeKeptFile(pods)
	return job, err
}

// forStore compares the Job with the store that the restore would read now. from may be nil. The Job of a dry run for another store
// counts as absent, and is replaced. Once the members are stopped, only the send Job can tell what the store lacks.
func (j verificationJob) forStore(c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, from *resource.RestoreFrom) verificationJob {
	record := c.Status.Record.Restore
	if hasBegun := record != nil && record.UID == string(r.UID); hasBegun || j.live == nil || from == nil {
		return j
	}

	j.hasOtherStore = resource.InputsDiffer(resource.InputsOf(j.live), from.Inputs)
	if j.hasOtherStore && r.Spec.DryRun {
		return verificationJob{}
	}
	return j
}

// hasExpired reports whether a second Job must verify the backup again. wasKept is true if this one has kept the file for sending.
func (j verificationJob) hasExpired(wasKept bool, now time.Time) bool {
	if j.live == nil || j.isLast {
		return false
	}

	completed := j.live.Status.CompletionTime
	isOld := completed != nil && now.Sub(completed.Time) > resource.VerificationMaxAge
	return isOld || j.hasOtherStore || wasKept && j.keeper == nil
}

// observeKeptFile counts the Job as succeeded if one of its pods has kept a verified file.
func (j *verificationJob) observeKeptFile(pods []JobPod) {
	for _, pod := range pods {
		isKeeping := pod.OwnPhase == corev1.PodRunning && pod.DeletionTimestamp == nil
		hasJustEnded := pod.OwnPhase == corev1.PodSucceeded && len(pods) == 1 // The cache has changed since ObserveJob read it.
		if result := pod.decodeSuccess(); result != nil && result.Fetch.Kept && (isKeeping || hasJustEnded) {
			j.State, j.Result, j.Failure, j.Advice = state.JobSucceeded, result, backupplan.Failure{}, nil
			if isKeeping {
				j.keeper = pod.Pod
			}
		}
	}
}

// standInForSendJob reports a Job that has kept the recorded snapshot as the send Job, unless there is one. If its pod has ended
// without sending, the planner finds that the volumes lack the snapshot.
func (j verificationJob) standInForSendJob(src *state.BackupSource, from *resource.RestoreFrom) {
	switch {
	case src.State != state.JobAbsent:
	case j.keeper == nil:
		src.Job, src.State, src.SHA256 = j.Name, state.JobSucceeded, from.SHA256
		observeSentBackup(&j.Result.Fetch, from, src)
	case j.keeper.Annotations[backupformat.AnnotationSendOrder] != "":
		src.Job, src.State = j.Name, state.JobRunning
	default:
		from.KeptBy = j.keeper.Name
	}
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

// pinVerifiedBackup updates from to select exactly the backup that the record or the Job's result names as verified.
// Otherwise the restore could read a newer backup, a longer archive or an overwritten file.
func pinVerifiedBackup(from *resource.RestoreFrom, record *v1alpha1.RestoreRecord, uid string, verified *backupformat.FetchResult, sha256 string) {
	switch {
	case from == nil || from.Name != "":
	case record != nil && record.UID == uid && (record.Backup != "" || record.SHA256 != ""):
		from.Name, from.SHA256 = backupformat.Name(record.Backup), record.SHA256
		from.Reached, from.Point = record.Reached, toMergePoint(record.Reached)
	case verified != nil:
		from.Name, from.SHA256 = verified.Manifest.Name, sha256
		from.Reached, from.Point = newRestorePoint(verified), verified.Point
	case from.File != "":
		from.SHA256 = sha256
	}
}
