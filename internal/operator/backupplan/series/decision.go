package series

import "time"

// Action is what is to be done.
type Action string

// The actions; at most one is taken at a time.
const (
	// None: nothing.
	None Action = ""
	// Make creates the EtcdBackup of a slot.
	Make Action = "Make"
	// Delete deletes an EtcdBackup that no rule keeps.
	Delete Action = "Delete"
	// CheckStore has the store looked through.
	CheckStore Action = "CheckStore"
	// Mark says on an EtcdBackup that it is missing in the store, or is there again.
	Mark Action = "Mark"
	// Record remembers what the look has found; it is the status alone.
	Record Action = "Record"
)

// Reason says in one word whether backups are made, or why not. Those of
// schedule.Decision are used besides these.
type Reason string

// The reasons why no backup is made.
const (
	// ReasonBadSchedule: the schedule or its time zone is invalid.
	// Next: Correct the field that the message names.
	ReasonBadSchedule Reason = "BadSchedule"
	// ReasonSuspended: spec.suspend is true: no backup is made or deleted.
	// Next: Set spec.suspend to false to continue.
	ReasonSuspended Reason = "Suspended"
	// ReasonClusterNotFound: there is no EtcdCluster with this name. No backup is made or deleted.
	// Next: Create the cluster, or delete the schedule. Its backups stay.
	ReasonClusterNotFound Reason = "ClusterNotFound"
	// ReasonClusterNotReady: the cluster is not formed yet, or is hibernated.
	// Next: Wait, or wake the cluster.
	ReasonClusterNotReady Reason = "ClusterNotReady"
	// ReasonBackupRefused: Kubernetes refuses the EtcdBackup that is due, for example because of a ResourceQuota.
	// Next: Fix what the message names. For a quota: raise it, or let spec.retention keep fewer backups.
	ReasonBackupRefused Reason = "BackupRefused"
)

const (
	// ReasonRetention: (Event only) A backup is deleted that spec.retention does not keep.
	ReasonRetention Reason = "Retention"
	// ReasonTemplateChanged: (Event only) A backup that could not begin is deleted, because spec.template has changed.
	ReasonTemplateChanged Reason = "TemplateChanged"
)

// What goes with the steps of a look through the store.
const (
	// ReasonCheckingStore: (Event only) A Job checks the store.
	ReasonCheckingStore Reason = "CheckingStore"
	// ReasonStoreChecked: the store was checked: all backups are there. Data of failed attempts was removed.
	ReasonStoreChecked Reason = "StoreChecked"
	// ReasonStoreCheckFailed: the store could not be checked. It is checked again in a week.
	// Next: Fix what the message names: docs/backup.md#when-it-does-not-work.
	ReasonStoreCheckFailed Reason = "StoreCheckFailed"
	// ReasonMissingInStore: the data of a backup is missing in the store. It no longer counts as a backup.
	// Next: Bring the data back, or delete the EtcdBackup.
	ReasonMissingInStore Reason = "MissingInStore"
	// ReasonInStore: the data of a backup was missing, and is in the store again.
	ReasonInStore Reason = "InStore"
)

// Decision is what is to be done, and what is to be shown.
type Decision struct {
	Action Action
	// Backup is the one to make, to delete or to mark, Slot what it is made for; Why
	// says it to a person, and because of what in one word. Only with an Action.
	Backup  string
	Slot    time.Time
	Why     string
	Because Reason

	// Scheduled: backups are made at their times. Reason and Message say more, and
	// change only when something happens, never because time passes.
	Scheduled bool
	Reason    Reason
	Message   string
	// Warn: a person should look.
	Warn bool
	// Next is when the next backup begins; zero when none will.
	Next time.Time
	// After is when to look again, at the latest; zero: on a change.
	After time.Duration
}
