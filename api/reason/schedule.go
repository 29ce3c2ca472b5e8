package reason

// Reasons why an EtcdBackupSchedule creates no backup.
const (
	// BadSchedule: the schedule or its time zone is invalid.
	// Next: Correct the field that the message names.
	BadSchedule Reason = "BadSchedule"
	// Suspended: spec.suspend is true, so no backup is created or deleted.
	// Next: Set spec.suspend to false to continue.
	Suspended Reason = "Suspended"
	// BackupRefused: Kubernetes rejects the EtcdBackup that is due, for example because of a ResourceQuota.
	// Next: Fix the cause that the message names. For a quota: raise it, or let spec.retention keep fewer backups.
	BackupRefused Reason = "BackupRefused"
)

// Reasons why a schedule creates an additional backup, or deletes one.
const (
	// StoreOrTimelineChanged: (Event only) A backup starts at once, because the cluster has a new timeline or its store has changed.
	StoreOrTimelineChanged Reason = "StoreOrTimelineChanged"
	// ArchiveBase: (Event only) A backup starts at once, because the archive needs a base.
	ArchiveBase Reason = "ArchiveBase"
	// Retention: (Event only) A backup is deleted because spec.retention does not keep it.
	Retention Reason = "Retention"
	// TemplateChanged: (Event only) A backup that could not start is deleted, because spec.template or the store has changed.
	TemplateChanged Reason = "TemplateChanged"
)

// Reasons for the steps of a schedule's store check.
const (
	// CheckingStore: (Event only) A Job checks the store.
	CheckingStore Reason = "CheckingStore"
	// StoreChecked: the store was checked, and all backups are present. Data of failed attempts was removed.
	StoreChecked Reason = "StoreChecked"
	// StoreCheckFailed: the store could not be checked. It is checked again within ten minutes.
	// Next: Fix the cause that the message names: docs/backup.md#when-it-does-not-work.
	StoreCheckFailed Reason = "StoreCheckFailed"
	// MissingInStore: the data of a backup is missing in the store. It no longer counts as a backup.
	// Next: Bring the data back, or delete the EtcdBackup.
	MissingInStore Reason = "MissingInStore"
	// InStore: the data of a backup was missing, and is in the store again.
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
	// Next: None. If this persists, see the conditions of the EtcdBackup that the message names.
	StillRunning Reason = "StillRunning"
	// Missed: a run could not start within spec.startingDeadline.
	// Next: None. If this repeats, raise spec.startingDeadline.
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
	// Next: Do not rely on that backup. Create another one, and find out who wrote to the store.
	DrillDifferent Reason = "DrillDifferent"
	// DrillNotComparable: the last drill restored a cluster, but there was nothing to compare its data with.
	// Next: None. If this repeats: docs/backup.md#drills.
	DrillNotComparable Reason = "DrillNotComparable"
	// DrillTimedOut: the last drill took longer than spec.drill.timeout.
	// Next: Fix the cause that the message names, or raise the timeout.
	DrillTimedOut Reason = "DrillTimedOut"
	// DrillNameTaken: an EtcdCluster with the name of the drill exists and does not belong to the schedule.
	// Next: Delete it only if it is not needed. Or wait for the next drill, which has another name.
	DrillNameTaken Reason = "DrillNameTaken"
	// DrillRefused: Kubernetes rejects the EtcdCluster of the drill, for example because of a ResourceQuota.
	// Next: Fix the cause that the message names, or remove spec.drill.
	DrillRefused Reason = "DrillRefused"
	// BadDrill: spec.drill is invalid.
	// Next: Correct the field that the message names.
	BadDrill Reason = "BadDrill"
)

// Reasons of the condition Archiving.
const (
	// Archiving: new writes reach the store, and there is a backup to apply them to.
	Archiving Reason = "Archiving"
	// ArchiverStarting: the archiver has not stored its first segment yet.
	// Next: Wait.
	ArchiverStarting Reason = "ArchiverStarting"
	// AwaitingBase: writes are archived, and the backup to apply them to is being made.
	// Next: Wait.
	AwaitingBase Reason = "AwaitingBase"
	// NoBase: writes are archived, but the backup to apply them to has failed or is gone.
	// Next: Fix the cause that the condition Healthy names. The schedule tries again.
	NoBase Reason = "NoBase"
	// ArchiveGap: etcd has compacted writes before they were archived. Later writes can be restored once there is a new backup.
	// Next: Wait. If it repeats, compact less: docs/troubleshooting.md#quoratearchivegaps.
	ArchiveGap Reason = "ArchiveGap"
	// ArchiverDown: the archiver does not run, or does not reach the members.
	// Next: Fix the cause that the message names.
	ArchiverDown Reason = "ArchiverDown"
	// ArchiverFailing: the archiver runs, but cannot read writes or store them.
	// Next: Read its log, with the command in the message.
	ArchiverFailing Reason = "ArchiverFailing"
	// ArchiveBlocked: no archiver runs, because of a problem with the schedule, the store or the cluster.
	// Next: Fix the cause that the message names.
	ArchiveBlocked Reason = "ArchiveBlocked"
	// ArchivePaused: no archiver runs, because the schedule is suspended, or the cluster is hibernated or not formed.
	// Next: Wait, resume the schedule, or wake the cluster.
	ArchivePaused Reason = "ArchivePaused"
	// OtherScheduleArchives: an older schedule of the cluster has spec.archive too.
	// Next: Remove spec.archive from one of them.
	OtherScheduleArchives Reason = "OtherScheduleArchives"
	// OtherTimelineWrites: another cluster has stored a backup or a segment under this cluster's name in the last two minutes.
	// Next: Suspend the schedules of the other cluster, or give it another store. Then follow BackupHealthy, if it stays False.
	OtherTimelineWrites Reason = "OtherTimelineWrites"
	// ArchiverChanged: (Event only) The Job of the archiver is created or deleted.
	ArchiverChanged Reason = "ArchiverChanged"
)
