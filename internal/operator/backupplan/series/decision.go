package series

import "time"

// Action is the change that the controller makes for an EtcdBackupSchedule.
type Action string

// A Decision has at most one of these actions.
const (
	// None changes nothing.
	None Action = ""
	// Make creates the EtcdBackup of a slot.
	Make Action = "Make"
	// Delete deletes an EtcdBackup that no rule keeps.
	Delete Action = "Delete"
	// CheckStore creates the Job that checks the store.
	CheckStore Action = "CheckStore"
	// Mark records on an EtcdBackup that its data is missing from the store, or is present again.
	Mark Action = "Mark"
	// Record writes the result of the store check to the status, and changes nothing else.
	Record Action = "Record"
)

// Reason is the reason in a condition or Event of an EtcdBackupSchedule. A Decision may also carry the reason of a
// schedule.Decision.
type Reason string

// Reasons why no backup is created.
const (
	// ReasonBadSchedule: the schedule or its time zone is invalid.
	// Next: Correct the field that the message names.
	ReasonBadSchedule Reason = "BadSchedule"
	// ReasonSuspended: spec.suspend is true, so no backup is created or deleted.
	// Next: Set spec.suspend to false to continue.
	ReasonSuspended Reason = "Suspended"
	// ReasonClusterNotFound: there is no EtcdCluster with this name. No backup is created or deleted.
	// Next: Create the cluster, or delete the schedule. Its backups stay.
	ReasonClusterNotFound Reason = "ClusterNotFound"
	// ReasonClusterNotReady: the cluster is not formed yet, or is hibernated.
	// Next: Wait, or wake the cluster.
	ReasonClusterNotReady Reason = "ClusterNotReady"
	// ReasonBackupRefused: Kubernetes rejects the EtcdBackup that is due, for example because of a ResourceQuota.
	// Next: Fix the cause that the message names. For a quota: raise it, or let spec.retention keep fewer backups.
	ReasonBackupRefused Reason = "BackupRefused"
	// ReasonSecretInvalid: a Secret or ServiceAccount that the store needs is missing or invalid.
	// Next: Correct the object that the message names.
	ReasonSecretInvalid Reason = "SecretInvalid"
	// ReasonStoreVolumeMissing: the PVC of the store does not exist, or is being deleted.
	// Next: Create the PVC, or name another one.
	ReasonStoreVolumeMissing Reason = "StoreVolumeMissing"
	// ReasonMembersVolume: the PVC of the store is the volume of a member.
	// Next: Name another PVC.
	ReasonMembersVolume Reason = "MembersVolume"
	// ReasonStoreNotFound: no EtcdBackupStore is named, or it does not exist. No backup is created or deleted.
	// Next: Create the EtcdBackupStore, or correct storeName.
	ReasonStoreNotFound Reason = "StoreNotFound"
	// ReasonStoreReadOnly: the EtcdBackupStore does not allow this cluster to write. No backup is created or deleted.
	// Next: Name another EtcdBackupStore.
	ReasonStoreReadOnly Reason = "StoreReadOnly"
)

// BlocksBackups reports whether a schedule with this reason makes no backup until the user fixes the cause.
func (r Reason) BlocksBackups() bool {
	return r == ReasonBadSchedule || r == ReasonBackupRefused || r == ReasonSecretInvalid || r == ReasonStoreVolumeMissing || r == ReasonMembersVolume ||
		r == ReasonStoreNotFound || r == ReasonStoreReadOnly
}

const (
	// ReasonScopeChanged: (Event only) A backup starts at once, because the cluster has a new timeline or its store has changed.
	ReasonScopeChanged Reason = "StoreOrTimelineChanged"
	// ReasonArchiveBase: (Event only) A backup starts at once, because the archive needs a base.
	ReasonArchiveBase Reason = "ArchiveBase"
	// ReasonRetention: (Event only) A backup is deleted because spec.retention does not keep it.
	ReasonRetention Reason = "Retention"
	// ReasonTemplateChanged: (Event only) A backup that could not start is deleted, because spec.template or the store has changed.
	ReasonTemplateChanged Reason = "TemplateChanged"
)

// Reasons for the steps of a store check.
const (
	// ReasonCheckingStore: (Event only) A Job checks the store.
	ReasonCheckingStore Reason = "CheckingStore"
	// ReasonStoreChecked: the store was checked, and all backups are present. Data of failed attempts was removed.
	ReasonStoreChecked Reason = "StoreChecked"
	// ReasonStoreCheckFailed: the store could not be checked. It is checked again within ten minutes.
	// Next: Fix the cause that the message names: docs/backup.md#when-it-does-not-work.
	ReasonStoreCheckFailed Reason = "StoreCheckFailed"
	// ReasonMissingInStore: the data of a backup is missing in the store. It no longer counts as a backup.
	// Next: Bring the data back, or delete the EtcdBackup.
	ReasonMissingInStore Reason = "MissingInStore"
	// ReasonInStore: the data of a backup was missing, and is in the store again.
	ReasonInStore Reason = "InStore"
)

// Decision is the next action for an EtcdBackupSchedule and the status to report.
type Decision struct {
	Action Action
	// Backup names the EtcdBackup to create, delete or mark, and Slot is the scheduled time of a new one.
	// ActionMessage and ActionReason explain the action to the user. These fields are set only with an Action.
	Backup        string
	Slot          time.Time
	ActionMessage string
	ActionReason  Reason

	// Scheduled is true if backups are created on schedule. Reason and Message give the details. They change only when
	// the state does, never because time passes.
	Scheduled bool
	Reason    Reason
	Message   string
	// Warn is true if the state needs the user's attention.
	Warn bool
	// NextRun is the start time of the next backup, or zero if none is scheduled.
	NextRun time.Time
	// RequeueAfter is the longest time until the next reconcile. Zero means that only a change triggers one.
	RequeueAfter time.Duration
}
