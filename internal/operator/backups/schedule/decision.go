package schedule

import (
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
)

// Action is the change that the controller makes for an EtcdBackupSchedule.
type Action string

// A Decision has at most one of these actions.
const (
	// None changes nothing.
	None Action = ""
	// Make creates the EtcdBackup of a slot.
	Make Action = "Make"
	// Delete deletes an EtcdBackup that could not start, and so has no data.
	Delete Action = "Delete"
)

// BlocksBackups reports whether a schedule with this reason makes no backup until the user fixes the cause.
func BlocksBackups(r reason.Reason) bool {
	return r == reason.BadSchedule || r == reason.BackupRefused || r == reason.SecretInvalid || r == reason.StoreVolumeMissing || r == reason.MembersVolume ||
		r == reason.StoreNotFound || r == reason.StoreReadOnly || r == reason.DataCheckFailed
}

// Decision is the next action for an EtcdBackupSchedule and the status to report.
type Decision struct {
	Action Action
	// Backup names the EtcdBackup to create or delete, and Slot is the scheduled time of a new one.
	// ActionMessage and ActionReason explain the action to the user. These fields are set only with an Action.
	Backup        string
	Slot          time.Time
	ActionMessage message.Message
	ActionReason  reason.Reason

	// Scheduled is true if backups are created on schedule. Reason and Message give the details. They change only when
	// the state does, never because time passes.
	Scheduled bool
	Reason    reason.Reason
	Message   message.Message
	// Warn is true if the state needs the user's attention.
	Warn bool
	// NextRun is the start time of the next backup, or zero if none is scheduled.
	NextRun time.Time
	// RequeueAfter is the longest time until the next reconcile. Zero means that only a change triggers one.
	RequeueAfter time.Duration
}
