package backupplan

import "github.com/quorate/quorate/internal/backup/backupformat"

// Action is what is to be done.
type Action string

// The actions; at most one is taken at a time.
const (
	// None: nothing.
	None Action = ""
	// Start creates the Job that makes the backup.
	Start Action = "Start"
	// Stop deletes the Job that makes the backup.
	Stop Action = "Stop"
	// Erase creates the Job that deletes the data.
	Erase Action = "Erase"
	// Remove deletes the object, once its data is deleted.
	Remove Action = "Remove"
)

// Reason says in one word how far a backup is, or why it does not get there. A
// Job's own reasons (snapshot.Result) are used besides these.
type Reason string

// The reasons.
const (
	// ReasonComplete: the backup is in the store, and verified.
	ReasonComplete Reason = "Complete"
	// ReasonStarting: the backup's Job is being created.
	ReasonStarting Reason = "Starting"
	// ReasonRunning: the backup's Job is running.
	ReasonRunning Reason = "Running"
	// ReasonClusterNotFound: there is no EtcdCluster with this name.
	// Next: Create it, or delete the EtcdBackup.
	ReasonClusterNotFound Reason = "ClusterNotFound"
	// ReasonClusterNotReady: the cluster is not formed yet, is hibernated, or does not answer the operator.
	// Next: Wait, wake the cluster, or do what its conditions say.
	ReasonClusterNotReady Reason = "ClusterNotReady"
	// ReasonQuorumLost: the cluster has no quorum, so a backup could lack acknowledged writes.
	// Next: Wait for a quorum, or set spec.withoutQuorum to save the data of one member.
	ReasonQuorumLost Reason = "QuorumLost"
	// ReasonDataReplaced: a restore replaced the cluster's data before the backup could start. Nothing was saved.
	// Next: To back up the restored data, make another EtcdBackup.
	ReasonDataReplaced Reason = "DataReplaced"
	// ReasonSecretInvalid: a Secret or ServiceAccount that the backup needs is missing, or lacks something.
	// Next: Correct what the message names.
	ReasonSecretInvalid Reason = "SecretInvalid"
	// ReasonMembersVolume: the backup would be written to a volume of the cluster itself.
	// Next: Make another EtcdBackup, with another PVC in spec.store.url.
	ReasonMembersVolume Reason = "MembersVolume"
	// ReasonPodTrouble: the pod of the backup's Job does not start, or its node is not ready.
	// Next: Fix what the message names.
	ReasonPodTrouble Reason = "PodNotStarting"
	// ReasonDeadline: the backup took longer than spec.deadline.
	// Next: Raise spec.deadline, or fix what made it slow, then make another EtcdBackup.
	ReasonDeadline Reason = "DeadlineExceeded"
	// ReasonFailed: the backup failed for another cause.
	// Next: Fix what the message names, then make another EtcdBackup.
	ReasonFailed Reason = "Failed"
	// ReasonDeletingData: the data is about to be deleted, as the annotation etcd.quorate.dev/delete-data asks.
	ReasonDeletingData Reason = "DeletingData"
	// ReasonInUse: the data is to be deleted, but a restore still needs it. It is deleted when the restore has ended.
	// Next: Wait. To keep the backup, remove the annotation etcd.quorate.dev/delete-data.
	ReasonInUse Reason = "WaitingForRestore"
	// ReasonErasing: a Job deletes the data. Then the EtcdBackup is deleted.
	// Next: None. If it fails, the message says what to do.
	ReasonErasing Reason = "ErasingData"
	// ReasonPartlyDeleted: the deletion of the data was cancelled halfway. This is no longer a backup.
	// Next: Set the annotation etcd.quorate.dev/delete-data again, or delete the EtcdBackup.
	ReasonPartlyDeleted Reason = "DataPartlyDeleted"
	// ReasonBadAnnotation: the annotation etcd.quorate.dev/delete-data has an unknown value. Nothing is deleted.
	// Next: Set it to true, or remove it.
	ReasonBadAnnotation Reason = "BadAnnotation"
)

// Decision is what is to be done, and what is to be shown.
type Decision struct {
	Action  Action
	Reason  Reason
	Message string
	// Outcome is set where the backup has come to its end, with what is known of
	// it.
	Outcome  Outcome
	Manifest *backupformat.Manifest
	// Warn: a person should look.
	Warn bool
}

// OfDeletion says whether it tells of the data's deletion, and not of the backup.
func (d Decision) OfDeletion() bool {
	return d.Reason == ReasonDeletingData || d.Reason == ReasonInUse || d.Reason == ReasonErasing || d.Reason == ReasonBadAnnotation
}
