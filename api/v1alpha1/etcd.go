package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdConfiguration holds settings of the etcd server. Changing any of them restarts the
// members one at a time.
//
// +kubebuilder:validation:XValidation:rule=`![(has(self.heartbeatInterval) ? self.heartbeatInterval : '100ms'), (has(self.electionTimeout) ? self.electionTimeout : '1000ms')].all(d, d.matches('^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$')) || duration((has(self.electionTimeout) ? self.electionTimeout : '1000ms')).getMilliseconds() >= 5 * duration((has(self.heartbeatInterval) ? self.heartbeatInterval : '100ms')).getMilliseconds()`,message="spec.etcd.electionTimeout (1000ms when not set) must be at least five times spec.etcd.heartbeatInterval (100ms when not set), or a late heartbeat can trigger an election; raise electionTimeout"
type EtcdConfiguration struct {
	// Maximum size of etcd's database, such as 4Gi, or in bytes; between 16Mi and 128Gi, and at
	// least 512Mi below `storage.size`. Default: (`storage.size` - 512Mi) / 2, at most 8Gi.
	// When the database reaches it, etcd rejects writes until the database is compacted and
	// defragmented. etcd advises at most 8Gi; above that, the condition Ready has a warning.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.etcd.quotaBackend must be a whole number of bytes, with or without a suffix, such as 4Gi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('16Mi', '128Gi')`,message="spec.etcd.quotaBackend must be between 16Mi and 128Gi, because larger databases take too long to copy and to open; store less data in one cluster"
	// +optional
	QuotaBackend *resource.Quantity `json:"quotaBackend,omitempty"`

	// When etcd itself compacts old revisions of keys, by age or number. Default: never; see
	// `maintenance.compaction`. A kube-apiserver compacts its own etcd and does not need this.
	// +optional
	AutoCompaction *AutoCompaction `json:"autoCompaction,omitempty"`

	// Number of committed entries after which etcd writes a snapshot of its state to disk;
	// between 10 and 1000000. Default: that of the etcd version (10000 since 3.6). A lower
	// value uses less memory and speeds up starts, but causes more disk writes.
	// +kubebuilder:validation:Minimum=10
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	SnapshotCount *int64 `json:"snapshotCount,omitempty"`

	// Time between the leader's heartbeats, in milliseconds or seconds such as 100ms; between
	// 10ms and 10s. Default: 100ms. Set it to about the round-trip time between the members.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$`
	// +kubebuilder:validation:MaxLength=8
	// +kubebuilder:validation:XValidation:rule=`self.matches('^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$') && duration(self) >= duration('10ms') && duration(self) <= duration('10s')`,message="spec.etcd.heartbeatInterval must be between 10ms and 10s, in milliseconds or seconds such as 100ms"
	// +optional
	HeartbeatInterval *metav1.Duration `json:"heartbeatInterval,omitempty"`

	// Time without a heartbeat after which a member starts an election, in milliseconds or
	// seconds such as 1000ms; at least five times `heartbeatInterval` and at most 50s.
	// Default: 1000ms. A longer timeout tolerates slower networks. A shorter one replaces a
	// failed leader sooner.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$`
	// +kubebuilder:validation:MaxLength=8
	// +kubebuilder:validation:XValidation:rule=`self.matches('^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$') && duration(self) >= duration('50ms') && duration(self) <= duration('50s')`,message="spec.etcd.electionTimeout must be between 50ms and 50s, in milliseconds or seconds such as 1000ms"
	// +optional
	ElectionTimeout *metav1.Duration `json:"electionTimeout,omitempty"`

	// Largest request that etcd accepts, such as 1536Ki, or in bytes; between 64Ki and 64Mi.
	// Default: 1536Ki. Large requests delay all other requests. etcd advises at most 10Mi;
	// above that, the condition Ready has a warning.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.etcd.maxRequestBytes must be a whole number of bytes, with or without a suffix, such as 1536Ki"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('64Ki', '64Mi')`,message="spec.etcd.maxRequestBytes must be between 64Ki and 64Mi, because larger requests delay all others"
	// +optional
	MaxRequestBytes *resource.Quantity `json:"maxRequestBytes,omitempty"`

	// Leaves paged lists and watches that are behind to etcd's own code, which takes quadratic
	// time for both. Default: false. Set it only if you suspect the members' answers.
	// +optional
	UpstreamReads bool `json:"upstreamReads,omitempty"`

	// Additional etcd options, named like its command-line flags without the leading dashes,
	// such as `max-txn-ops: "256"`. Default: none. Options that Quorate sets itself, or that
	// have their own field, are rejected. So are options that `version` does not have, and values
	// with which etcd cannot work.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	ExtraConfig map[string]string `json:"extraConfig,omitempty"`
}

// CompactionMode specifies whether etcd retains revisions by age or by number.
// +kubebuilder:validation:Enum=Periodic;Revision
type CompactionMode string

const (
	// CompactionPeriodic keeps the revisions of a recent period of time.
	CompactionPeriodic CompactionMode = "Periodic"
	// CompactionRevision keeps a number of revisions.
	CompactionRevision CompactionMode = "Revision"
)

// AutoCompaction configures when etcd compacts old revisions.
//
// +kubebuilder:validation:XValidation:rule=`(has(self.mode) && self.mode != 'Periodic') || (isDuration(self.retention) && seconds(self.retention) >= 1)`,fieldPath=".retention",message="spec.etcd.autoCompaction.retention must be a duration of at least 1s, in days, hours, minutes and seconds such as 1h, when mode is Periodic"
// +kubebuilder:validation:XValidation:rule=`!has(self.mode) || self.mode != 'Revision' || self.retention.matches('^[1-9][0-9]{0,9}$')`,fieldPath=".retention",message="spec.etcd.autoCompaction.retention must be a number of revisions such as 10000 when mode is Revision"
type AutoCompaction struct {
	// Periodic keeps the revisions of a period of time; Revision keeps a number of revisions.
	// Default: Periodic.
	// +kubebuilder:default=Periodic
	// +optional
	Mode CompactionMode `json:"mode,omitempty"`

	// How much to keep. With mode Periodic a duration in days, hours, minutes and
	// seconds such as 1d or 30m; with mode Revision a number of revisions such as
	// "10000". No default.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	// +required
	Retention string `json:"retention"`
}
