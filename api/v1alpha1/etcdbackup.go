package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdBackup is one backup of one cluster. It is complete once it is verified: read back
// from the store, or restored. Deleting the cluster does not delete the EtcdBackup.
// Deleting the EtcdBackup does not delete its data in the store. To delete both the object
// and its data, annotate it with etcd.quorate.dev/delete-data=true.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=etcdbackups,singular=etcdbackup,categories=quorate,scope=Namespaced
// +kubebuilder:subresource:status
// +kubebuilder:selectablefield:JSONPath=`.spec.clusterName`
// +kubebuilder:selectablefield:JSONPath=`.spec.external.secretName`
// +kubebuilder:printcolumn:name=Cluster,type=string,JSONPath=`.spec.clusterName`,description="The EtcdCluster that is backed up."
// +kubebuilder:printcolumn:name=External,type=string,priority=1,JSONPath=`.spec.external.secretName`,description="The Secret of the external etcd that is backed up."
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Complete")].reason`,description="Complete, the current step, or why it failed."
// +kubebuilder:printcolumn:name=Percent,type=integer,JSONPath=`.status.progress.percent`,description="How much of the database is copied, while the backup runs."
// +kubebuilder:printcolumn:name=Revision,type=integer,JSONPath=`.status.revision`,description="Every write up to this revision is in the backup."
// +kubebuilder:printcolumn:name=Size,type=string,JSONPath=`.status.displaySize`,description="Size of the database."
// +kubebuilder:printcolumn:name=Verified,type=string,JSONPath=`.status.verified`,description="How the backup was verified."
// +kubebuilder:printcolumn:name=Store,type=string,priority=1,JSONPath=`.status.storeName`,description="The EtcdBackupStore with the data."
// +kubebuilder:printcolumn:name=Timeline,type=string,priority=1,JSONPath=`.status.clusterID`,description="The timeline of the data."
// +kubebuilder:printcolumn:name=Started,type=date,priority=1,JSONPath=`.status.startTime`,description="Age of the data."
// +kubebuilder:printcolumn:name=Deletion,type=string,priority=1,JSONPath=`.status.deletionTime`,description="When retention deletes this expired backup, in UTC."
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`,description="Time since the object was created."
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 52",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must be at most 52 characters, because Jobs are named after it; choose a shorter name"
// +kubebuilder:validation:XValidation:rule="!self.metadata.name.contains('.')",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must not contain dots, because pods are named after it; use dashes"
type EtcdBackup struct {
	metav1.TypeMeta `json:",inline"`

	// Standard object metadata. The name has at most 52 characters and contains no
	// dots.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// What to back up, and where to store it.
	// +required
	Spec EtcdBackupSpec `json:"spec"`

	// Progress and result of the backup.
	// +kubebuilder:default={}
	// +optional
	Status EtcdBackupStatus `json:"status,omitzero"`
}

// EtcdBackupList is a list of EtcdBackup objects.
//
// +kubebuilder:object:root=true
type EtcdBackupList struct {
	metav1.TypeMeta `json:",inline"`

	// Standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// The backups.
	Items []EtcdBackup `json:"items"`
}

// EtcdBackupSpec specifies what to back up, and where to store it. Fields that determine
// the stored data are immutable.
//
// +kubebuilder:validation:XValidation:rule=`(has(self.clusterName) ? self.clusterName : "") == (has(oldSelf.clusterName) ? oldSelf.clusterName : "") && (has(self.storeName) ? self.storeName : "") == (has(oldSelf.storeName) ? oldSelf.storeName : "")`,message="spec.clusterName and spec.storeName are immutable, because a backup cannot be moved; create another EtcdBackup"
// +kubebuilder:validation:XValidation:rule=`(has(self.compression) ? self.compression : 'Zstd') == (has(oldSelf.compression) ? oldSelf.compression : 'Zstd') && (has(self.verification) ? self.verification : 'Hash') == (has(oldSelf.verification) ? oldSelf.verification : 'Hash')`,message="spec.compression and spec.verification are immutable, because the backup was written with them; create another EtcdBackup"
// +kubebuilder:validation:XValidation:rule=`has(self.clusterName) != has(self.external)`,message="set exactly one of spec.clusterName and spec.external"
// +kubebuilder:validation:XValidation:rule=`!has(self.external) || !has(oldSelf.external) || self.external == oldSelf.external`,fieldPath=".external",message="spec.external is immutable, because it says where the data comes from; create another EtcdBackup"
// +kubebuilder:validation:XValidation:rule=`!has(self.external) || has(self.external.verifyWith) || !has(self.verification) || self.verification != 'Restore'`,fieldPath=".external",message="verification Restore needs spec.external.verifyWith; set it to the minor release of that etcd, such as 3.6"
// +kubebuilder:validation:XValidation:rule=`!has(self.external) || has(self.storeName)`,fieldPath=".storeName",message="spec.storeName is required with spec.external, because there is no EtcdCluster to name the store; set it to an EtcdBackupStore"
type EtcdBackupSpec struct {
	// Name of the EtcdCluster to back up, in the same namespace. Set either this or `external`.
	// +kubebuilder:validation:Pattern=`^[^.]*$`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=52
	// +optional
	ClusterName string `json:"clusterName,omitempty"`

	// An etcd to back up that Quorate does not run. Set either this or `clusterName`.
	// +optional
	External *ExternalEtcd `json:"external,omitempty"`

	// Name of the EtcdBackupStore to write to, in the same namespace. The backup is encrypted and
	// signed as that store says. Default: `spec.storeName` of the EtcdCluster.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=52
	// +optional
	StoreName string `json:"storeName,omitempty"`

	// Whether to back up without a quorum, from the member with the most data. The backup then
	// lacks writes that only other members have. You can set this later, on a backup that is
	// waiting. Default: false; the backup waits for a quorum.
	// +optional
	WithoutQuorum bool `json:"withoutQuorum,omitempty"`

	BackupTemplate `json:",inline"`

	// What happens to the data when retention deletes this backup. Delete: the data is deleted
	// first. Retain: the data stays in the store. If you or another tool delete the object,
	// the data stays. Default: Retain.
	// +kubebuilder:default=Retain
	// +optional
	WhenExpired ExpiryPolicy `json:"whenExpired,omitempty"`
}

// BackupTemplate holds the settings that an EtcdBackup and a schedule's template have in
// common, apart from whenExpired.
type BackupTemplate struct {
	// How the backup is compressed: Zstd or None. Default: Zstd.
	// +kubebuilder:default=Zstd
	// +optional
	Compression BackupCompression `json:"compression,omitempty"`

	// How the backup is verified. Hash: Quorate reads it back from the store and compares it.
	// Restore: Quorate restores it from the store, starts etcd on it, and compares the hash of
	// its keys with the cluster's. Restore needs space on the node for twice the size of the
	// database. Default: Hash.
	// +kubebuilder:default=Hash
	// +optional
	Verification BackupVerification `json:"verification,omitempty"`

	// Time limit for the backup, including all attempts, such as 2h; between 1m and 240h.
	// Default: 6h.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1m') && seconds(self) <= seconds('240h')`,message="timeout must be between 1m and 240h, in days, hours, minutes and seconds such as 2h"
	// +optional
	Timeout *Duration `json:"timeout,omitempty"`

	// Maximum rate at which the database is read, in bytes per second, such as 64Mi; between
	// 1Mi and 1Ti. The same limit applies to reading the backup back. While the cluster is
	// busy, a backup slows down by itself, to 16Mi. Default: no limit.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="maxBytesPerSecond must be a whole number of bytes, with or without a suffix, such as 64Mi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('1Mi', '1Ti')`,message="maxBytesPerSecond must be between 1Mi and 1Ti, because etcd cannot reuse free pages while the database is read, so reading must not take too long"
	// +optional
	MaxBytesPerSecond *resource.Quantity `json:"maxBytesPerSecond,omitempty"`

	// Metadata, scheduling, resources and user of the pods of the backup's Jobs.
	// +optional
	Job JobTemplate `json:"job,omitzero"`
}

