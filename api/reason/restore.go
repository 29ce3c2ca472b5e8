package reason

// Reasons that only the condition of an EtcdRestore has.
const (
	// Complete: the cluster serves the restored data.
	Complete Reason = "Complete"
	// DryRun: spec.dryRun is true. The message describes the planned restore and the data that would be lost.
	// Next: Set spec.dryRun to false to start the restore.
	DryRun Reason = "DryRun"
	// DryRunBlocked: spec.dryRun is true, and the restore could not start or would have no effect.
	// Next: Fix the cause that the message names, or delete the EtcdRestore.
	DryRunBlocked Reason = "DryRunBlocked"
	// QuorumAvailable: the cluster has a quorum, so it needs no recovery from a survivor.
	// Next: Delete the EtcdRestore.
	QuorumAvailable Reason = "QuorumAvailable"
	// WaitingForOtherRestore: another EtcdRestore of this cluster runs first.
	// Next: Wait, or delete the other one.
	WaitingForOtherRestore Reason = "WaitingForOtherRestore"
	// WaitingForBackup: an earlier EtcdBackup of this cluster is still running. The restore would interrupt it.
	// Next: Wait, or delete that EtcdBackup.
	WaitingForBackup Reason = "WaitingForBackup"
	// ClusterNotFound: there is no EtcdCluster with this name.
	// Next: Create it, or delete the EtcdRestore and apply one with the right name.
	ClusterNotFound Reason = "ClusterNotFound"
	// AlreadyRestored: an EtcdRestore with this name has already completed. This one changes nothing.
	// Next: To restore again, use another name.
	AlreadyRestored Reason = "AlreadyRestored"
)
