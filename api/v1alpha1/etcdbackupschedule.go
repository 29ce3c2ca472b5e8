package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// EtcdBackupSchedule creates EtcdBackups of one cluster on a schedule, and deletes those
// that its retention rules do not keep. Deleting the schedule does not delete its backups.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=etcdbackupschedules,singular=etcdbackupschedule,categories=quorate,scope=Namespaced
// +kubebuilder:subresource:status
// +kubebuilder:selectablefield:JSONPath=`.spec.clusterName`
// +kubebuilder:selectablefield:JSONPath=`.spec.external.secretName`
// +kubebuilder:printcolumn:name=Cluster,type=string,JSONPath=`.spec.clusterName`,description="The EtcdCluster that is backed up."
// +kubebuilder:printcolumn:name=External,type=string,priority=1,JSONPath=`.spec.external.secretName`,description="The Secret of the external etcd that is backed up."
// +kubebuilder:printcolumn:name=Schedule,type=string,JSONPath=`.spec.schedule`,description="The schedule, in cron format."
// +kubebuilder:printcolumn:name=Suspend,type=boolean,JSONPath=`.spec.suspend`,description="Whether the schedule is suspended."
// +kubebuilder:printcolumn:name=Last Success,type=date,JSONPath=`.status.lastSuccessfulTime`,description="Time since a backup of this schedule last completed and was verified."
// +kubebuilder:printcolumn:name=Next,type=string,JSONPath=`.status.nextScheduleTime`,description="When the next backup starts, in UTC."
// +kubebuilder:printcolumn:name=Reason,type=string,JSONPath=`.status.conditions[?(@.type=="Scheduled")].reason`,description="Scheduled, or why the schedule is idle or does not work."
// +kubebuilder:printcolumn:name=Drill,type=string,JSONPath=`.status.lastDrill.result`,description="Result of the last drill: Equal, or what is wrong."
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`,description="Time since the object was created."
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 52",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must be at most 52 characters, because backups are named after it; choose a shorter name"
// +kubebuilder:validation:XValidation:rule="!self.metadata.name.contains('.')",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must not contain dots, because backups are named after it; use dashes"
type EtcdBackupSchedule struct {
	metav1.TypeMeta `json:",inline"`

	// Standard object metadata. The name has at most 52 characters and contains no dots. Each
	// backup is named after the schedule and the scheduled time in UTC, such as
	// nightly-202611280230. In backup names, a schedule name longer than 39 characters is
	// shortened.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// What to back up, when, where to store it, and how long to keep it.
	// +required
	Spec EtcdBackupScheduleSpec `json:"spec"`

	// The last and the next runs.
	// +kubebuilder:default={}
	// +optional
	Status EtcdBackupScheduleStatus `json:"status,omitzero"`
}

// EtcdBackupScheduleList is a list of EtcdBackupSchedule objects.
//
// +kubebuilder:object:root=true
type EtcdBackupScheduleList struct {
	metav1.TypeMeta `json:",inline"`

	// Standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// The schedules.
	Items []EtcdBackupSchedule `json:"items"`
}

// EtcdBackupScheduleSpec specifies what to back up, when, where to store it, and how long
// to keep it. Only one backup runs at a time. Runs that become due meanwhile are combined
// into one backup, which starts afterwards. Missed runs are also combined into one.
//
// +kubebuilder:validation:XValidation:rule=`(has(self.clusterName) ? self.clusterName : "") == (has(oldSelf.clusterName) ? oldSelf.clusterName : "")`,message="spec.clusterName is immutable, because retention counts the backups of one cluster; create another EtcdBackupSchedule"
// +kubebuilder:validation:XValidation:rule=`has(self.clusterName) != has(self.external)`,message="set exactly one of spec.clusterName and spec.external"
// +kubebuilder:validation:XValidation:rule=`!has(self.external) || !has(oldSelf.external) || self.external.secretName == oldSelf.external.secretName`,fieldPath=".external.secretName",message="spec.external.secretName is immutable, because retention counts the backups under this name; create another EtcdBackupSchedule"
// +kubebuilder:validation:XValidation:rule=`!has(self.external) || has(self.external.verifyWith) || !has(self.template.verification) || self.template.verification != 'Restore'`,fieldPath=".external",message="verification Restore needs spec.external.verifyWith; set it to the minor release of that etcd, such as 3.6"
// +kubebuilder:validation:XValidation:rule=`!has(self.external) || has(self.storeName)`,fieldPath=".storeName",message="spec.storeName is required with spec.external, because there is no EtcdCluster to name the store; set it to an EtcdBackupStore"
// +kubebuilder:validation:XValidation:rule=`!has(self.external) || !has(self.archive)`,fieldPath=".archive",message="spec.archive cannot be used with spec.external, because only members that Quorate runs serve their writes; remove spec.archive"
type EtcdBackupScheduleSpec struct {
	// Name of the EtcdCluster to back up, in the same namespace. Set either this or `external`.
	// +kubebuilder:validation:Pattern=`^[^.]*$`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=52
	// +optional
	ClusterName string `json:"clusterName,omitempty"`

	// An etcd to back up that Quorate does not run. Set either this or `clusterName`.
	// +optional
	External *ExternalEtcd `json:"external,omitempty"`

	// Name of the EtcdBackupStore to write to, in the same namespace. After a change of the store,
	// the schedule makes a backup at once. Default: `spec.storeName` of the EtcdCluster.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=52
	// +optional
	StoreName string `json:"storeName,omitempty"`

	// When backups run, in five-field cron format (minute, hour, day of month, month, day of
	// week), such as `30 2 * * *`, or one of @hourly, @daily, @weekly, @monthly and @yearly. A
	// change applies only to future runs. No default.
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule=`self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|[0-9A-Za-z*?,/-]+( +[0-9A-Za-z*?,/-]+){4})$')`,message="spec.schedule must have five cron fields (minute, hour, day of month, month, day of week), such as `30 2 * * *`, or be one of @hourly, @daily, @weekly, @monthly and @yearly; correct it"
	// +required
	Schedule string `json:"schedule"`

	// IANA name of the time zone for the schedule and for the day boundaries of retention,
	// such as Europe/Berlin. A time that occurs twice when clocks go back runs once. A time
	// that is skipped when clocks go forward runs right after the change. Default: UTC.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule=`self.matches('^[A-Za-z0-9+_/-]*$') && self != 'Local'`,message="spec.timeZone must be an IANA name such as Europe/Berlin; correct it, or omit it for UTC"
	// +optional
	TimeZone string `json:"timeZone,omitempty"`

	// Whether the schedule is suspended: no backup is created or deleted, and nothing is archived. When you set it back
	// to false, it continues with the next run and skips the missed runs. Default: false.
	// +optional
	Suspend bool `json:"suspend,omitempty"`

	// Whether to create the first backup as soon as the cluster is formed. Default: false.
	// +optional
	Immediate bool `json:"immediate,omitempty"`

	// Maximum delay of each run, such as 10m; between 1s and 24h. It spreads out schedules
	// that have the same times. Each schedule always uses the same delay within this limit.
	// Default: no delay.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1s') && seconds(self) <= seconds('24h')`,message="spec.jitter must be between 1s and 24h, in days, hours, minutes and seconds such as 10m"
	// +optional
	Jitter *Duration `json:"jitter,omitempty"`

	// How late a backup may start, such as 2h; between 1m and 8760h. A run that is later than
	// this is skipped. Default: no deadline; missed runs result in one backup.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1m') && seconds(self) <= seconds('8760h')`,message="spec.startingDeadline must be between 1m and 8760h, in days, hours, minutes and seconds such as 2h"
	// +optional
	StartingDeadline *Duration `json:"startingDeadline,omitempty"`

	// Which backups are kept. Default: all.
	// +optional
	Retention *BackupRetention `json:"retention,omitempty"`

	// Settings of each backup. A change applies to new backups. Default: the default of each field.
	// +kubebuilder:default={}
	// +optional
	Template ScheduledBackupTemplate `json:"template,omitzero"`

	// Also stores every write between the backups, so that the cluster can be restored to any
	// moment. `{}` turns it on. It runs one more pod, with the settings of `template`. If several
	// schedules of a cluster set this, only the oldest archives. `{disabled: true}` turns it off.
	// Default: on if the cluster's `spec.bootstrap` recovers from this store and is no copy, no other schedule
	// of the cluster has this field, and the store is not a ReadWriteOncePod PVC. Otherwise off.
	// +optional
	Archive *Archive `json:"archive,omitempty"`

	// Regular drills: the newest backup is restored into a temporary cluster and
	// compared. Default: none.
	// +optional
	Drill *BackupDrill `json:"drill,omitempty"`

	// IDs of other clusters with this name whose backups you know about, such as a cluster that
	// was deleted and created again empty. While the store has such backups, BackupHealthy is
	// False, and its message shows the ID to list here. This deletes nothing. Default: none.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Pattern=`^[0-9a-f]{1,16}$`
	// +kubebuilder:validation:items:MaxLength=16
	// +listType=set
	// +optional
	AcknowledgedClusterIDs []string `json:"acknowledgedClusterIDs,omitempty"`
}