// BackupCompression is how a backup is compressed.
// +kubebuilder:validation:Enum=Zstd;None
type BackupCompression string

const (
	// CompressionZstd compresses with zstd.
	CompressionZstd BackupCompression = "Zstd"
	// CompressionNone stores the data uncompressed.
	CompressionNone BackupCompression = "None"
)

// BackupVerification is how a backup is verified.
// +kubebuilder:validation:Enum=Hash;Restore
type BackupVerification string

const (
	// VerificationHash reads the backup back from the store.
	VerificationHash BackupVerification = "Hash"
	// VerificationRestore restores the backup and starts etcd on it.
	VerificationRestore BackupVerification = "Restore"
)

// ExpiryPolicy specifies what happens to a backup's data when retention deletes the
// backup.
// +kubebuilder:validation:Enum=Retain;Delete
type ExpiryPolicy string

const (
	// ExpiryRetain leaves the data in the store.
	ExpiryRetain ExpiryPolicy = "Retain"
	// ExpiryDelete deletes the data from the store.
	ExpiryDelete ExpiryPolicy = "Delete"
)

// EtcdBackupStatus is the status of a backup. It does not change after the backup has
// completed or failed.
type EtcdBackupStatus struct {
	// The generation that the operator last observed. It is -1 until the operator first sees
	// the object, so that tools that wait for it do not report it as finished.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Whether the backup is complete and verified.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Cause and advice of each condition that has advice. Conditions with the same message share one entry.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=condition
	// +optional
	Diagnoses []Diagnosis `json:"diagnoses,omitempty"`

	// The copy of the database from the member to the store. Not set before and after it, nor for an external etcd.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// When the backup started.
	// +optional
	StartTime *metav1.Time `json:"startTime,omitempty"`

	// When the backup completed.
	// +optional
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`

	// Time taken to read the database, write it to the store and verify it, such as 1m30s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$`
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Duration *metav1.Duration `json:"duration,omitempty"`

	// The part of `duration` spent copying the database from the member to the store, such as
	// 45s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$`
	// +kubebuilder:validation:MaxLength=32
	// +optional
	SaveDuration *metav1.Duration `json:"saveDuration,omitempty"`

	// The part of `duration` spent reading the backup back from the store and comparing it.
	// The remaining time goes to hashing the cluster's keys and, with verification Restore, to
	// the restore.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$`
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ReadBackDuration *metav1.Duration `json:"readBackDuration,omitempty"`

	// Name of the EtcdBackupStore with which the backup started.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StoreName string `json:"storeName,omitempty"`

	// URL of that store. The data is read and deleted only through a store with this URL.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	StoreURL string `json:"storeURL,omitempty"`

	// Name of the EtcdBackupSchedule that made this backup. Unlike a label, the author of an
	// EtcdBackup cannot set it.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ScheduleName string `json:"scheduleName,omitempty"`

	// When the retention of that schedule deletes this backup: a day after no rule kept it any more.
	// Not set while a rule keeps it.
	// +optional
	DeletionTime *metav1.Time `json:"deletionTime,omitempty"`

	// URL of the data in the store.
	// +optional
	Location string `json:"location,omitempty"`

	// Every write up to this revision is in the backup.
	// +optional
	Revision int64 `json:"revision,omitempty"`

	// Size of the database, in bytes.
	// +optional
	SizeBytes int64 `json:"sizeBytes,omitempty"`

	// Size of the data in the store, after compression and encryption, in bytes.
	// +optional
	StoredSizeBytes int64 `json:"storedSizeBytes,omitempty"`

	// `sizeBytes` for people, such as 1.5GiB, because a column of `kubectl get` cannot format a
	// number. The format can change.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	DisplaySize string `json:"displaySize,omitempty"`

	// SHA-256 of the database, in hexadecimal digits.
	// +optional
	SHA256 string `json:"sha256,omitempty"`

	// etcd's hash of all keys, computed before the database was read. A restored cluster has
	// the same hash until it compacts its history.
	// +optional
	HashKV *BackupHashKV `json:"hashKV,omitempty"`

	// A second member that had the same data as the member that was backed up. Empty if there
	// is none, as in a single-member cluster.
	// +optional
	ConfirmedBy string `json:"confirmedBy,omitempty"`

	// How the backup was verified: Hash or Restore.
	// +optional
	Verified BackupVerification `json:"verified,omitempty"`

	// ID of the cluster, in hexadecimal digits.
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// The timeline of the data, as the manifest in the store records it.
	// +optional
	Timeline *Timeline `json:"timeline,omitempty"`

	// Version of etcd that wrote the data.
	// +optional
	EtcdVersion string `json:"etcdVersion,omitempty"`

	// The operator that manages this backup, as namespace/name.
	// +kubebuilder:validation:MaxLength=317
	// +optional
	Operator string `json:"operator,omitempty"`

	// The operator's private bookkeeping. It can change in any release: do not read or edit it.
	// +optional
	Record BackupRecord `json:"record,omitzero"`
}

