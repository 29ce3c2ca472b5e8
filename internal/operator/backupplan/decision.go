package backupplan

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Action is the change that the controller makes for an EtcdBackup.
type Action string

// A Decision has at most one of these actions.
const (
	// None changes nothing.
	None Action = ""
	// Start creates the Job that saves the backup.
	Start Action = "Start"
	// Find creates the Job that looks for the backup in the store.
	Find Action = "Find"
	// Stop deletes the Job that saves the backup.
	Stop Action = "Stop"
	// Erase creates the Job that deletes the data.
	Erase Action = "Erase"
	// Remove deletes the EtcdBackup after its data is deleted.
	Remove Action = "Remove"
)

// Reason is the condition reason for the progress of a backup, or for the problem that blocks it. A Decision may also
// carry the backupformat.Reason of a failed Job.
type Reason string

// Reasons in the conditions of an EtcdBackup.
const (
	// ReasonComplete: the backup is stored and verified.
	ReasonComplete Reason = "Complete"
	// ReasonNameReused is declared in api/reason, because the plugin uses it too.
	ReasonNameReused = Reason(reason.NameReused)
	// ReasonFinding: the EtcdBackup was restored or copied, or the result of its Job is unknown. Quorate looks for its data in the store.
	// Next: Wait. If the store cannot be read, follow the advice in the message.
	ReasonFinding Reason = "FindingData"
	// ReasonNotInherited: the EtcdBackup was restored or copied, but the backup that it stands for is incomplete, missing or changed.
	// Next: Use another backup. To list them: kubectl quorate backups.
	ReasonNotInherited Reason = "DataNotFound"
	// ReasonNotAdopted: deletion was requested, but the data is inherited, and the original EtcdBackup may still need it.
	// Next: Delete only the object, or adopt the data: docs/backup.md#how-older-backups-expire.
	ReasonNotAdopted Reason = "DataNotAdopted"
	// ReasonTooLate: a scheduled backup could not start within an hour of the time in its name. Nothing was saved.
	// Next: None. An active schedule makes the next backup under a new name.
	ReasonTooLate Reason = "TooLate"
	// ReasonQueued: the operator already runs as many backups as its limit allows.
	// Next: Wait, or raise the operator's flag --max-concurrent-backups: docs/fleet.md.
	ReasonQueued Reason = "Queued"
	// ReasonStarting: the backup's Job is being created.
	ReasonStarting Reason = "Starting"
	// ReasonRunning: the backup's Job is running.
	ReasonRunning Reason = "Running"
	// ReasonClusterNotFound: there is no EtcdCluster with this name.
	// Next: Create it, or delete the EtcdBackup.
	ReasonClusterNotFound Reason = "ClusterNotFound"
	// ReasonClusterNotReady: the cluster is not formed yet, is hibernated, or does not answer the operator.
	// Next: Wait, wake the cluster, or follow the advice in its conditions.
	ReasonClusterNotReady Reason = "ClusterNotReady"
	// ReasonQuorumLost: the cluster has no quorum, so a backup could lack acknowledged writes.
	// Next: Wait for a quorum, or set spec.withoutQuorum to save the data of one member.
	ReasonQuorumLost Reason = "QuorumLost"
	// ReasonDataReplaced: a restore replaced the cluster's data before the backup could start. Nothing was saved.
	// Next: To back up the restored data, create another EtcdBackup.
	ReasonDataReplaced Reason = "DataReplaced"
	// ReasonSecretInvalid: a Secret or ServiceAccount that the backup needs is missing or invalid.
	// Next: Correct the object that the message names.
	ReasonSecretInvalid Reason = "SecretInvalid"
	// ReasonStoreNotFound is declared in api/reason, because the plugin uses it too.
	ReasonStoreNotFound = Reason(reason.StoreNotFound)
	// ReasonStoreReadOnly is declared in api/reason, because the plugin uses it too.
	ReasonStoreReadOnly = Reason(reason.StoreReadOnly)
	// ReasonMembersVolume is declared in api/reason, because the plugin uses it too.
	ReasonMembersVolume = Reason(reason.MembersVolume)
	// ReasonStoreVolumeMissing is declared in api/reason, because the plugin uses it too.
	ReasonStoreVolumeMissing = Reason(reason.StoreVolumeMissing)
	// ReasonPodTrouble: the pod of the backup's Job does not start, or its node is not ready.
	// Next: Fix the cause that the message names.
	ReasonPodTrouble Reason = "PodNotStarting"
	// ReasonDeadline: the backup took longer than spec.deadline.
	// Next: Raise spec.deadline, or fix the cause of the delay, then create another EtcdBackup.
	ReasonDeadline Reason = "DeadlineExceeded"
	// ReasonFailed: the backup failed for another cause.
	// Next: Fix the cause that the message names, then create another EtcdBackup.
	ReasonFailed Reason = "Failed"
	// ReasonDeletingData: the data is about to be deleted, as the annotation etcd.quorate.dev/delete-data requests.
	// Next: None. If the deletion is blocked, follow the advice in the message.
	ReasonDeletingData Reason = "DeletingData"
	// ReasonInUse: deletion was requested, but a restore still needs the data. It is deleted when the restore has finished.
	// Next: Wait. To keep the backup, remove the annotation etcd.quorate.dev/delete-data.
	ReasonInUse Reason = "WaitingForRestore"
	// ReasonErasing: a Job is deleting the data. Then the EtcdBackup is deleted.
	// Next: None. If the Job fails, follow the advice in the message.
	ReasonErasing Reason = "ErasingData"
	// ReasonPartlyDeleted: the deletion of the data was cancelled halfway. This is no longer a backup.
	// Next: Set the annotation etcd.quorate.dev/delete-data again, or delete the EtcdBackup.
	ReasonPartlyDeleted Reason = "DataPartlyDeleted"
	// ReasonBadAnnotation: the annotation etcd.quorate.dev/delete-data has an unknown value. Nothing is deleted.
	// Next: Set it to true, or remove it.
	ReasonBadAnnotation Reason = "BadAnnotation"
)

// Decision is the next action for an EtcdBackup and the status to report. The zero value means that there is nothing to do.
type Decision struct {
	Action  Action
	Reason  Reason
	Message string
	// Outcome is set when the backup has finished. Manifest is set only with OutcomeComplete.
	Outcome  Outcome
	Manifest *backupformat.Manifest
	// Warn is true if the state needs the user's attention.
	Warn bool
}

// IsAboutDeletion reports whether the decision concerns the deletion of the data, and not the progress of the backup.
func (d Decision) IsAboutDeletion() bool {
	return d.Reason == ReasonDeletingData || d.Reason == ReasonInUse || d.Reason == ReasonErasing ||
		d.Reason == ReasonBadAnnotation || d.Reason == ReasonNotAdopted
}
