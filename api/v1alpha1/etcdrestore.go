package v1alpha1

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdRestore replaces the data of an existing EtcdCluster, once. The data comes from a
// backup or, if quorum is permanently lost, from one surviving member. The cluster keeps
// its name, its Services and its certificates. Until the cluster has formed again,
// deleting the EtcdRestore rolls the restore back.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=etcdrestores,singular=etcdrestore,categories=quorate,scope=Namespaced
// +kubebuilder:subresource:status
// +kubebuilder:selectablefield:JSONPath=`.spec.clusterName`
// +kubebuilder:selectablefield:JSONPath=`.status.completionTime`
// +kubebuilder:printcolumn:name=Cluster,type=string,JSONPath=`.spec.clusterName`,description="The EtcdCluster whose data is replaced."
// +kubebuilder:printcolumn:name=Source,type=string,JSONPath=`.spec.source`,description="Where the data comes from."
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Complete")].reason`,description="Complete, the current step, or what it is waiting for."
// +kubebuilder:printcolumn:name=Old-Volumes-Until,type=string,JSONPath=`.status.keptUntil`,description="Time until which the volumes with the old data are kept."
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`,description="Time since the object was created."
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 52",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must be at most 52 characters, because Jobs are named after it; choose a shorter name"
// +kubebuilder:validation:XValidation:rule="!self.metadata.name.contains('.')",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must not contain dots, because pods are named after it; use dashes"
type EtcdRestore struct {
	metav1.TypeMeta `json:",inline"`

	// Standard object metadata. The name has at most 52 characters and contains no
	// dots.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Which cluster to restore, and from what.
	// +required
	Spec EtcdRestoreSpec `json:"spec"`

	// Progress and result of the restore.
	// +kubebuilder:default={}
	// +optional
	Status EtcdRestoreStatus `json:"status,omitzero"`
}

// IsFinished reports whether the restore is complete, has failed permanently, or is being deleted.
func (r *EtcdRestore) IsFinished() bool {
	return r.DeletionTimestamp != nil || slices.ContainsFunc(r.Status.Conditions, func(c metav1.Condition) bool {
		return (c.Type == ConditionComplete || c.Type == ConditionFailed) && c.Status == metav1.ConditionTrue
	})
}

// HasExpired reports whether status.expiryTime has passed before the restore began.
func (r *EtcdRestore) HasExpired(now time.Time) bool {
	return r.Status.StartTime == nil && r.Status.ExpiryTime != nil && !now.Before(r.Status.ExpiryTime.Time)
}

// EtcdRestoreList is a list of EtcdRestore objects.
//
// +kubebuilder:object:root=true
type EtcdRestoreList struct {
	metav1.TypeMeta `json:",inline"`

	// Standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// The restores.
	Items []EtcdRestore `json:"items"`
}

// RestoreSourceType is where an EtcdRestore takes the data from.
// +kubebuilder:validation:Enum=Backup;Survivor
type RestoreSourceType string

const (
	// RestoreSourceBackup restores a backup.
	RestoreSourceBackup RestoreSourceType = "Backup"
	// RestoreSourceSurvivor recovers from the remaining member with the most complete log.
	RestoreSourceSurvivor RestoreSourceType = "Survivor"
)

// DefaultKeepOldFor is the default of spec.keepOldFor: how long the volumes with the old data are kept.
const DefaultKeepOldFor = 168 * time.Hour

// EtcdRestoreSpec specifies which cluster to restore, and from what. `clusterName`,
// `source` and `backup` are immutable. After creation, `dryRun` can be turned off, but not
// on, and `replacesClusterID` can be added, but not changed.
//
// +kubebuilder:validation:XValidation:rule=`self.source == 'Backup' ? has(self.backup) : !has(self.backup)`,fieldPath=".backup",message="spec.backup is required with source Backup and not allowed otherwise; specify it, or remove it for source Survivor"
// +kubebuilder:validation:XValidation:rule=`self.source == 'Survivor' || !has(self.lostMembers)`,fieldPath=".lostMembers",message="spec.lostMembers is only allowed with source Survivor; remove it"
// +kubebuilder:validation:XValidation:rule=`self.source == 'Backup' || !has(self.job)`,fieldPath=".job",message="spec.job is only allowed with source Backup, because no Job runs otherwise; remove it"
// +kubebuilder:validation:XValidation:rule=`self.clusterName == oldSelf.clusterName && self.source == oldSelf.source`,message="spec.clusterName and spec.source are immutable; create another EtcdRestore"
// +kubebuilder:validation:XValidation:rule=`has(self.backup) == has(oldSelf.backup) && (!has(self.backup) || (has(self.backup.backupName) ? has(oldSelf.backup.backupName) && self.backup.backupName == oldSelf.backup.backupName : !has(oldSelf.backup.backupName)) && (has(self.backup.storeName) ? has(oldSelf.backup.storeName) && self.backup.storeName == oldSelf.backup.storeName : !has(oldSelf.backup.storeName)) && (has(self.backup.clusterName) ? has(oldSelf.backup.clusterName) && self.backup.clusterName == oldSelf.backup.clusterName : !has(oldSelf.backup.clusterName)) && (has(self.backup.clusterNamespace) ? has(oldSelf.backup.clusterNamespace) && self.backup.clusterNamespace == oldSelf.backup.clusterNamespace : !has(oldSelf.backup.clusterNamespace)) && (has(self.backup.exclude) ? has(oldSelf.backup.exclude) && self.backup.exclude == oldSelf.backup.exclude : !has(oldSelf.backup.exclude)) && (has(self.backup.storedName) ? has(oldSelf.backup.storedName) && self.backup.storedName == oldSelf.backup.storedName : !has(oldSelf.backup.storedName)) && (has(self.backup.claimName) ? has(oldSelf.backup.claimName) && self.backup.claimName == oldSelf.backup.claimName : !has(oldSelf.backup.claimName)) && (has(self.backup.file) ? has(oldSelf.backup.file) && self.backup.file == oldSelf.backup.file : !has(oldSelf.backup.file)) && (has(self.backup.at) ? has(oldSelf.backup.at) && self.backup.at == oldSelf.backup.at : !has(oldSelf.backup.at)) && (has(self.backup.revision) ? has(oldSelf.backup.revision) && self.backup.revision == oldSelf.backup.revision : !has(oldSelf.backup.revision)) && (has(self.backup.allowUnprotected) && self.backup.allowUnprotected) == (has(oldSelf.backup.allowUnprotected) && oldSelf.backup.allowUnprotected))`,fieldPath=".backup",message="spec.backup is immutable, because the restore may have already started; create another EtcdRestore"
// +kubebuilder:validation:XValidation:rule=`!(has(self.dryRun) && self.dryRun) || (has(oldSelf.dryRun) && oldSelf.dryRun)`,fieldPath=".dryRun",message="spec.dryRun cannot be set later, because the restore may have already started; to cancel it, delete the EtcdRestore"
// +kubebuilder:validation:XValidation:rule=`!has(oldSelf.replacesClusterID) || has(self.replacesClusterID) && self.replacesClusterID == oldSelf.replacesClusterID`,fieldPath=".replacesClusterID",message="spec.replacesClusterID is immutable once it is set; create another EtcdRestore"
type EtcdRestoreSpec struct {
	// Name of the EtcdCluster whose data is replaced, in the same namespace. No
	// default.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=52
	// +required
	ClusterName string `json:"clusterName"`

	// `status.clusterID` of the EtcdCluster whose data is replaced. Every restore gives the
	// cluster a new ID, so an outdated EtcdRestore cannot replace newer data: it fails
	// permanently. Without this field nothing is changed, and the condition Complete shows the
	// line to add. A dry run does not need it. No default.
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:Pattern=`^[1-9a-f][0-9a-f]{0,15}$`
	// +optional
	ReplacesClusterID string `json:"replacesClusterID,omitempty"`

	// Where the data comes from. Backup: the backup specified in `backup`; all pods are
	// stopped, and the cluster is formed again on new volumes. Survivor: the remaining member
	// with the most complete log; fails permanently if the cluster has a quorum. No default.
	// +required
	Source RestoreSourceType `json:"source"`

	// The backup to restore, for source Backup; `{}` is the newest one in the cluster's store. No default.
	// +optional
	Backup *BackupSelector `json:"backup,omitempty"`

	// Settings of the pods that read the backup, for source Backup. After a change, delete the
	// existing Job, and Quorate recreates it. Default: `spec.job` of the EtcdBackup, then that of
	// the store, then the settings of the members.
	// +optional
	Job *JobTemplate `json:"job,omitempty"`

	// IDs of permanently lost members, as etcd prints them, for source Survivor. Only needed
	// for members that Quorate cannot prove to be lost. They must never run again.
	// Default: none.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=16
	// +kubebuilder:validation:items:Pattern=`^[0-9a-f]{1,16}$`
	// +listType=set
	// +optional
	LostMembers []string `json:"lostMembers,omitempty"`

	// How long the volumes with the old data are kept after the cluster is Ready again, such
	// as 3d; at most 8760h. No effect with source Survivor: that member keeps its volume, and
	// the PVCs of lost members are deleted. Default: 168h.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) <= seconds('8760h')`,message="keepOldFor must be at most 8760h, in days, hours, minutes and seconds such as 72h"
	// +optional
	KeepOldFor *Duration `json:"keepOldFor,omitempty"`

	// Only report what the restore would do, and what may be lost. Default: false.
	// +optional
	DryRun bool `json:"dryRun,omitempty"`
}

