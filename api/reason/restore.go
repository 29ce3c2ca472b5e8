package reason

// Reasons that only the condition of an EtcdRestore has.
const (
	// Complete: the cluster serves the restored data.
	//
	// For an EtcdBackup: the backup is stored and verified.
	Complete Reason = "Complete"
	// DryRun: spec.dryRun is true. The message describes the planned restore and the data that would be lost.
	DryRun Reason = "DryRun"
	// DryRunBlocked: spec.dryRun is true, and the restore could not start or would have no effect.
	DryRunBlocked Reason = "DryRunBlocked"
	// ClusterIDRequired: spec.replacesClusterID is not set, so nothing is changed.
	ClusterIDRequired Reason = "ClusterIDRequired"
	// ClusterIDMismatch: spec.replacesClusterID is not the ID of the cluster. The EtcdRestore never runs.
	ClusterIDMismatch Reason = "ClusterIDMismatch"
	// QuorumAvailable: the cluster had a quorum, so it needed no recovery from a survivor. The EtcdRestore never runs.
	QuorumAvailable Reason = "QuorumAvailable"
	// WaitingForOtherRestore: another EtcdRestore of this cluster runs first.
	WaitingForOtherRestore Reason = "WaitingForOtherRestore"
	// WaitingForBackup: an earlier EtcdBackup of this cluster is still running. The restore would interrupt it.
	WaitingForBackup Reason = "WaitingForBackup"
	// ClusterNotFound: there is no EtcdCluster with this name.
	//
	// For an EtcdBackup: there is no EtcdCluster with this name.
	//
	// For an EtcdBackupSchedule: there is no EtcdCluster with this name. No backup is created or deleted.
	ClusterNotFound Reason = "ClusterNotFound"
	// AlreadyRestored: an EtcdRestore with this name has already replaced the data with that cluster ID, according to the
	// timeline or to the mark on the old volumes. This one never runs.
	AlreadyRestored Reason = "AlreadyRestored"
	// RestoreExpired: the EtcdRestore could not begin for ten minutes while the cluster served. It never runs.
	RestoreExpired Reason = "RestoreExpired"
)
