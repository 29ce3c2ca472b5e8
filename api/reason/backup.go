package reason

// Reasons of an EtcdBackup. A failed one may also have the reason of its Job.
const (
	// NameReused: the backup is stored and verified, and is new. The store also has a backup from another EtcdBackup of this name.
	NameReused Reason = "NameReused"
	// MembersVolume: the backup would be written to a volume of the cluster itself.
	//
	// For an EtcdBackupSchedule: the PVC of the store is the volume of a member.
	MembersVolume Reason = "MembersVolume"
	// StoreVolumeMissing: the PVC in the store's URL does not exist, or is being deleted.
	//
	// For an EtcdBackupSchedule: the PVC of the store does not exist, or is being deleted.
	StoreVolumeMissing Reason = "StoreVolumeMissing"
	// FindingData: the EtcdBackup was restored or copied, or the result of its Job is unknown. Quorate looks for its data in the store.
	FindingData Reason = "FindingData"
	// DataNotFound: the EtcdBackup was restored or copied, but the backup that it stands for is incomplete, missing or changed.
	DataNotFound Reason = "DataNotFound"
	// DataNotAdopted: deletion was requested, but the data is inherited, and the original EtcdBackup may still need it.
	DataNotAdopted Reason = "DataNotAdopted"
	// TooLate: a scheduled backup could not start within an hour of the time in its name. Nothing was saved.
	// An active schedule makes the next backup under a new name.
	TooLate Reason = "TooLate"
	// Queued: the operator already runs as many backups as --max-concurrent-backups allows.
	Queued Reason = "Queued"
	// Starting: the backup's Job is being created.
	Starting Reason = "Starting"
	// Running: the backup's Job is running.
	Running Reason = "Running"
	// ClusterNotReady: the cluster is not formed yet, is hibernated, or does not answer the operator.
	//
	// For an EtcdBackupSchedule: the cluster is not formed yet, or is hibernated.
	ClusterNotReady Reason = "ClusterNotReady"
	// DataReplaced: a restore replaced the cluster's data before the backup could start. Nothing was saved.
	DataReplaced Reason = "DataReplaced"
	// PodNotStarting: the pod of the backup's Job does not start, or its node is not ready.
	PodNotStarting Reason = "PodNotStarting"
	// DeadlineExceeded: the backup took longer than spec.timeout.
	DeadlineExceeded Reason = "DeadlineExceeded"
	// Failed: the backup failed for another cause.
	//
	// For a Job: the Job failed for another reason.
	Failed Reason = "Failed"
	// DeletionPending: the annotation etcd.quorate.dev/delete-data requests the deletion of the data. No Job is deleting it.
	DeletionPending Reason = "DeletionPending"
	// WaitingForRestore: deletion was requested, but a restore still needs the data. It is deleted when the restore has finished.
	WaitingForRestore Reason = "WaitingForRestore"
	// DeletionStarted: a Job is deleting the data, so part of it may be gone. Then the EtcdBackup is deleted.
	DeletionStarted Reason = "DeletionStarted"
	// DataPartlyDeleted: the deletion of the data was cancelled halfway. This is no longer a backup.
	DataPartlyDeleted Reason = "DataPartlyDeleted"
	// BadAnnotation: the annotation etcd.quorate.dev/delete-data has an unknown value. Nothing is deleted.
	BadAnnotation Reason = "BadAnnotation"
)