// ScheduledBackupTemplate holds the settings of each backup that a schedule creates.
type ScheduledBackupTemplate struct {
	BackupTemplate `json:",inline"`

	// What happens to the data when retention deletes a backup. Delete: the data is deleted,
	// then the object. Retain: only the object is deleted, so only the store's own lifecycle
	// rules limit the stored data. If you or another tool delete the object, the data stays.
	// Default: Delete.
	// +kubebuilder:default=Delete
	// +optional
	WhenExpired ExpiryPolicy `json:"whenExpired,omitempty"`
}

// EtcdBackupScheduleStatus is the status of a schedule. It changes at each scheduled time,
// and when a backup starts or finishes.
type EtcdBackupScheduleStatus struct {
	// The generation that the operator last observed. It is -1 until the operator first sees
	// the object, so that tools that wait for it do not report it as finished.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Whether backups are being created, and whether they are healthy.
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

	// The scheduled time of the most recent backup.
	// +optional
	LastScheduleTime *metav1.Time `json:"lastScheduleTime,omitempty"`

	// When a backup of this schedule last completed and was verified.
	// +optional
	LastSuccessfulTime *metav1.Time `json:"lastSuccessfulTime,omitempty"`

	// Name of the most recently created EtcdBackup.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	LastBackup string `json:"lastBackup,omitempty"`

	// When the store was last checked for missing backups, and for data that failed
	// attempts left behind.
	// +optional
	LastStoreCheckTime *metav1.Time `json:"lastStoreCheckTime,omitempty"`

	// What `spec.bootstrap` of the cluster would restore from this store, as of the last check.
	// Not set if the bootstrap does not continue from this store, nor between a change of the
	// bootstrap, the store or its keys and the next check.
	// +optional
	Recovery *RecoveryCheck `json:"recovery,omitempty"`

	// Number of the cluster's backups in the store whose private key is not in the store's Secret, as of the last check.
	// +optional
	UnreadableBackups int32 `json:"unreadableBackups,omitempty"`

	// The clusters that have backups under this cluster's name in the store, as of the last
	// successful check. At most 8: first those with a `relation`, then the newest.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	StoredClusters []StoredCluster `json:"storedClusters,omitempty"`

	// Names of the backups in progress.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +kubebuilder:validation:items:MaxLength=253
	// +optional
	Active []string `json:"active,omitempty"`

	// When the next backup starts, including jitter. Empty if none is scheduled.
	// +optional
	NextScheduleTime *metav1.Time `json:"nextScheduleTime,omitempty"`

	// The drill in progress.
	// +optional
	Drill *BackupDrillRun `json:"drill,omitempty"`

	// The most recently finished drill, and its result.
	// +optional
	LastDrill *BackupDrillEnd `json:"lastDrill,omitempty"`

	// When a drill last ended with the result Equal. Not set if the store, its keys, the cluster's
	// `spec.bootstrap` or its timeline has changed since.
	// +optional
	LastSuccessfulDrillTime *metav1.Time `json:"lastSuccessfulDrillTime,omitempty"`

	// The progress or the result of the last drill that was requested with the annotation etcd.quorate.dev/request.
	// +optional
	Request *RequestStatus `json:"request,omitempty"`

	// When the next drill starts, including jitter. Empty if none is scheduled.
	// +optional
	NextDrillTime *metav1.Time `json:"nextDrillTime,omitempty"`

	// The operator that manages this schedule, as namespace/name.
	// +kubebuilder:validation:MaxLength=317
	// +optional
	Operator string `json:"operator,omitempty"`

	// The operator's private bookkeeping. It can change in any release: do not read or edit it.
	// +optional
	Record ScheduleRecord `json:"record,omitzero"`
}

