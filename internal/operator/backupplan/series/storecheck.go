package series

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/operator/backupplan/retention"
)

// storeCheckInterval is the time between two store checks.
const storeCheckInterval = 7 * 24 * time.Hour

// storeCheckRetryInterval is the time after which a failed store check is repeated.
const storeCheckRetryInterval = time.Hour

// StoreCheck is the observed state of the Job that checks the store for missing backups and leftover data.
type StoreCheck struct {
	// LastRecordedStart is the start time of the check whose result the status has, or zero if there was none.
	LastRecordedStart time.Time
	// LastFailed is true if that check failed. ScopeChanged is true if it was not for the current store and timeline.
	LastFailed, ScopeChanged bool
	// StartedAt is the start time of the existing Job, or zero if there is no Job.
	StartedAt time.Time
	Finished  bool
	// Failure explains in full sentences why the check has no result.
	Failure string
	// RemovedCount is the number of leftover objects and uploads that the Job removed.
	RemovedCount int
	// CleanupRefusal is the Job's message if the store did not let it remove leftovers.
	CleanupRefusal string
	// Missing and Present name the backups that the Job checked, by result.
	Missing, Present []string
	// OtherActiveBackups names the cluster's backups outside this schedule that are being created or deleted.
	OtherActiveBackups []string
	// CreateError is the message with which the API server just rejected the Job, or empty.
	CreateError string
}

// hasUnrecordedJob reports whether a Job exists whose result is not in the status yet.
func (c StoreCheck) hasUnrecordedJob() bool {
	return !c.StartedAt.IsZero() && c.StartedAt.After(c.LastRecordedStart)
}

// checkStore decides the next step of the store check. A check never starts during a backup, whose data has no
// manifest yet and would be mistaken for leftover data.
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
	case len(check.OtherActiveBackups) > 0 || len(o.RunningBackups()) > 0:
	case slices.ContainsFunc(o.Backups, func(b Backup) bool { return b.IsDeletionActive(now) }):
	case !o.isStoreCheckDue(now):
	case check.CreateError != "":
		d.Warn, d.RequeueAfter = true, min(d.RequeueAfter, time.Minute)
		d.Message += fmt.Sprintf(" Kubernetes refuses the Job that checks the store: %s. Fix that; Quorate tries again.", check.CreateError)
	default:
		d.Action, d.ActionReason = CheckStore, ReasonCheckingStore
		d.ActionMessage = "Checking the store for missing backups, and for data that failed attempts left behind."
	}
}

// isStoreCheckDue reports whether a check should start. A new cluster must learn of its predecessor's backups before
// clients rely on its empty data. A backup that succeeds after a failed check shows that the store works again.
func (o Observation) isStoreCheckDue(now time.Time) bool {
	check, interval := o.StoreCheck, storeCheckInterval
	if check.LastFailed {
		if b, ok := findNewest(o.Backups, Backup.IsVerified); ok && b.Created.After(check.LastRecordedStart) && !b.Created.After(now) {
			return true
		}
		interval = storeCheckRetryInterval
	}
	return check.ScopeChanged || !now.Before(maxTime(o.Created, check.LastRecordedStart).Add(interval))
}

// markAvailability decides to mark the first backup whose recorded state contradicts the store check. It reports
// whether there is such a backup.
func (o Observation) markAvailability(d *Decision) bool {
	for _, b := range excludeDeleting(o.Backups) {
		switch {
		case b.State == retention.Complete && slices.Contains(o.StoreCheck.Missing, b.Name):
			d.Action, d.Backup, d.ActionReason = Mark, b.Name, ReasonMissingInStore
			d.ActionMessage = fmt.Sprintf("The data of EtcdBackup %q is missing in the store: somebody deleted it there, or it is another store. "+
				"It no longer counts as a backup. Bring the data back, or delete the EtcdBackup.", b.Name)
			return true
		case b.State == retention.Missing && slices.Contains(o.StoreCheck.Present, b.Name):
			d.Action, d.Backup, d.ActionReason = Mark, b.Name, ReasonInStore
			d.ActionMessage = fmt.Sprintf("The data of EtcdBackup %q is in the store again. It counts as a backup.", b.Name)
			return true
		}
	}
	return false
}

// Summary returns the result of the check as a reason and a message.
func (c StoreCheck) Summary() (Reason, string) {
	if c.Failure != "" {
		return ReasonStoreCheckFailed, fmt.Sprintf("The store could not be checked: %s It is checked again within an hour.", c.Failure)
	}
	cleanupMessage := "Failed attempts left nothing behind in the store."
	if c.RemovedCount > 0 {
		cleanupMessage = fmt.Sprintf("%d objects and uploads of failed attempts were removed from the store.", c.RemovedCount)
	}
	if c.CleanupRefusal != "" {
		cleanupMessage = fmt.Sprintf("Leftovers of failed attempts may remain: %s.", c.CleanupRefusal)
	}
	if n := len(c.Missing); n > 0 {
		return ReasonMissingInStore, fmt.Sprintf("%s Of %d backups %d are missing. See the condition Available of EtcdBackup %q.",
			cleanupMessage, n+len(c.Present), n, slices.Min(c.Missing))
	}
	if len(c.Present) == 0 {
		return ReasonStoreChecked, "The store can be read. " + cleanupMessage
	}
	return ReasonStoreChecked, fmt.Sprintf("%s All %d backups are there.", cleanupMessage, len(c.Present))
}
