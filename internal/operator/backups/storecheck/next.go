package storecheck

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// storeCheckInterval is the time between two store checks.
const storeCheckInterval = 7 * 24 * time.Hour

// archiveCheckInterval replaces storeCheckInterval for a schedule with an archive, because the check deletes expired segments.
const archiveCheckInterval = 24 * time.Hour

// storeCheckRetryInterval is the time after which a failed store check is repeated.
const storeCheckRetryInterval = 10 * time.Minute

// maxRecoveryCheckDelay is shorter than the shortest period of a schedule, so that consecutive backups cannot prevent a check.
const maxRecoveryCheckDelay = 30 * time.Second

// Action is the change that the controller makes for a check.
type Action string

// A Decision has at most one of these actions.
const (
	None Action = ""
	// Start creates the Job.
	Start Action = "CheckStore"
	// Mark records on an EtcdBackup that its data is missing or damaged, or is present again.
	Mark Action = "Mark"
	// Record writes the result of the Job to the status.
	Record Action = "Record"
)

// Decision is the next action for a check. Reason and Message explain it.
type Decision struct {
	Action Action
	// Backup names the EtcdBackup to mark.
	Backup  string
	Reason  reason.Reason
	Message message.Message
	// Warning is not empty if a check is due, and Kubernetes refuses its Job.
	Warning message.Message
}

// Next returns the next step of the check. It is a pure function.
func Next(o Observation, now time.Time) Decision {
	switch job := o.Job; {
	case !o.mayCheck() || o.MustYield:
		return Decision{}
	case job == nil || job.Outdated:
		return o.startIfDue(now)
	case !job.Finished:
		return Decision{}
	}

	if d := o.markAvailability(); d.Action != None {
		return d
	}
	why, m := o.Job.Summary()
	return Decision{Action: Record, Reason: why, Message: m}
}

// mayCheck is also true for a hibernated cluster whose health depends on a check, because a disaster would need the store and its keys.
func (o Observation) mayCheck() bool {
	isHibernatedWithStore := o.Pause() == summary.Hibernated && o.StoreProblem == nil && o.TemplateProblem == nil
	isAwaited := o.ChecksRecovery || o.StoreChanged || o.LastFailed
	return o.Pause() == summary.NotPaused || isHibernatedWithStore && isAwaited
}

func (o Observation) startIfDue(now time.Time) Decision {
	switch {
	case o.TemplateProblem != nil: // Without credentials, the Job would use the cloud identity of an unchecked ServiceAccount.
	case o.Archive.Delay: // The check would find segments without a base, and report that a recovery stops.
	case o.isStoreBusy(now), !o.isDue(now):
	case !o.CreateError.IsEmpty():
		return Decision{Warning: o.CreateError.Note("Quorate tries again")}
	default:
		return Decision{Action: Start, Reason: reason.CheckingStore,
			Message: message.New("Checking the store for missing backups, and for data that failed attempts left behind")}
	}
	return Decision{}
}

// isStoreBusy reports whether a check should wait for backups that are being written or deleted, which would change its result.
// BackupHealthy depends on the check of a recovery or of a changed store, so that waits only briefly, and only for the schedule's own backup.
func (o Observation) isStoreBusy(now time.Time) bool {
	if o.ChecksRecovery || o.StoreChanged {
		return slices.ContainsFunc(o.Backups, func(b summary.Backup) bool { return b.IsSaving() && now.Sub(b.Created) < maxRecoveryCheckDelay })
	}
	return o.IsBusy || len(o.RunningBackups()) > 0 ||
		slices.ContainsFunc(o.Backups, func(b summary.Backup) bool { return b.IsDeletionActive(now) })
}

// isDue reports whether a check should start. A new cluster must learn of its predecessor's backups before
// clients rely on its empty data. A backup that succeeds after a failed check shows that the store works again. If a restore has
// found one backup lost, the others may be too.
func (o Observation) isDue(now time.Time) bool {
	interval := storeCheckInterval
	if o.HasArchive {
		interval = archiveCheckInterval
	}
	if o.LastFailed {
		if b, ok := summary.FindNewest(o.Backups, summary.Backup.IsVerified); ok && b.Created.After(o.LastRecordedStart) && !b.Created.After(now) {
			return true
		}
		interval = storeCheckRetryInterval
	}

	isOutdated := o.ScopeChanged || o.Job != nil && o.Job.Outdated
	isRequested := o.LastRecordedStart.Before(o.Archive.CheckAfter)
	hasNewLoss := slices.ContainsFunc(o.Backups, func(b summary.Backup) bool { return b.LostAt.After(o.LastRecordedStart) })
	return isOutdated || isRequested || hasNewLoss || !now.Before(summary.Later(o.Created, o.LastRecordedStart).Add(interval))
}

// markAvailability decides to mark the first backup whose recorded state contradicts the result of the Job, if there is one.
func (o Observation) markAvailability() Decision {
	for _, b := range summary.ExcludeDeleting(o.Backups) {
		switch {
		case b.State == retention.Complete && slices.Contains(o.Job.Missing, b.Name):
			return mark(b.Name, reason.MissingInStore)
		case b.State == retention.Missing && !b.Damaged && slices.Contains(o.Job.Present, b.Name): // A check does not read the data.
			return mark(b.Name, reason.InStore)
		}
	}
	return Decision{}
}

func mark(backup string, state reason.Reason) Decision {
	return Decision{Action: Mark, Backup: backup, Reason: state, Message: DescribeAvailability(backup, state)}
}

// DescribeAvailability returns the message of the condition Available of an EtcdBackup for its reason.
func DescribeAvailability(backup string, state reason.Reason) message.Message {
	switch state {
	case reason.InStore:
		return message.Newf("The data of EtcdBackup %q is in the store again. It counts as a backup.", backup)
	case reason.DamagedInStore:
		return message.Newf("A restore has found the data of EtcdBackup %q damaged, so it no longer counts as a backup. "+
			"It counts again once a restore has read it", backup).
			Advise(advice.AuditStore, advice.DeleteBackupData.With("backup", backup).Proven())
	default:
		return message.Newf("The data of EtcdBackup %q is missing in the store, so it no longer counts as a backup. It was deleted there, "+
			"or the URL leads to another store now. It counts again once a restore or the weekly check of its schedule finds it", backup).
			Advise(advice.CopyBackupBack, advice.DeleteBackupObject.With("backup", backup))
	}
}
