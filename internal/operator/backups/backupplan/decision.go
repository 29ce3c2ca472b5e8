package backupplan

import (
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/message"
)

// Action is the change that the controller makes for an EtcdBackup.
type Action string

// A Decision has at most one of these actions.
const (
	// None changes nothing.
	None Action = ""
	// Start creates the Job that saves the backup.
	Start Action = "Start"
	// Find creates the Job that looks for the backup in the store.
	Find Action = "Find"
	// Confirm creates the Job that confirms this inherited backup together with others.
	Confirm Action = "Confirm"
	// RetireConfirm deletes such a Job whose answers have all been used, so that the next can start.
	RetireConfirm Action = "RetireConfirm"
	// Stop deletes the Job that saves the backup.
	Stop Action = "Stop"
	// Erase creates the Job that deletes the data.
	Erase Action = "Erase"
	// Remove deletes the EtcdBackup after its data is deleted.
	Remove Action = "Remove"
)

// Decision is the next action for an EtcdBackup and the status to report. The zero value means that there is nothing to do.
type Decision struct {
	Action  Action
	Reason  reason.Reason
	Message message.Message
	// Outcome is set when the backup has finished. Manifest is set only with OutcomeComplete.
	Outcome  Outcome
	Manifest *backupformat.Manifest
	// RequeueAfter is set if the decision must be made again sooner than usual.
	RequeueAfter time.Duration
	// Warn is true if the state needs the user's attention.
	Warn bool
}

// IsAboutDeletion reports whether the decision concerns the deletion of the data, and not the progress of the backup.
func (d Decision) IsAboutDeletion() bool {
	return d.Reason == reason.DeletionPending || d.Reason == reason.WaitingForRestore || d.Reason == reason.DeletionStarted ||
		d.Reason == reason.BadAnnotation || d.Reason == reason.DataNotAdopted
}
