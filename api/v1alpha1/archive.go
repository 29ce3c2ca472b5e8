package v1alpha1

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Archive specifies how the writes between two backups are stored.
type Archive struct {
	// Whether the archive is turned off, also where it is the default. Default: false.
	// +optional
	Disabled bool `json:"disabled,omitempty"`

	// How often new writes are stored, such as 30s; between 1s and 1m. A disaster loses about this
	// much. Each interval with a write creates one object in the store. Default: 5s.
	// +kubebuilder:default="5s"
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1s') && seconds(self) <= seconds('1m')`,message="spec.archive.interval must be between 1s and 1m, such as 5s"
	// +optional
	Interval *Duration `json:"interval,omitempty"`

	// How far back every moment can be restored, such as 30d; between 1m and 365d. The backups
	// that this needs are kept in addition to those of `spec.retention`. Default: 7d.
	// +kubebuilder:default="7d"
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1m') && seconds(self) <= seconds('8760h')`,message="spec.archive.keepFor must be between 1m and 365d, in days, hours, minutes and seconds such as 7d"
	// +optional
	KeepFor *Duration `json:"keepFor,omitempty"`
}

// DefaultArchive says whether a schedule archives without spec.archive.
// +kubebuilder:validation:Enum=Active;Inactive
type DefaultArchive string

const (
	// DefaultArchiveActive means that the schedule archives, as with `archive: {}`.
	DefaultArchiveActive DefaultArchive = "Active"
	// DefaultArchiveInactive means that the conditions for the default do not hold now.
	DefaultArchiveInactive DefaultArchive = "Inactive"
)

// EffectiveArchive returns the settings with which a schedule archives, or nil if it does not.
func (s *EtcdBackupSchedule) EffectiveArchive() *Archive {
	return s.Spec.ArchiveWith(s.Status.Record.DefaultArchive)
}

// ArchiveWith is EffectiveArchive for a default that the status may not have yet.
func (s *EtcdBackupScheduleSpec) ArchiveWith(d DefaultArchive) *Archive {
	switch {
	case s.Archive != nil && !s.Archive.Disabled:
		return s.Archive
	case s.Archive == nil && d == DefaultArchiveActive: // These are the defaults of the fields.
		return &Archive{Interval: &Duration{Duration: 5 * time.Second}, KeepFor: &Duration{Duration: 7 * 24 * time.Hour}}
	}
	return nil
}

// IsOlderThan orders schedules by their creation, and within one second by name.
func (s *EtcdBackupSchedule) IsOlderThan(other *EtcdBackupSchedule) bool {
	return cmp.Or(s.CreationTimestamp.Compare(other.CreationTimestamp.Time), cmp.Compare(s.Name, other.Name)) < 0
}

// ArchiveStatus is what the operator remembers about an archive. It does not change with each write.
type ArchiveStatus struct {
	// Hash of the store, its keys, the timeline and the outvoted members. Empty until the archiver
	// has stored a segment after a change of them.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Scope string `json:"scope,omitempty"`

	// The minor version of etcd, such as 3.6.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	EtcdVersion string `json:"etcdVersion,omitempty"`

	// ID of the current period of the archive. Each period needs a backup as its base. A new one
	// begins after a gap, and when `scope` or `etcdVersion` changes.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Period string `json:"period,omitempty"`

	// Number of gaps: how often etcd has compacted writes before they were archived.
	// +optional
	Gaps int64 `json:"gaps,omitempty"`

	// The revision after which the archive has no gap.
	// +optional
	CompleteAfter int64 `json:"completeAfter,omitempty"`

	// Whether the period began with a gap.
	// +optional
	AfterGap bool `json:"afterGap,omitempty"`

	// Number of backups that were started as the base of this period.
	// +optional
	BaseAttempts int32 `json:"baseAttempts,omitempty"`

	// When a backup was last started as a base. The next one waits at least ten minutes, unless
	// `scope` or `etcdVersion` changes.
	// +optional
	LastBaseTime *metav1.Time `json:"lastBaseTime,omitempty"`

	// Since when the archiver is not known to work. Empty while it works, or is not meant to run.
	// +optional
	WaitingSince *metav1.Time `json:"waitingSince,omitempty"`

	// Whether the condition Archiving reports that the archiver cannot use the store.
	// +optional
	StoreFails bool `json:"storeFails,omitempty"`
}