// EtcdRestoreStatus is the status of a restore.
type EtcdRestoreStatus struct {
	// The generation that the operator last observed. It is -1 until the operator first sees
	// the object, so that tools that wait for it do not report it as finished.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Whether the restore is complete, and its progress.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Cause and advice of each condition that has advice. Conditions with the same message share one entry.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=condition
	// +optional
	Diagnoses []Diagnosis `json:"diagnoses,omitempty"`

	// The current step. Absent unless the restore is running or is the next to run.
	// +optional
	Progress *RestoreProgress `json:"progress,omitempty"`

	// When the restore fails permanently, unless it can begin before. It is ten minutes after
	// the restore became blocked while the cluster served. Absent while the backup is verified,
	// a running backup is awaited or the cluster is down, and once the restore has begun.
	// +optional
	ExpiryTime *metav1.Time `json:"expiryTime,omitempty"`

	// When the cluster was stopped for the restore.
	// +optional
	StartTime *metav1.Time `json:"startTime,omitempty"`

	// When the cluster was Ready again.
	// +optional
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`

	// The cluster's ID before the restore, as etcd prints it. For a dry run, the value
	// for `spec.replacesClusterID`.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	FormerClusterID string `json:"formerClusterID,omitempty"`

	// The cluster's ID after the restore.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// The highest known revision before the restore. 0 means unknown.
	// +optional
	LastRevision int64 `json:"lastRevision,omitempty"`

	// The time and revision of the restored data, or of the data that a dry run has selected.
	// Absent if a backup or file was named.
	// +optional
	Reached *RestorePoint `json:"reached,omitempty"`

	// Time until which the volumes with the old data are kept. To change it, edit the
	// annotation etcd.quorate.dev/kept-until on their PVCs.
	// +optional
	KeptUntil *metav1.Time `json:"keptUntil,omitempty"`
}

// RestoreStep is a step of an EtcdRestore.
// +kubebuilder:validation:Enum=Checking;Stopping;Restoring;Starting
type RestoreStep string

// The steps of an EtcdRestore, in order.
const (
	// RestoreStepChecking verifies the backup, or determines which members are lost.
	RestoreStepChecking RestoreStep = "Checking"
	// RestoreStepStopping stops the members.
	RestoreStepStopping RestoreStep = "Stopping"
	// RestoreStepRestoring copies the backup to new volumes, or makes the survivor a new cluster.
	RestoreStepRestoring RestoreStep = "Restoring"
	// RestoreStepStarting waits until all members serve.
	RestoreStepStarting RestoreStep = "Starting"
)

// RestoreProgress is the progress of an EtcdRestore.
type RestoreProgress struct {
	// Checking, Stopping, Restoring or Starting, in this order.
	// +required
	Step RestoreStep `json:"step"`

	// How much of the step is done. Only the step Restoring has bytes and a time.
	Progress `json:",inline"`
}

// RestorePoint is the past state of a cluster that a restore has reached.
type RestorePoint struct {
	// When the cluster had this state, in UTC. Without the archive, when the backup started.
	// +kubebuilder:validation:XValidation:rule=`self.matches('[.][0-9]{6}Z$')`,message="time must be in UTC with six decimal places, such as 2026-01-31T12:00:00.250000Z"
	// +optional
	Time metav1.MicroTime `json:"time,omitzero"`

	// The last revision that is restored. Without the archive, a lower bound.
	// +required
	Revision int64 `json:"revision"`

	// Whether the archive was used. Otherwise only a backup is restored, which can be older than `at`.
	// +optional
	FromArchive bool `json:"fromArchive,omitempty"`

	// Name of the last segment of the archive that was merged into the backup.
	// +kubebuilder:validation:MaxLength=215
	// +optional
	LastSegment string `json:"lastSegment,omitempty"`

	// Name of a backup that was not used because it has another history than the archive, as after a volume was reverted.
	// +kubebuilder:validation:MaxLength=215
	// +optional
	OtherHistory string `json:"otherHistory,omitempty"`
}

// RestoreRecord is the record of an EtcdRestore in the status of an EtcdCluster.
type RestoreRecord struct {
	// Name of the EtcdRestore.
	// +kubebuilder:validation:MaxLength=63
	// +required
	Name string `json:"name"`

	// UID of the EtcdRestore. A new object with the same name is a different restore.
	// +kubebuilder:validation:MaxLength=64
	// +required
	UID string `json:"uid"`

	// Source of the data: Backup or Survivor.
	// +required
	Source RestoreSourceType `json:"source"`

	// Name in the store of the backup that was verified for this restore. The restore uses
	// this backup even if a newer one appears.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Backup string `json:"backup,omitempty"`

	// SHA-256 of the verified database, in hexadecimal digits.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	SHA256 string `json:"sha256,omitempty"`

	// The time and revision of the restored data. Absent if a backup or file was named.
	// +optional
	Reached *RestorePoint `json:"reached,omitempty"`

	// Whether anyone who can write to the store could have made the backup.
	// +optional
	OriginUnchecked bool `json:"originUnchecked,omitempty"`

	// ID of the member that the cluster is recovered from, for source Survivor. Once it is
	// set, the restore cannot be rolled back.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Survivor string `json:"survivor,omitempty"`

	// The epoch of the new volumes: see `status.record.epoch`.
	// +optional
	Epoch int32 `json:"epoch,omitempty"`

	// The epoch before the restore. The cluster rolls back to this epoch and to
	// `formerClusterID` if the EtcdRestore is deleted before the cluster has formed again.
	// +optional
	FormerEpoch int32 `json:"formerEpoch,omitempty"`

	// The cluster's ID before the restore.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	FormerClusterID string `json:"formerClusterID,omitempty"`

	// The highest revision observed before the restore.
	// +optional
	LastRevision int64 `json:"lastRevision,omitempty"`

	// When the restore started.
	// +optional
	StartTime *metav1.Time `json:"startTime,omitempty"`

	// When the cluster was Ready again.
	// +optional
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`
}
