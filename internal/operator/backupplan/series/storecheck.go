package series

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/operator/backupplan/retention"
)

// storeCheckInterval is how long after one look through the store the next one is.
const storeCheckInterval = 7 * 24 * time.Hour

// Look is what is known of the Job that looks through the store.
type Look struct {
	// Recorded is when that one began whose findings the status has; zero when there
	// was none.
	Recorded time.Time
	// Began is when the Job did that there is; zero when there is none.
	Began time.Time
	Ended bool
	// Failure is why it found out nothing, as sentences.
	Failure string
	// Cleaned is how much it has removed.
	Cleaned int
	// Missing and Present are the backups that it was asked for.
	Missing, Present []string
	// Busy names what is under way besides the schedule's own backups: others of the
	// cluster that are being made or deleted.
	Busy []string
	// Refused is why Kubernetes has just refused the Job; empty where it has not.
	Refused string
}

// news says whether there is a Job whose findings are not recorded.
func (l Look) news() bool { return !l.Began.IsZero() && l.Began.After(l.Recorded) }

// checkStore takes the next step of looking through the store: not beside a backup, whose
// data have no manifest yet.
func (o Observation) checkStore(d *Decision, now time.Time) {
	l := o.Look
	switch {
	case l.news() && !l.Ended:
	case l.news():
		if o.mark(d) {
			return
		}
		d.Action = Record
		d.Because, d.Why = l.Found()
	case len(l.Busy) > 0 || len(o.Running()) > 0 || len(staying(o.Backups)) < len(o.Backups):
	case now.Before(latest(o.Created, l.Recorded).Add(storeCheckInterval)):
	case l.Refused != "":
		d.Warn, d.After = true, min(d.After, time.Minute)
		d.Message += fmt.Sprintf(" Kubernetes refuses the Job that checks the store: %s. Fix that; Quorate tries again.", l.Refused)
	default:
		d.Action, d.Because = CheckStore, ReasonCheckingStore
		d.Why = "Checking the store for missing backups, and for data that failed attempts left behind."
	}
}

// mark says on the first backup that is known otherwise what was found of it.
func (o Observation) mark(d *Decision) bool {
	for _, b := range staying(o.Backups) {
		switch {
		case b.State == retention.Complete && slices.Contains(o.Look.Missing, b.Name):
			d.Action, d.Backup, d.Because = Mark, b.Name, ReasonMissingInStore
			d.Why = fmt.Sprintf("The data of EtcdBackup %q is missing in the store: somebody deleted it there, or it is another store. It no longer counts as a backup. Bring the data back, or delete the EtcdBackup.", b.Name)
			return true
		case b.State == retention.Missing && slices.Contains(o.Look.Present, b.Name):
			d.Action, d.Backup, d.Because = Mark, b.Name, ReasonInStore
			d.Why = fmt.Sprintf("The data of EtcdBackup %q is in the store again. It counts as a backup.", b.Name)
			return true
		}
	}
	return false
}

// Found says what the Job has found, in one word and to a person.
func (l Look) Found() (Reason, string) {
	if l.Failure != "" {
		return ReasonStoreCheckFailed, fmt.Sprintf("The store could not be checked: %s It is checked again in a week.", l.Failure)
	}
	cleaned := "Failed attempts left nothing behind in the store."
	if l.Cleaned > 0 {
		cleaned = fmt.Sprintf("%d objects and uploads of failed attempts were removed from the store.", l.Cleaned)
	}
	if n := len(l.Missing); n > 0 {
		return ReasonMissingInStore, fmt.Sprintf("%s Of %d backups %d are missing. See the condition Available of EtcdBackup %q.", cleaned, n+len(l.Present), n, slices.Min(l.Missing))
	}
	return ReasonStoreChecked, fmt.Sprintf("%s All %d backups are there.", cleaned, len(l.Present))
}
