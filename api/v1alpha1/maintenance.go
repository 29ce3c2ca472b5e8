package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Maintenance configures online maintenance of etcd's database.
type Maintenance struct {
	// What happens to an evicted member whose local volume is on a cordoned node. Default: it
	// is replaced on another node after 5 minutes, if that is safe.
	// +optional
	NodeDrain NodeDrain `json:"nodeDrain,omitzero"`

	// When to reclaim the space that deleted and compacted keys leave in the database. A
	// member serves no requests during defragmentation, so it leaves the client Service first.
	// Members are defragmented one at a time, the leader last. Default: whenever the
	// thresholds are reached.
	// +optional
	Defragmentation Defragmentation `json:"defragmentation,omitzero"`

	// When Quorate deletes old revisions of keys. Default: before they fill the database.
	// +optional
	Compaction Compaction `json:"compaction,omitzero"`
}

// CompactionPolicy specifies whether Quorate compacts the history of keys.
// +kubebuilder:validation:Enum=WhenNeeded;Never
type CompactionPolicy string

const (
	// CompactWhenNeeded keeps the history while there is room for it.
	CompactWhenNeeded CompactionPolicy = "WhenNeeded"
	// CompactNever leaves compaction to clients and to etcd's auto-compaction.
	CompactNever CompactionPolicy = "Never"
)

// Compaction configures when Quorate compacts the history of keys.
type Compaction struct {
	// WhenNeeded compacts the older half of the history when the history is larger than the
	// rest of the quota that is still free. Clients that then watch or read an older revision
	// get etcd's error that it is compacted. With Never, etcd rejects writes at the quota,
	// unless clients or `etcd.autoCompaction` compact. Default: WhenNeeded.
	// +optional
	Policy CompactionPolicy `json:"policy,omitempty"`
}

// DefragmentationPolicy specifies when Quorate defragments the members without a request.
// +kubebuilder:validation:Enum=WhenNeeded;WhenFull
type DefragmentationPolicy string

const (
	// DefragmentWhenNeeded defragments a member that has reached the thresholds, when the schedule allows it.
	DefragmentWhenNeeded DefragmentationPolicy = "WhenNeeded"
	// DefragmentWhenFull defragments only when etcd rejects writes because the database is full.
	DefragmentWhenFull DefragmentationPolicy = "WhenFull"
)

// Defragmentation configures when a member's database is rewritten without its free pages.
// A database that has reached its quota is defragmented without waiting for the thresholds
// or the schedule.
type Defragmentation struct {
	// WhenNeeded defragments a member that has reached `freePercent` and `minFree`, when `schedule`
	// allows it. WhenFull defragments only when etcd rejects writes because the database is full.
	// `kubectl quorate defrag` works with both. Default: WhenNeeded.
	// +optional
	Policy DefragmentationPolicy `json:"policy,omitempty"`

	// Minimum share of the database that must be free for defragmentation to start, in
	// percent; between 10 and 90. Default: 45.
	// +kubebuilder:validation:Minimum=10
	// +kubebuilder:validation:Maximum=90
	// +optional
	FreePercent *int32 `json:"freePercent,omitempty"`

	// Minimum free space in the database for defragmentation to start, such as 100Mi, or in
	// bytes; between 1Mi and 8Gi. Default: 100Mi.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.maintenance.defragmentation.minFree must be a whole number of bytes, with or without a suffix, such as 100Mi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('1Mi', '8Gi')`,message="spec.maintenance.defragmentation.minFree must be between 1Mi and 8Gi"
	// +optional
	MinFree *resource.Quantity `json:"minFree,omitempty"`

	// When defragmentation may start: within one hour after each scheduled time. The syntax is that
	// of an EtcdBackupSchedule, such as `30 2 * * *` or @weekly. Default: at any time.
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule=`self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|[0-9A-Za-z*?,/-]+( +[0-9A-Za-z*?,/-]+){4})$')`,message="spec.maintenance.defragmentation.schedule must have five cron fields (minute, hour, day of month, month, day of week), such as `30 2 * * *`, or be one of @hourly, @daily, @weekly, @monthly and @yearly; correct it"
	// +optional
	Schedule string `json:"schedule,omitempty"`

	// IANA name of the time zone of `schedule`, such as Europe/Berlin. Default: UTC.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule=`self.matches('^[A-Za-z0-9+_/-]*$') && self != 'Local'`,message="spec.maintenance.defragmentation.timeZone must be an IANA name such as Europe/Berlin; correct it, or omit it for UTC"
	// +optional
	TimeZone string `json:"timeZone,omitempty"`

	// How long defragmenting one member may take, in seconds or minutes such as 30s; between
	// 1s and 30m. If a member takes longer, no other member is defragmented until you raise
	// this value. Default: 30s, plus 30s for each GiB of the defragmented database.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^([0-9]{1,4}m)?([0-9]{1,4}s)?$`
	// +kubebuilder:validation:MaxLength=10
	// +kubebuilder:validation:XValidation:rule=`self.matches('^([0-9]{1,4}m)?([0-9]{1,4}s)?$') && size(self) > 0 && duration(self) >= duration('1s') && duration(self) <= duration('30m')`,message="spec.maintenance.defragmentation.maxPause must be between 1s and 30m, in minutes and seconds such as 30s"
	// +optional
	MaxPause *metav1.Duration `json:"maxPause,omitempty"`
}