// ScheduleRecord is the operator's private bookkeeping for an EtcdBackupSchedule.
type ScheduleRecord struct {
	// Hash of the inputs of the last check, such as the store and the timeline. If one of them changes,
	// the store is checked again at once.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	LastStoreCheckScope string `json:"lastStoreCheckScope,omitempty"`

	// The store and the keys for which the result of that check holds.
	// +optional
	LastStoreCheckInputs InputHashes `json:"lastStoreCheckInputs,omitzero"`

	// UID of the Job of that check.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	LastStoreCheckJobUID string `json:"lastStoreCheckJobUID,omitempty"`

	// Whether that check has failed. It is then repeated sooner.
	// +optional
	LastStoreCheckFailed bool `json:"lastStoreCheckFailed,omitempty"`

	// The state of retention. The condition RetentionApplied says what it deletes.
	// +optional
	Retention RetentionRecord `json:"retention,omitzero"`

	// The inputs of the last backup. If the store or the timeline changes, the schedule makes a
	// backup at once. After a failed backup, so does a change of the Secrets.
	// +optional
	LastBackupInputs InputHashes `json:"lastBackupInputs,omitzero"`

	// The schedule currently in effect. The operator uses it to detect changes.
	// +optional
	ObservedSchedule *ObservedSchedule `json:"observedSchedule,omitempty"`

	// The drill schedule currently in effect.
	// +optional
	ObservedDrillSchedule *ObservedSchedule `json:"observedDrillSchedule,omitempty"`

	// The state of the archive. The condition Archiving says whether it works.
	// +optional
	Archive ArchiveStatus `json:"archive,omitzero"`

	// Whether the schedule archives without `spec.archive`. It stays empty in a schedule that is older than that default.
	// +optional
	DefaultArchive DefaultArchive `json:"defaultArchive,omitempty"`

	// The store, the keys and the timeline for which the result of the last drill holds. After a change, the drill is repeated.
	// +optional
	LastDrillInputs InputHashes `json:"lastDrillInputs,omitzero"`

	// Hash of the cluster's `spec.bootstrap`, if the last drill has used that. After a change, the drill is repeated.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	LastDrillBootstrap string `json:"lastDrillBootstrap,omitempty"`
}

