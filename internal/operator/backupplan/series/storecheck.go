package series

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/operator/backupplan/retention"
)

// storeCheckInterval is the time between two store checks.
const storeCheckInterval = 7 * 24 * time.Hour

// StoreCheck is the observed state of the Job that checks the store for missing backups and leftover data.
type StoreCheck struct {
	// LastRecordedStart is the start time of the check whose result the status has, or zero if there was none.
	Recorded/*=>LastRecordedStart*/ time.Time
	// StartedAt is the start time of the existing Job, or zero if there is no Job.
	Began/*=>StartedAt*/ time.Time
	Ended/*=>Finished*/ bool
	// Failure explains in full sentences why the check has no result.
	Failure string
	// RemovedCount is the number of leftover objects and uploads that the Job removed.
	Cleaned/*=>RemovedCount*/ int
	// Missing and Present name the backups that the Job checked, by result.
	Missing, Present []string
	// OtherActiveBackups names the cluster's backups outside this schedule that are being created or deleted.
	Busy/*=>OtherActiveBackups*/ []string
	// CreateError is the message with which the API server just rejected the Job, or empty.
	Refused/*=>CreateError*/ string
}

// hasUnrecordedJob reports whether a Job exists whose result is not in the status yet.
func (c StoreCheck) hasUnrecordedJob() bool { return !c.Began.IsZero() && c.Began.After(c.Recorded) }

// checkStore decides the next step of the store check. A check never starts during a backup, whose data has no
// manifest yet and would be mistaken for leftover data.
func (o Observation) checkStore(d *Decision, now time.Time) {
	check := o.Look
	switch {
	case check.hasUnrecordedJob() && !check.Ended:
	case check.hasUnrecordedJob():
		if o.markAvailability(d) {
			return
		}
		d.Action = Record
		d.Because, d.Why = check.Summary()
	case len(check.Busy) > 0 || len(o.Running()) > 0 || len(excludeDeleting(o.Backups)) < len(o.Backups):
	case now.Before(maxTime(o.Created, check.Recorded).Add(storeCheckInterval)):
	case check.Refused != "":
		d.Warn, d.After = true, min(d.After, time.Minute)
		d.Message += fmt.Sprintf(" Kubernetes refuses the Job that checks the store: %s. Fix that; Quorate tries again.", check.Refused)
	default:
		d.Action, d.Because = CheckStore, ReasonCheckingStore
		d.Why = "Checking the store for missing backups, and for data that failed attempts left behind."
	}
}

// markAvailability decides to mark the first backup whose recorded state contradicts the store check. It reports
// whether there is such a backup.
func (o Observation) markAvailability(d *Decision) bool {
	for _, b := range excludeDeleting(o.Backups) {
		switch {
		case b.State == retention.Complete && slices.Contains(o.Look.Missing, b.Name):
			d.Action, d.Backup, d.Because = Mark, b.Name, ReasonMissingInStore
			d.Why = fmt.Sprintf("The data of EtcdBackup %q is missing in the store: somebody deleted it there, or it is another store. "+
				"It no longer counts as a backup. Bring the data back, or delete the EtcdBackup.", b.Name)
			return true
		case b.State == retention.Missing && slices.Contains(o.Look.Present, b.Name):
			d.Action, d.Backup, d.Because = Mark, b.Name, ReasonInStore
			d.Why = fmt.Sprintf("The data of EtcdBackup %q is in the store again. It counts as a backup.", b.Name)
			return true
		}
	}
	return false
}

// Summary returns the result of the check as a reason and a message.
func (c StoreCheck) Summary() (Reason, string) {
	if c.Failure != "" {
		return ReasonStoreCheckFailed, fmt.Sprintf("The store could not be checked: %s It is checked again in a week.", c.Failure)
	}
	cleanupMessage := "Failed attempts left nothing behind in the store."
	if c.Cleaned > 0 {
		cleanupMessage = fmt.Sprintf("%d objects and uploads of failed attempts were removed from the store.", c.Cleaned)
	}
	if n := len(c.Missing); n > 0 {
		return ReasonMissingInStore, fmt.Sprintf("%s Of %d backups %d are missing. See the condition Available of EtcdBackup %q.",
			cleanupMessage, n+len(c.Present), n, slices.Min(c.Missing))
	}
	return ReasonStoreChecked, fmt.Sprintf("%s All %d backups are there.", cleanupMessage, len(c.Present))
}
