package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// BackupDrill configures regular restore tests. A drill restores the schedule's newest
// verified backup into a temporary cluster in the same namespace. It compares the hash of
// the keys with the hash that the source cluster reported, then deletes the temporary
// cluster. Only one drill runs at a time. It uses the source cluster's version, pod
// template and settings, but not its compaction or its pod labels, which Services may
// select. For an external etcd, it uses the minor release of the backup, the pod settings in
// `template.job`, and volumes of 8Gi in the default StorageClass.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.interval) || !has(self.schedule)`,message="spec.drill.interval and spec.drill.schedule are mutually exclusive; specify only one"
type BackupDrill struct {
	// Time between drills, in whole minutes, such as 7d or 24h; between 1m and 8760h. The first
	// drill runs as soon as there is a verified backup. Default: 168h, unless `schedule` is
	// set.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1m') && seconds(self) <= seconds('8760h') && seconds(self) % 60 == 0`,message="spec.drill.interval must be whole minutes between 1m and 8760h, in days, hours and minutes such as 24h"
	// +optional
	Interval *Duration `json:"interval,omitempty"`

	// When drills run, in five-field cron format, such as `0 4 * * 0`. Uses the same syntax
	// and time zone as `spec.schedule`. Default: `interval` applies.
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule=`self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|[0-9A-Za-z*?,/-]+( +[0-9A-Za-z*?,/-]+){4})$')`,message="spec.drill.schedule must have five cron fields (minute, hour, day of month, month, day of week), such as `0 4 * * 0`, or be one of @hourly, @daily, @weekly, @monthly and @yearly; correct it"
	// +optional
	Schedule string `json:"schedule,omitempty"`

	// Number of members of the temporary cluster: 1, 3, 5, 7 or 9. Default: 1.
	// +kubebuilder:validation:XValidation:rule=`self in [1, 3, 5, 7, 9]`,message="spec.drill.replicas must be 1, 3, 5, 7 or 9"
	// +kubebuilder:default=1
	// +optional
	Replicas int32 `json:"replicas,omitempty"`

	// Storage of the temporary cluster's members. Default: the same as in the source cluster.
	// +optional
	Storage DrillStorage `json:"storage,omitzero"`

	// Time limit for the temporary cluster to start serving and be compared, such as 30m;
	// between 1m and 240h. A drill that takes longer fails. Default: 1h.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1m') && seconds(self) <= seconds('240h')`,message="spec.drill.timeout must be between 1m and 240h, in days, hours, minutes and seconds such as 30m"
	// +optional
	Timeout *Duration `json:"timeout,omitempty"`
}

// DrillStorage configures the volumes of a drill's temporary cluster.
type DrillStorage struct {
	// Size of each member's volume, such as 8Gi; between 1Gi and 64Ti. It must fit the
	// database and the write-ahead log. Default: the same as in the source cluster.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.drill.storage.size must be a whole number of bytes with a suffix, such as 8Gi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('1Gi', '64Ti')`,message="spec.drill.storage.size must be at least 1Gi, because etcd needs room for its write-ahead log and snapshots in addition to the database, and at most 64Ti"
	// +optional
	Size *resource.Quantity `json:"size,omitempty"`

	// Name of the StorageClass of the volumes. Default: the same as in the source cluster.
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$`
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName *string `json:"storageClassName,omitempty"`
}

// BackupDrillRun is a drill that has started.
type BackupDrillRun struct {
	// Name of the temporary EtcdCluster.
	// +kubebuilder:validation:MaxLength=63
	// +required
	Name string `json:"name"`

	// Name of the EtcdBackup that it restores.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Backup string `json:"backup"`

	// When the drill started.
	// +required
	StartTime metav1.Time `json:"startTime"`

	// The value of the annotation etcd.quorate.dev/request that asked for this drill, if any.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Request string `json:"request,omitempty"`
}

// DrillResult is the result of a drill.
// +kubebuilder:validation:Enum=Equal;Different;NotComparable;Failed;TimedOut;Outdated
type DrillResult string

const (
	// DrillEqual means that the restored cluster served the data that was backed up.
	DrillEqual DrillResult = "Equal"
	// DrillDifferent means that the restored cluster served different data.
	DrillDifferent DrillResult = "Different"
	// DrillNotComparable means that the restored cluster served, but its data could not be compared with the source.
	DrillNotComparable DrillResult = "NotComparable"
	// DrillFailed means that the restore produced no serving cluster.
	DrillFailed DrillResult = "Failed"
	// DrillTimedOut means that the drill did not finish within spec.drill.timeout.
	DrillTimedOut DrillResult = "TimedOut"
	// DrillOutdated means that the drill found no problem, and that what it tested has changed since.
	DrillOutdated DrillResult = "Outdated"
)

// BackupDrillEnd is a drill that has finished.
type BackupDrillEnd struct {
	BackupDrillRun `json:",inline"`

	// When the drill finished.
	// +required
	CompletionTime metav1.Time `json:"completionTime"`

	// Time from the start of the drill until the temporary cluster was serving, such as 1m30s.
	// Not set if it never served.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$`
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Duration *metav1.Duration `json:"duration,omitempty"`

	// Result of the drill. Equal: the restored cluster has the same hash of all keys and their
	// history as the source cluster had. Different: the hashes differ. NotComparable: there is
	// nothing to compare with. Failed or TimedOut: the temporary cluster never served.
	// Outdated replaces Equal and NotComparable after a change of the store, its keys, the
	// cluster's `spec.bootstrap` or its timeline.
	// +required
	Result DrillResult `json:"result"`

	// Number of segments of the archive that the drill has verified and merged.
	// +optional
	VerifiedSegments int64 `json:"verifiedSegments,omitempty"`

	// Details of the comparison, or the problem.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Message string `json:"message,omitempty"`
}