// RecoveryCheck is the result of selecting a backup as a disaster recovery would.
type RecoveryCheck struct {
	// Hash of the bootstrap and the timeline for which the result holds.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Scope string `json:"scope"`

	// Name in the store of the backup that a recovery would take, as NAME.UID.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Backup string `json:"backup,omitempty"`

	// Why a recovery would not restore the cluster's newest backup. Empty if it would, or if the
	// cluster has no backup here yet.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Problem string `json:"problem,omitempty"`
}

// StoredCluster describes the newest backup of one cluster in a store.
type StoredCluster struct {
	// The ID that the cluster had before any restore, in hexadecimal digits. With a `relation`, it equals `timeline`.
	// +kubebuilder:validation:MaxLength=16
	// +required
	ID string `json:"id"`

	// ID of the timeline of the newest backup.
	// +kubebuilder:validation:MaxLength=16
	// +required
	Timeline string `json:"timeline"`

	// Set for a timeline that shares its origin with this cluster. Descendant: another
	// cluster was restored from this one, and writes under its name. Skipped: this cluster
	// began with older data of that timeline than this store has.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Relation string `json:"relation,omitempty"`

	// When the newest backup started.
	// +optional
	LastBackupTime *metav1.Time `json:"lastBackupTime,omitempty"`
}

// ObservedSchedule holds the settings of a schedule as the operator last observed them.
type ObservedSchedule struct {
	// The schedule and its time zone.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Slots string `json:"slots,omitempty"`

	// Whether the schedule was suspended.
	// +optional
	Suspended bool `json:"suspended,omitempty"`

	// When these settings took effect. Runs missed before this time are skipped. Empty means
	// when the schedule was created.
	// +optional
	Since *metav1.Time `json:"since,omitempty"`
}

// Types of the conditions of an EtcdBackupSchedule.
const (
	// ConditionScheduled: True: backups are created on schedule, and no problem is known. False: the schedule is idle,
	// a backup cannot start, or the last backup or drill failed. A failure does not stop later runs.
	ConditionScheduled = "Scheduled"
	// ConditionHealthy: True: the last backup of this schedule is verified and recent.
	ConditionHealthy = "Healthy"
	// ConditionStoreChecked: True: the store was checked, and all backups are present. Unknown: the store or its keys have changed since.
	ConditionStoreChecked = "StoreChecked"
	// ConditionRetentionApplied: True: retention works, and the message says what it deletes next. False: a change would delete
	// most backups, a rule cannot be meant as it is, or a deletion fails. Absent if the schedule keeps everything.
	ConditionRetentionApplied = "RetentionApplied"
	// ConditionDrillSucceeded: True: the last drill restored a cluster with the data that was backed up. Only with
	// spec.drill.
	ConditionDrillSucceeded = "DrillSucceeded"
	// ConditionArchiving: True: new writes reach the store, and there is a backup to apply them to. Only with an archive.
	ConditionArchiving = "Archiving"
)
