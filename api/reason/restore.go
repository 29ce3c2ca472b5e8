package reason

// Reasons that only the condition of an EtcdRestore has.
const (
	// Complete: the cluster serves the restored data.
	//
	// For an EtcdBackup: the backup is stored and verified.
	Complete Reason = "Complete"
	// DryRun: spec.dryRun is true. The message describes the planned restore and the data that would be lost.
	// Next: Add spec.replacesTimeline and set spec.dryRun to false to start the restore.
	DryRun Reason = "DryRun"
	// DryRunBlocked: spec.dryRun is true, and the restore could not start or would have no effect.
	// Next: Fix the cause that the message names, or delete the EtcdRestore.
	DryRunBlocked Reason = "DryRunBlocked"
	// TimelineRequired: spec.replacesTimeline is not set, so nothing is changed.
	// Next: If you want to replace the cluster's current data, add the line that the message shows.
	TimelineRequired Reason = "TimelineRequired"
	// TimelineMismatch: the cluster is not on the timeline in spec.replacesTimeline. The EtcdRestore never runs.
	// Next: Delete the EtcdRestore, also from git. To replace the current data, apply a new one.
	TimelineMismatch Reason = "TimelineMismatch"
	// QuorumAvailable: the cluster had a quorum, so it needed no recovery from a survivor. The EtcdRestore never runs.
	// Next: Delete the EtcdRestore, also from git.
	QuorumAvailable Reason = "QuorumAvailable"
	// WaitingForOtherRestore: another EtcdRestore of this cluster runs first.
	// Next: Wait, or delete the other one.
	WaitingForOtherRestore Reason = "WaitingForOtherRestore"
	// WaitingForBackup: an earlier EtcdBackup of this cluster is still running. The restore would interrupt it.
	// Next: Wait, or delete that EtcdBackup.
	WaitingForBackup Reason = "WaitingForBackup"
	// ClusterNotFound: there is no EtcdCluster with this name.
	// Next: Create it, or delete the EtcdRestore and apply one with the right name.
	//
	// For an EtcdBackup: there is no EtcdCluster with this name.
	// Next: Create it, or delete the EtcdBackup.
	//
	// For an EtcdBackupSchedule: there is no EtcdCluster with this name. No backup is created or deleted.
	// Next: Create the cluster, or delete the schedule. Its backups stay.
	ClusterNotFound Reason = "ClusterNotFound"
	// AlreadyRestored: an EtcdRestore with this name has already replaced that timeline. This one never runs.
	// Next: Delete the EtcdRestore, also from git. To restore again, apply a new one.
	AlreadyRestored Reason = "AlreadyRestored"
)
