package observe

import (
	"context"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// verification observes the Job that verifies the backup of a restore in place, and narrows from to that backup.
// What the Job has found is in its pod alone. Without the pod, which a drain deletes, nothing is verified.
func (o *Observer) verification(ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, out *state.RestoreRequest, from *resource.RestoreFrom) error {
	p := &out.Verification
	live, job, err := o.job(ctx, r, resource.SecondVerificationJobName(r.Name))
	second := live != nil
	if err == nil && !second {
		live, job, err = o.job(ctx, r, resource.VerificationJobName(r.Name))
		p.Old = live != nil && live.Status.CompletionTime != nil && o.Now().Sub(live.Status.CompletionTime.Time) > proofAge
	}
	if err != nil {
		return err
	}
	if live != nil {
		p.Job = live.Name
	}
	plain, manifest, failure := readThrough(job)
	p.State, p.PodProblem, p.Failure, p.Size = sending[job.State], job.Trouble, failure, plain.Size
	if manifest != nil {
		p.Version, p.Revision = versionAndRevision(from, manifest)
	}
	switch {
	case isOther(from, manifest): // it is not verified unasked: it may hold what the restore is to undo
		p.State, p.Failure = state.JobFailed, "its EtcdBackup was deleted and applied again after the old one was verified. Make sure that the new one has the data that you want"
	case p.State != state.JobSucceeded || job.Result != nil:
	case second:
		p.State, p.Failure = state.JobFailed, "the pod that verified it was deleted, and its result with it"
	default:
		p.Old = true
		noLaterThan(from, live.CreationTimestamp.Time)
	}
	pin(from, c.Status.Restore, out.UID, manifest, plain.SHA256)
	return nil
}

// isOther reports whether a restore names another backup by now than the one that was verified.
func isOther(from *resource.RestoreFrom, verified *backupformat.Manifest) bool {
	return from != nil && from.Name != "" && verified != nil && verified.Name != from.Name
}

// noLaterThan leaves out the backups that were begun since: they may hold what the restore is to undo.
func noLaterThan(from *resource.RestoreFrom, t time.Time) {
	if from != nil && from.At == "" {
		from.At = t.UTC().Format(time.RFC3339)
	}
}

// proofAge is how long a backup that was read through counts as there: retention, or somebody else, may
// delete it. A restore that waited reads it through once more; once, for clocks may differ.
const proofAge = 10 * time.Minute

// pin has the very backup restored that was read through, by the record or by the Job's own word: the
// newest one may be another by then, and a file may be overwritten.
func pin(from *resource.RestoreFrom, record *v1alpha1.RestoreRecord, uid string, verified *backupformat.Manifest, sha256 string) {
	switch {
	case from == nil || from.Name != "":
	case record != nil && record.UID == uid && (record.Backup != "" || record.SHA256 != ""):
		from.Name, from.SHA256 = record.Backup, record.SHA256
	case verified != nil:
		from.Name, from.SHA256 = verified.Name, sha256
	case from.File != "":
		from.SHA256 = sha256
	}
}
