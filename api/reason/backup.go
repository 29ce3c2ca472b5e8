package reason

// Reasons of an EtcdBackup. A failed one may also have the reason of its Job.
const (
	// NameReused: the backup is stored and verified, and is new. The store also has a backup from another EtcdBackup of this name.
	// Next: None. To use the other backup, find it with kubectl quorate backups.
	NameReused Reason = "NameReused"
	// MembersVolume: the backup would be written to a volume of the cluster itself.
	// Next: Use an EtcdBackupStore with another PVC.
	//
	// For an EtcdBackupSchedule: the PVC of the store is the volume of a member.
	// Next: Name another PVC.
	MembersVolume Reason = "MembersVolume"
	// StoreVolumeMissing: the PVC in the store's URL does not exist, or is being deleted.
	// Next: Create the PVC, or name another one.
	//
	// For an EtcdBackupSchedule: the PVC of the store does not exist, or is being deleted.
	// Next: Create the PVC, or name another one.
	StoreVolumeMissing Reason = "StoreVolumeMissing"
	// FindingData: the EtcdBackup was restored or copied, or the result of its Job is unknown. Quorate looks for its data in the store.
	// Next: Wait. If the store cannot be read, follow the advice in the message.
	FindingData Reason = "FindingData"
	// DataNotFound: the EtcdBackup was restored or copied, but the backup that it stands for is incomplete, missing or changed.
	// Next: Use another backup. To list them: kubectl quorate backups.
	DataNotFound Reason = "DataNotFound"
	// DataNotAdopted: deletion was requested, but the data is inherited, and the original EtcdBackup may still need it.
	// Next: Delete only the object, or adopt the data: docs/backup.md#how-older-backups-expire.
	DataNotAdopted Reason = "DataNotAdopted"
	// TooLate: a scheduled backup could not start within an hour of the time in its name. Nothing was saved.
	// Next: None. An active schedule makes the next backup under a new name.
	TooLate Reason = "TooLate"
	// Queued: the operator already runs as many backups as its limit allows.
	// Next: Wait, or raise the operator's flag --max-concurrent-backups: docs/fleet.md.
	Queued Reason = "Queued"
	// Starting: the backup's Job is being created.
	Starting Reason = "Starting"
	// Running: the backup's Job is running.
	Running Reason = "Running"
	// ClusterNotReady: the cluster is not formed yet, is hibernated, or does not answer the operator.
	// Next: Wait, wake the cluster, or follow the advice in its conditions.
	//
	// For an EtcdBackupSchedule: the cluster is not formed yet, or is hibernated.
	// Next: Wait, or wake the cluster.
	ClusterNotReady Reason = "ClusterNotReady"
	// DataReplaced: a restore replaced the cluster's data before the backup could start. Nothing was saved.
	// Next: To back up the restored data, create another EtcdBackup.
	DataReplaced Reason = "DataReplaced"
	// PodNotStarting: the pod of the backup's Job does not start, or its node is not ready.
	// Next: Fix the cause that the message names.
	PodNotStarting Reason = "PodNotStarting"
	// DeadlineExceeded: the backup took longer than spec.timeout.
	// Next: Raise spec.timeout, or fix the cause of the delay, then create another EtcdBackup.
	DeadlineExceeded Reason = "DeadlineExceeded"
	// Failed: the backup failed for another cause.
	// Next: Fix the cause that the message names, then create another EtcdBackup.
	//
	// For a Job: the Job failed for another reason.
	// Next: Fix the cause that the message names.
	Failed Reason = "Failed"
	// DeletionPending: the annotation etcd.quorate.dev/delete-data requests the deletion of the data. No Job is deleting it.
	// Next: None. If the deletion is blocked, follow the advice in the message.
	DeletionPending Reason = "DeletionPending"
	// WaitingForRestore: deletion was requested, but a restore still needs the data. It is deleted when the restore has finished.
	// Next: Wait. To keep the backup, remove the annotation etcd.quorate.dev/delete-data.
	WaitingForRestore Reason = "WaitingForRestore"
	// DeletionStarted: a Job is deleting the data, so part of it may be gone. Then the EtcdBackup is deleted.
	// Next: None. If the Job fails, follow the advice in the message.
	DeletionStarted Reason = "DeletionStarted"
	// DataPartlyDeleted: the deletion of the data was cancelled halfway. This is no longer a backup.
	// Next: Set the annotation etcd.quorate.dev/delete-data again, or delete the EtcdBackup.
	DataPartlyDeleted Reason = "DataPartlyDeleted"
	// BadAnnotation: the annotation etcd.quorate.dev/delete-data has an unknown value. Nothing is deleted.
	// Next: Set it to true, or remove it.
	BadAnnotation Reason = "BadAnnotation"
)
