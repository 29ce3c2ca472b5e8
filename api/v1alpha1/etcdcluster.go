package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdCluster is one etcd cluster. Quorate runs it as a StatefulSet of pods
// that embed the etcd server, and forms, secures, repairs and upgrades it.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=etcdclusters,singular=etcdcluster,shortName=etcd,categories=quorate,scope=Namespaced
// +kubebuilder:subresource:status
// +kubebuilder:selectablefield:JSONPath=`.status.clusterID`
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`,description="Whether a healthy quorum serves this generation."
// +kubebuilder:printcolumn:name=Quorum,type=string,JSONPath=`.status.quorum`,description="Healthy voters out of all voters."
// +kubebuilder:printcolumn:name=Leader,type=string,JSONPath=`.status.leader`,description="The leader's pod."
// +kubebuilder:printcolumn:name=Version,type=string,JSONPath=`.status.version`,description="The etcd version that every member has reached."
// +kubebuilder:printcolumn:name=Backup,type=string,JSONPath=`.status.conditions[?(@.type=="BackupHealthy")].status`,description="Whether the last backup is verified and recent."
// +kubebuilder:printcolumn:name=Reason,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`,description="Why the cluster is ready or not."
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`,description="Time since the object was created."
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 52",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must be at most 52 characters, because pod names add a suffix to it and a DNS label is limited to 63; choose a shorter name"
// +kubebuilder:validation:XValidation:rule="!self.metadata.name.contains('.')",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must not contain dots, because it becomes one label of each pod's DNS name; use dashes"
// +kubebuilder:validation:XValidation:rule="!self.metadata.name.matches('^[0-9]')",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must start with a letter, because a Service is named after it; put a letter first"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(oldSelf.spec.storage.storageClassName) || has(self.spec.storage.storageClassName)",fieldPath=".spec.storage",message="spec.storage.storageClassName cannot be removed, because the members' volumes use that class; set it back, or specify the class to move them to"
type EtcdCluster struct {
	metav1.TypeMeta `json:",inline"`

	// Standard object metadata. The name is part of each pod's DNS name, so it must have at
	// most 52 characters, start with a letter and contain no dots.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Desired state of the cluster. `replicas`, `version` and `storage` are enough for a
	// secure cluster.
	// +required
	Spec EtcdClusterSpec `json:"spec"`

	// Observed state of the cluster, and what Quorate is doing. It does not change while the
	// cluster is in a steady state.
	// +kubebuilder:default={}
	// +optional
	Status EtcdClusterStatus `json:"status,omitzero"`
}

// EtcdClusterList is a list of EtcdCluster objects.
//
// +kubebuilder:object:root=true
type EtcdClusterList struct {
	metav1.TypeMeta `json:",inline"`

	// Standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// The clusters.
	Items []EtcdCluster `json:"items"`
}

// EtcdClusterSpec is the desired state of a cluster.
//
// +kubebuilder:validation:XValidation:rule=`(has(self.tls) && has(self.tls.secretRefs)) == (has(oldSelf.tls) && has(oldSelf.tls.secretRefs)) && (!has(self.tls) || !has(self.tls.secretRefs) || self.tls.secretRefs == oldSelf.tls.secretRefs)`,fieldPath=".tls",message="spec.tls.secretRefs is immutable, because running members trust the CA that they started with: it cannot be added, changed or removed; set it back and renew the certificates in the Secrets, or create a new cluster and copy the data"
// +kubebuilder:validation:XValidation:rule=`!has(self.etcd) || !has(self.etcd.quotaBackend) || ![string(self.etcd.quotaBackend), string(self.storage.size)].all(q, q.matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')) || quantity(string(self.etcd.quotaBackend)).add(quantity('512Mi')).compareTo(quantity(string(self.storage.size))) <= 0`,fieldPath=".etcd",message="spec.etcd.quotaBackend must be at least 512Mi below spec.storage.size, which also holds the write-ahead log and snapshots; lower the quota or raise the size"
// +kubebuilder:validation:XValidation:rule=`has(self.storeName) || !has(self.bootstrap) || !has(self.bootstrap.restore) || has(self.bootstrap.restore.storeName) || has(self.bootstrap.restore.backupName) || has(self.bootstrap.restore.claimName)`,fieldPath=".storeName",message="spec.bootstrap.restore needs a store to read; set spec.storeName to an EtcdBackupStore"
type EtcdClusterSpec struct {
	// Number of voting members: 1, 3, 5, 7 or 9. Default: 3. A cluster works while more than
	// half of its members do: 3 members tolerate 1 failure, and 5 tolerate 2. Even numbers are
	// rejected, because the extra member adds no fault tolerance. You can change it at any
	// time, also with `kubectl scale`. Members join as learners and leave one at a time.
	// To stop all members, set `hibernated`.
	// +kubebuilder:validation:XValidation:rule=`self >= 1`,message="spec.replicas must be at least 1, because the members hold the data; to stop all pods and keep the data, set spec.hibernated to true or run kubectl quorate hibernate; to remove the cluster, delete the EtcdCluster, which keeps its volumes by default"
	// +kubebuilder:validation:XValidation:rule=`self <= 9`,message="spec.replicas must be at most 9, because every write waits for a majority of the members; use 3, 5, 7 or 9"
	// +kubebuilder:validation:XValidation:rule=`self != 2`,message="spec.replicas must be odd, because 2 members tolerate no failure, the same as 1; use 1 or 3"
	// +kubebuilder:validation:XValidation:rule=`self != 4`,message="spec.replicas must be odd, because 4 members tolerate only 1 failure, the same as 3; use 3 or 5"
	// +kubebuilder:validation:XValidation:rule=`self != 6`,message="spec.replicas must be odd, because 6 members tolerate only 2 failures, the same as 5; use 5 or 7"
	// +kubebuilder:validation:XValidation:rule=`self != 8`,message="spec.replicas must be odd, because 8 members tolerate only 3 failures, the same as 7; use 7 or 9"
	// +kubebuilder:default=3
	// +optional
	Replicas int32 `json:"replicas,omitempty"`

	// Version of etcd to run: a line such as "3.7", in quotes, or a patch such as "3.7.4". No default.
	// With a line, a new cluster gets the newest patch that Quorate publishes, and a running one takes
	// it with its next requested restart. If etcd cannot change to the version directly, the members
	// go through those in status.versionPath.
	// +kubebuilder:validation:XValidation:rule=`self.matches('^(0|[1-9][0-9]{0,2})[.](0|[1-9][0-9]{0,2})([.](0|[1-9][0-9]{0,3}))?$')`,message="spec.version must be major.minor or major.minor.patch, without a leading v"
	// +kubebuilder:validation:MaxLength=16
	// +required
	Version string `json:"version"`

	// Where each member stores its data.
	// +required
	Storage Storage `json:"storage"`

	// How clients and members authenticate. Default: mutual TLS on the client and peer ports,
	// with CAs that Quorate creates for this cluster only. `tls: {}` is the same as omitting
	// the field.
	// +optional
	TLS TLS `json:"tls,omitzero"`

	// etcd's own authentication, which EtcdUsers need. Default: Quorate leaves authentication
	// and all users as they are.
	// +optional
	Auth *Auth `json:"auth,omitempty"`

	// Which connections the cluster's NetworkPolicies allow, if the network enforces them.
	// Changing it restarts nothing. Default: any client can connect, and egress is left as it is.
	// +optional
	NetworkPolicy NetworkPolicy `json:"networkPolicy,omitzero"`

	// Settings of the etcd server. Default: etcd's own defaults, unless a field states
	// otherwise.
	// +optional
	Etcd EtcdConfiguration `json:"etcd,omitzero"`

	// How changes to the version, configuration or pod template are rolled out. Default: one
	// member at a time, without approval.
	// +optional
	Update Update `json:"update,omitzero"`

	// Maintenance of etcd's database: defragmentation, and what to do when it is full.
	// Changing it restarts nothing.
	// +optional
	Maintenance Maintenance `json:"maintenance,omitzero"`

	// What Quorate does when quorum is lost. Default: it waits for you.
	// +optional
	QuorumLoss QuorumLoss `json:"quorumLoss,omitzero"`

	// What to add to each member's pod: labels, annotations, scheduling,
	// resources, environment. Default: nothing.
	// +optional
	PodTemplate PodTemplate `json:"podTemplate,omitzero"`

	// Labels and annotations to add to every object that Quorate creates for this cluster,
	// including pods, PVCs, Secrets and Jobs. Changing them restarts nothing. Do not select
	// members by these labels: the pods of Jobs and drills have them too. Default: none.
	// +optional
	CommonMetadata Metadata `json:"commonMetadata,omitzero"`

	// Identity, environment and metadata of the Jobs that back up and restore this cluster.
	// Changes apply to new Jobs. Default: none.
	// +optional
	Jobs ClusterJobs `json:"jobs,omitzero"`

	// Name of the EtcdBackupStore of this cluster, in the same namespace. Backups, schedules, restores
	// and `bootstrap` use it unless they name another. Changing it restarts nothing. Default: none.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=52
	// +optional
	StoreName string `json:"storeName,omitempty"`

	// Source of the initial data. You can add, change and remove it at any time. It has no effect
	// on a cluster that has formed. Default: the cluster starts empty.
	// +optional
	Bootstrap *Bootstrap `json:"bootstrap,omitempty"`

	// Whether Quorate stops changing this cluster. Default: false. While true, etcd
	// keeps running and its status is reported, but nothing is repaired, scaled or
	// rolled out.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Whether to stop all pods and keep the volumes and certificates. Default: false. When you
	// set it back to false, the same cluster starts again with its data. A hibernated cluster
	// is never reported as Ready.
	// +optional
	Hibernated bool `json:"hibernated,omitempty"`
}

// UpdateMode specifies whether restarting the next member needs approval.
// +kubebuilder:validation:Enum=Automatic;Supervised
type UpdateMode string

const (
	// UpdateAutomatic restarts one member at a time, without approval.
	UpdateAutomatic UpdateMode = "Automatic"
	// UpdateSupervised stops before each member and waits for approval.
	UpdateSupervised UpdateMode = "Supervised"
)

// Update configures how changes are rolled out to the members.
type Update struct {
	// Automatic restarts one member at a time, as long as quorum is safe. Supervised pauses
	// before each serving member and names it in `status.pendingApproval`. To continue, run
	// `kubectl quorate approve`, or set the annotation etcd.quorate.dev/approve to the value there.
	// Default: Automatic.
	// +kubebuilder:default=Automatic
	// +optional
	Mode UpdateMode `json:"mode,omitempty"`

	// Set this to the current time, such as 2027-01-31T09:00:00Z, to restart all members in a
	// rollout. Each new value restarts each pod once, and at once: a time in the future schedules
	// nothing. Removing the field has no effect. Default: no restart.
	// +kubebuilder:validation:XValidation:rule=`string(self).startsWith('2')`,message="restartAfter must be in the years 2000 to 2999; use the current time"
	// +optional
	RestartAfter *metav1.Time `json:"restartAfter,omitempty"`
}

// Bootstrap specifies the source of a new cluster's initial data.
//
// +kubebuilder:validation:XValidation:rule=`has(self.restore) != has(self.from)`,message="spec.bootstrap must have either restore or from; to start empty, remove spec.bootstrap"
// +kubebuilder:validation:XValidation:rule=`!has(self.ifNoBackup) || self.ifNoBackup == 'Fail' || !has(self.restore) || !(has(self.restore.backupName) || has(self.restore.storedName) || has(self.restore.file))`,message="ifNoBackup: StartEmpty cannot be combined with backupName, storedName or file, because a backup that is named must exist; remove ifNoBackup"
type Bootstrap struct {
	// Start the cluster from a backup; `{}` is its newest one in `spec.storeName`.
	// A Job delivers the data to the members before any of
	// them starts. No member starts if the backup is corrupt, cannot be decrypted, or was
	// written by a newer etcd. If the PVCs of an earlier cluster with this name still exist, their
	// data is used. No client is served until you choose, if this field then names a backup or a moment that they were
	// not restored from, or if the store has a later timeline than the selected one. Default: start empty.
	// +optional
	Restore *BackupSelector `json:"restore,omitempty"`

	// Take over the data of a running etcd, with its revisions and leases. `kubectl quorate import`
	// sets and removes this field. The operator only reads that etcd, and the members wait until
	// the command has stopped its writes. Default: none.
	// +optional
	From *BootstrapSource `json:"from,omitempty"`

	// Settings of the pod that delivers the data of `restore` or `from`. Default: for a backup,
	// `spec.job` of its EtcdBackup, then that of its store; otherwise the settings of the members.
	// +optional
	Job *JobTemplate `json:"job,omitempty"`

	// What to do if the store answers that it has no backup of the cluster. With Fail, the cluster asks, and
	// the annotation etcd.quorate.dev/start-empty starts it empty. StartEmpty asks only if the store has backups with this
	// name whose cluster does not exist, and StartEmptyWithoutAsking never asks: both take a mistyped prefix for the first day.
	// A store that is down, refuses access or does not exist never counts as empty. Default: Fail.
	// +optional
	IfNoBackup NoBackupPolicy `json:"ifNoBackup,omitempty"`

	// Whether this cluster is a copy, such as staging: whenever it is created again, it starts from
	// `restore`, and not from its own newest backup. BackupHealthy then does not cover the bootstrap.
	// A copy never writes to the backups that it starts from. Default: false.
	// +optional
	Copy bool `json:"copy,omitempty"`
}

// NoBackupPolicy is what a new cluster does if its store has no backup of it.
// +kubebuilder:validation:Enum=Fail;StartEmpty;StartEmptyWithoutAsking
type NoBackupPolicy string

const (
	// NoBackupFail reports the cluster as Stalled, and starts no member until AnnotationStartEmpty allows that.
	NoBackupFail NoBackupPolicy = "Fail"
	// NoBackupStartEmpty forms an empty cluster, unless the store has backups with its name in a namespace without such a cluster.
	NoBackupStartEmpty NoBackupPolicy = "StartEmpty"
	// NoBackupStartEmptyWithoutAsking forms an empty cluster, whatever other namespaces have in the store.
	NoBackupStartEmptyWithoutAsking NoBackupPolicy = "StartEmptyWithoutAsking"
)

// AllowsEmptyStart reports whether a cluster with this policy may start without a backup.
func (p NoBackupPolicy) AllowsEmptyStart() bool {
	return p == NoBackupStartEmpty || p == NoBackupStartEmptyWithoutAsking
}

// HasConsentToStartEmpty reports whether AnnotationStartEmpty names this very object.
func (c *EtcdCluster) HasConsentToStartEmpty() bool {
	return c.UID != "" && c.Annotations[AnnotationStartEmpty] == string(c.UID)
}

// BackupSelector specifies the backup to restore. Without any field, that is the newest backup
// of this cluster in its store, and all later writes in its archive.
//
// +kubebuilder:validation:XValidation:rule=`[has(self.backupName), has(self.storedName), has(self.file), has(self.at), has(self.revision)].filter(isSet, isSet).size() <= 1`,message="the fields backupName, storedName, file, at and revision are mutually exclusive: each selects a backup; keep one of them"
// +kubebuilder:validation:XValidation:rule=`!has(self.backupName) || (!has(self.storeName) && !has(self.clusterName) && !has(self.clusterNamespace) && !has(self.exclude))`,message="the fields storeName, clusterName, clusterNamespace and exclude select a backup in a store; remove them when you use backupName"
// +kubebuilder:validation:XValidation:rule=`!has(self.claimName) || (has(self.file) && !has(self.storeName))`,message="claimName is the PVC that contains file; add file and remove storeName, or name an EtcdBackupStore in storeName instead"
// +kubebuilder:validation:XValidation:rule=`!has(self.allowUnprotected) || !self.allowUnprotected || has(self.backupName) || has(self.storedName) || has(self.file)`,message="allowUnprotected applies only to a backup that you name, because anyone who can write to the store can add a newer one; add backupName, storedName or file"
type BackupSelector struct {
	// Name of an EtcdBackup in the same namespace. No default.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	BackupName string `json:"backupName,omitempty"`

	// Name of the EtcdBackupStore to read, in the same namespace. Default: `spec.storeName` of
	// the EtcdCluster.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=52
	// +optional
	StoreName string `json:"storeName,omitempty"`

	// Name of a backup in the store, as NAME.UID. It needs no EtcdBackup. `kubectl quorate
	// backups -o wide` lists these names. Default: the newest backup.
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9][A-Za-z0-9._-]*$`
	// +kubebuilder:validation:MaxLength=215
	// +optional
	StoredName string `json:"storedName,omitempty"`

	// Name of the cluster whose backups in the store are used, or external.SECRETNAME for an etcd
	// that Quorate does not run. Default: the name of this cluster.
	// +kubebuilder:validation:Pattern=`^(external[.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=63
	// +optional
	ClusterName string `json:"clusterName,omitempty"`

	// Namespace of the cluster that was backed up. Default: this namespace.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=63
	// +optional
	ClusterNamespace string `json:"clusterNamespace,omitempty"`

	// Backups in the store that are never selected. Each entry is the ID of a timeline, the name of a backup as NAME.UID,
	// or the name of a segment, before which the archive then ends.
	// If timelines compete or the newest backup is unusable, nothing is restored, and a message shows what to list here.
	// The list can stay: a restored cluster has a new timeline, so its backups are not affected. Default: none.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Pattern=`^[A-Za-z0-9._-]+$`
	// +kubebuilder:validation:items:MaxLength=215
	// +listType=atomic
	// +optional
	Exclude []string `json:"exclude,omitempty"`

	// Whether to restore the named backup even if it lacks the encryption or the signature that
	// its store requires, as one from before they were turned on does. Default: false.
	// +optional
	AllowUnprotected bool `json:"allowUnprotected,omitempty"`

	// Name of a PersistentVolumeClaim that contains `file`, such as the volume of a member.
	// Default: the file is in the store.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ClaimName string `json:"claimName,omitempty"`

	// Name of a file in the store or on `claimName`: a snapshot from `etcdctl snapshot save` (plain, gzip, zstd or a zip of one file), or
	// data/member/snap/db on a copy of a member's volume. Default: none; the newest backup is
	// used, or the one that `at` selects.
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[^/\pC]+(/[^/\pC]+)*$')`,message="file must be a relative path such as snapshots/etcd.db, without an empty part or a control character"
	// +kubebuilder:validation:MaxLength=255
	// +optional
	File string `json:"file,omitempty"`

	// A time such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00.25+01:00. Restores all writes until then from the archive.
	// Without an archive, selects the newest backup that started at or before this time. Default: the newest state.
	// +kubebuilder:validation:Format=date-time
	// +kubebuilder:validation:XValidation:rule=`self.startsWith('2')`,message="at must be a time in the years 2000 to 2999, such as 2026-01-31T12:00:00Z"
	// +optional
	At string `json:"at,omitempty"`

	// Restores exactly this revision from the archive. Default: the newest state.
	// +kubebuilder:validation:Minimum=1
	// +optional
	Revision int64 `json:"revision,omitempty"`
}
