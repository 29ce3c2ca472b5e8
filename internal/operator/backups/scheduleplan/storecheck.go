package scheduleplan

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// storeCheckInterval is the time between two store checks.
const storeCheckInterval = 7 * 24 * time.Hour

// archiveCheckInterval replaces storeCheckInterval for a schedule with an archive, because the check deletes expired segments.
const archiveCheckInterval = 24 * time.Hour

// storeCheckRetryInterval is the time after which a failed store check is repeated.
const storeCheckRetryInterval = 10 * time.Minute

// maxRecoveryCheckDelay is shorter than the shortest period of a schedule, so that consecutive backups cannot prevent a check.
const maxRecoveryCheckDelay = 30 * time.Second

// StoreCheck is the observed state of the Job that checks the store for missing backups and leftover data.
type StoreCheck struct {
	// LastRecordedStart is the start time of the check whose result the status has, or zero if there was none.
	LastRecordedStart time.Time
	// LastFailed is true if that check failed. ScopeChanged is true if its inputs have changed, such as the store or the timeline.
	LastFailed, ScopeChanged bool
	// ChecksRecovery is true if the check also finds out what a disaster recovery would restore.
	ChecksRecovery bool
	// UnreadableCount is the number of the cluster's backups for which the store has no identity.
	UnreadableCount int
	// UnknownFormatCount is the number of backups and expired segments that a later release of Quorate has written.
	UnknownFormatCount int
	// StartedAt is the start time of the existing Job, or zero if there is no Job.
	StartedAt time.Time
	Finished  bool
	// Outdated is true if the pod of the Job does not run, and the inputs have changed since.
	Outdated bool
	// Failure explains why the check has no result.
	Failure message.Message
	// RemovedCount is the number of leftover objects and uploads that the Job removed.
	RemovedCount int
	// CleanupRefusal is the Job's message if the store did not let it remove leftovers.
	CleanupRefusal string
	// Missing and Present name the backups that the Job checked, by result.
	Missing, Present []string
	// OtherActiveBackups names the cluster's backups outside this schedule that are being created or deleted.
	OtherActiveBackups []string
	// CreateError is empty unless the API server just rejected the Job.
	CreateError message.Message
}

// hasUnrecordedJob reports whether a Job exists whose result is not in the status yet.
func (c StoreCheck) hasUnrecordedJob() bool {
	return !c.StartedAt.IsZero() && !c.Outdated && c.StartedAt.After(c.LastRecordedStart)
}

// checkStore decides the next step of the store check.
func (o Observation) checkStore(d *Decision, now time.Time) {
	check := o.StoreCheck
	switch {
	case check.hasUnrecordedJob() && !check.Finished:
	case check.hasUnrecordedJob():
		if o.markAvailability(d) {
			return
		}
		d.Action = Record
		d.ActionReason, d.ActionMessage = check.Summary()
	case o.TemplateProblem != nil: // Without credentials, the Job would use the cloud identity of an unchecked ServiceAccount.
	case o.Archive.Delay: // The check would find segments without a base, and report that a recovery stops.
	case o.isStoreBusy(now):
	case !o.isStoreCheckDue(now):
	case now.Sub(check.LastRecordedStart).Abs() < 2*time.Second: // Jobs are told apart by their creation time, in whole seconds.
		d.RequeueAfter = time.Second
	case !check.CreateError.IsEmpty():
		d.Warn, d.RequeueAfter = true, min(d.RequeueAfter, time.Minute)
		d.Message = d.Message.Join(check.CreateError.Note("Quorate tries again").AsNote())
	default:
		d.Action, d.ActionReason = CheckStore, reason.CheckingStore
		d.ActionMessage = message.New("Checking the store for missing backups, and for data that failed attempts left behind")
	}
}

// isStoreBusy reports whether a check should wait for backups that are being written or deleted, which would change its result.
// BackupHealthy depends on the check of a recovery, so that waits only for a short time, and only for the schedule's own backup.
func (o Observation) isStoreBusy(now time.Time) bool {
	if o.StoreCheck.ChecksRecovery {
		return slices.ContainsFunc(o.Backups, func(b Backup) bool { return b.IsSaving() && now.Sub(b.Created) < maxRecoveryCheckDelay })
	}
	return len(o.StoreCheck.OtherActiveBackups) > 0 || len(o.RunningBackups()) > 0 ||
		slices.ContainsFunc(o.Backups, func(b Backup) bool { return b.IsDeletionActive(now) })
}

