package reason

// Reasons why an EtcdBackupSchedule creates no backup.
const (
	// BadSchedule: the schedule or its time zone is invalid.
	BadSchedule Reason = "BadSchedule"
	// Suspended: spec.suspend is true, so no backup is created or deleted.
	Suspended Reason = "Suspended"
	// DataCheckFailed: a cold start has found that the cluster may not have its newest data. Nothing is backed up, archived or
	// deleted, and no drill begins. The schedule resumes by itself when the cluster's condition Ready no longer reports that.
	DataCheckFailed Reason = "DataCheckFailed"
	// BackupRefused: Kubernetes rejects the EtcdBackup that is due, for example because of a ResourceQuota.
	BackupRefused Reason = "BackupRefused"
)

// Reasons why a schedule creates an additional backup, or deletes one.
const (
	// StoreOrTimelineChanged: (Event only) A backup starts at once, because the cluster has a new timeline or its store has changed.
	StoreOrTimelineChanged Reason = "StoreOrTimelineChanged"
	// ArchiveBase: (Event only) A backup starts at once, because the archive needs a base.
	ArchiveBase Reason = "ArchiveBase"
	// Retention: (Event only) Backups expire or are deleted because spec.retention does not keep them, or are kept after all.
	Retention Reason = "Retention"
	// TemplateChanged: (Event only) A backup that could not start is deleted, because spec.template or the store has changed.
	TemplateChanged Reason = "TemplateChanged"
)

// Reasons of the condition RetentionApplied.
const (
	// RetentionApplied: retention works. The message says how many backups have expired, and when they are deleted.
	RetentionApplied Reason = "RetentionApplied"
	// MassDeletionPending: a change of spec.retention or spec.archive.keepFor deletes more than half of what is kept, a day after it was made.
	MassDeletionPending Reason = "MassDeletionPending"
	// KeepWithinTooShort: keepWithin is the only rule, and is shorter than the time between two backups. It deletes nothing.
	KeepWithinTooShort Reason = "KeepWithinTooShort"
	// DeletionBlocked: expired backups cannot be deleted, for example because of an object lock. New backups are still made.
	DeletionBlocked Reason = "DeletionBlocked"
	// BadDeletionTime: the annotation etcd.quorate.dev/delete-expired-until is no time, or is more than a day ahead. It is ignored.
	BadDeletionTime Reason = "BadDeletionTime"
)

// Reasons of the condition Exempt of an EtcdBackup.
const (
	// ExemptInStore: the store records that no retention deletes the backup, in whichever Kubernetes it runs.
	ExemptInStore Reason = "ExemptInStore"
	// ExemptionPending: the store does not agree with the label etcd.quorate.dev/schedule yet. The message says why.
	ExemptionPending Reason = "ExemptionPending"
)

// Reasons for the steps of a schedule's store check.
const (
	// CheckingStore: (Event only) A Job checks the store.
	CheckingStore Reason = "CheckingStore"
	// StoreChecked: the store was checked, and all backups are present. Data of failed attempts was removed.
	StoreChecked Reason = "StoreChecked"
	// StoreChanged: the store or its keys have changed since the last check. The next check begins at once, unless the schedule is paused.
	StoreChanged Reason = "StoreChanged"
	// StoreCheckFailed: the store could not be checked. It is checked again within ten minutes.
	StoreCheckFailed Reason = "StoreCheckFailed"
	// MissingInStore: the data of a backup is missing in the store. It no longer counts as a backup.
	MissingInStore Reason = "MissingInStore"
	// DamagedInStore: a restore has found the data of a backup damaged. It no longer counts as a backup.
	DamagedInStore Reason = "DamagedInStore"
	// InStore: the data of a backup was missing or damaged, and is in the store again.
	InStore Reason = "InStore"
)

// Reasons why a scheduled backup or drill starts or waits.
const (
	// Due: (Event only) A backup or a drill starts on time.
	Due Reason = "Due"
	// FirstRun: (Event only) The first backup or drill starts immediately.
	FirstRun Reason = "FirstRun"
	// CaughtUp: (Event only) A backup or a drill starts to catch up on missed runs.
	CaughtUp Reason = "CaughtUp"
	// Scheduled: the next run is scheduled. The message gives its time.
	Scheduled Reason = "Scheduled"
	// StillRunning: a run is due and waits for another one to finish.
	StillRunning Reason = "StillRunning"
	// Missed: a run could not start within spec.startingDeadline.
	Missed Reason = "Missed"
	// NothingVerified: a drill is due, but the schedule has no verified backup yet.
	NothingVerified Reason = "NothingVerified"
)

// Reasons of the condition DrillSucceeded.
const (
	// Drilling: a drill is running.
	Drilling Reason = "Drilling"
	// DrillEqual: the last drill restored a cluster with the data that was backed up.
	DrillEqual Reason = "DrillEqual"
	// DrillDifferent: the last drill restored a cluster whose data differs from the data that was backed up.
	DrillDifferent Reason = "DrillDifferent"
	// DrillNotComparable: the last drill restored a cluster, but there was nothing to compare its data with.
	DrillNotComparable Reason = "DrillNotComparable"
	// DrillOutdated: the store, its keys, spec.bootstrap or the timeline has changed since the last drill. The next drill
	// begins once the store is checked, and has a backup.
	DrillOutdated Reason = "DrillOutdated"
	// DrillTimedOut: the last drill took longer than spec.drill.timeout.
	DrillTimedOut Reason = "DrillTimedOut"
	// DrillNameTaken: an EtcdCluster with the name of the drill exists and does not belong to the schedule.
	// The next drill has another name.
	DrillNameTaken Reason = "DrillNameTaken"
	// DrillRefused: Kubernetes rejects the EtcdCluster of the drill, for example because of a ResourceQuota.
	DrillRefused Reason = "DrillRefused"
	// BadDrill: spec.drill is invalid.
	BadDrill Reason = "BadDrill"
)

// Reasons of the condition Archiving.
const (
	// Archiving: new writes reach the store, and there is a backup to apply them to.
	Archiving Reason = "Archiving"
	// ArchiverStarting: the archiver has not stored its first segment yet.
	ArchiverStarting Reason = "ArchiverStarting"
	// AwaitingBase: writes are archived, and the backup to apply them to is being made.
	AwaitingBase Reason = "AwaitingBase"
	// NoBase: writes are archived, but the backup to apply them to has failed or is gone. The schedule tries again.
	NoBase Reason = "NoBase"
	// ArchiveGap: etcd has compacted writes before they were archived. Later writes can be restored once there is a new backup.
	ArchiveGap Reason = "ArchiveGap"
	// ArchiverDown: the archiver does not run, or does not reach the members.
	ArchiverDown Reason = "ArchiverDown"
	// ArchiverFailing: the archiver runs, but cannot read writes or store them.
	ArchiverFailing Reason = "ArchiverFailing"
	// ArchiveBlocked: no archiver runs, because of a problem with the schedule, the store or the cluster.
	ArchiveBlocked Reason = "ArchiveBlocked"
	// ArchivePaused: no archiver runs, because the schedule is suspended, or the cluster is hibernated or not formed.
	ArchivePaused Reason = "ArchivePaused"
	// OtherScheduleArchives: an older schedule of the cluster has spec.archive too.
	OtherScheduleArchives Reason = "OtherScheduleArchives"
	// OtherTimelineWrites: another cluster has stored a backup or a segment under this cluster's name in the last two minutes.
	OtherTimelineWrites Reason = "OtherTimelineWrites"
	// ArchiverChanged: (Event only) The Job of the archiver is created or deleted.
	ArchiverChanged Reason = "ArchiverChanged"
)