// BackupRecord is the operator's private bookkeeping for an EtcdBackup.
type BackupRecord struct {
	// UID of the first Job of this backup. A later Job uses it to recognize data that is
	// already in the store.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	JobUID string `json:"jobUID,omitempty"`

	// True if a Job may have deleted part of the data.
	// +optional
	MaybePartlyDeleted bool `json:"maybePartlyDeleted,omitempty"`

	// True if the store has the object that exempts this backup from retention.
	// +optional
	Exempt bool `json:"exempt,omitempty"`

	// The pod settings that the backup's Job inherited from the EtcdCluster, without environment
	// variables. Jobs use them after the EtcdCluster was deleted.
	// +optional
	JobDefaults *PodTemplate `json:"jobDefaults,omitempty"`
}

// BackupHashKV is etcd's hash over all keys and their history, up to a revision.
type BackupHashKV struct {
	// The revision up to which the keys were hashed.
	// +required
	Revision int64 `json:"revision"`

	// The revision up to which the history was compacted. Hashes are comparable only if this
	// revision is the same.
	// +required
	CompactRevision int64 `json:"compactRevision"`

	// The 32-bit hash, as `etcdctl endpoint hashkv` prints it.
	// +required
	Hash int64 `json:"hash"`
}

// Types of the conditions of an EtcdBackup.
const (
	// ConditionComplete: True: the operation has finished. On an EtcdBackup: the backup is stored and verified. On an
	// EtcdRestore: the cluster serves the restored data.
	ConditionComplete = "Complete"
	// ConditionFailed: True: the backup or restore has failed permanently. The message gives the cause.
	ConditionFailed = "Failed"
	// ConditionDataDeleted: False: the data is being deleted, or cannot be deleted. The message has the details.
	ConditionDataDeleted = "DataDeleted"
	// ConditionAvailable: False: the data of a complete backup is missing in the store, or damaged.
	ConditionAvailable = "Available"
	// ConditionExempt: True: the store records that no retention deletes this backup. False: that record is being written or
	// removed, or cannot be. Only on a scheduled backup whose label etcd.quorate.dev/schedule was removed.
	ConditionExempt = "Exempt"
)