// isStoreCheckDue reports whether a check should start. A new cluster must learn of its predecessor's backups before
// clients rely on its empty data. A backup that succeeds after a failed check shows that the store works again.
func (o Observation) isStoreCheckDue(now time.Time) bool {
	check, interval := o.StoreCheck, storeCheckInterval
	if o.Policy.ArchiveFor > 0 {
		interval = archiveCheckInterval
	}
	if check.LastFailed {
		if b, ok := findNewest(o.Backups, Backup.IsVerified); ok && b.Created.After(check.LastRecordedStart) && !b.Created.After(now) {
			return true
		}
		interval = storeCheckRetryInterval
	}
	return check.ScopeChanged || check.Outdated || check.LastRecordedStart.Before(o.Archive.CheckAfter) ||
		!now.Before(maxTime(o.Created, check.LastRecordedStart).Add(interval))
}

// markAvailability decides to mark the first backup whose recorded state contradicts the store check. It reports
// whether there is such a backup.
func (o Observation) markAvailability(d *Decision) bool {
	for _, b := range excludeDeleting(o.Backups) {
		switch {
		case b.State == retention.Complete && slices.Contains(o.StoreCheck.Missing, b.Name):
			d.Action, d.Backup, d.ActionReason = Mark, b.Name, reason.MissingInStore
			d.ActionMessage = DescribeMissingData(b.Name)
			return true
		case b.State == retention.Missing && slices.Contains(o.StoreCheck.Present, b.Name):
			d.Action, d.Backup, d.ActionReason = Mark, b.Name, reason.InStore
			d.ActionMessage = message.Newf("The data of EtcdBackup %q is in the store again. It counts as a backup.", b.Name)
			return true
		}
	}
	return false
}

// DescribeMissingData returns the message of the condition Available for an EtcdBackup that a check has not found.
func DescribeMissingData(backup string) message.Message {
	return message.Newf("The data of EtcdBackup %q is missing in the store, so it no longer counts as a backup. It was deleted there, "+
		"or the URL leads to another store now. The store is checked again within a week", backup).
		Advise(advice.CopyBackupBack, advice.DeleteBackupObject.With("backup", backup))
}

// Summary returns the result of the check as a reason and a message.
func (c StoreCheck) Summary() (reason.Reason, message.Message) {
	if !c.Failure.IsEmpty() {
		return reason.StoreCheckFailed, c.Failure.Note("The store is checked again within ten minutes")
	}
	m := message.New("Failed attempts left nothing behind in the store")
	if c.RemovedCount > 0 {
		m = message.Newf("%d objects and uploads of failed attempts were removed from the store", c.RemovedCount)
	}
	if c.CleanupRefusal != "" {
		m = message.New("Leftovers of failed attempts may remain: "+message.Clause(c.CleanupRefusal), advice.GrantStoreAccess)
	}
	if c.UnreadableCount > 0 {
		m = m.Join(describeUnreadable(c.UnreadableCount))
	}
	if c.UnknownFormatCount > 0 {
		m = m.Join(message.Newf("This release cannot restore or delete %d of the backups and segments, because their format is newer", c.UnknownFormatCount)).
			Advise(advice.UpgradeForNewerFormat)
	}
	if n := len(c.Missing); n > 0 {
		return reason.MissingInStore,
			m.Warn(fmt.Sprintf("Of %d backups %d are missing. See the condition Available of EtcdBackup %q", n+len(c.Present), n, slices.Min(c.Missing)))
	}
	if len(c.Present) == 0 {
		return reason.StoreChecked, message.New("The store can be read").Join(m)
	}
	return reason.StoreChecked, m.Note(fmt.Sprintf("All backups are there (%d)", len(c.Present)))
}

// describeUnreadable returns the warning about backups whose private key is not in the store's Secret.
func describeUnreadable(count int) message.Message {
	return message.Newf("The store's Secret lacks the private key of %d of the backups", count).Advise(advice.AddFormerIdentities)
}
