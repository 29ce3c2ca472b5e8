package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// BackupRetention specifies which backups to keep. A backup is kept if any rule keeps it.
// Without rules, all backups are kept. The newest verified backup is always kept, and so
// is the newest one verified by a restore. Retention only counts and deletes backups whose
// label etcd.quorate.dev/schedule is the schedule's name. To keep a backup indefinitely,
// remove that label. A backup that no rule keeps is deleted a day later, so that a running
// restore can finish, and a change can be taken back.
type BackupRetention struct {
	// Keep this many of the newest backups. Default: not set.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepLast int32 `json:"keepLast,omitempty"`

	// Keep backups that are at most this much older than the newest verified backup, such as
	// 30d or 72h; between 1m and 87600h (ten years). The unit m means minutes. If this is the
	// only rule, and shorter than the time between two backups, it is reported and ignored.
	// Default: not set.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1m') && seconds(self) <= seconds('87600h')`,message="spec.retention.keepWithin must be between 1m and 87600h, in days, hours, minutes and seconds such as 30d"
	// +optional
	KeepWithin *Duration `json:"keepWithin,omitempty"`

	// Keep the last backup of each hour, for this many hours that have a backup. Default: not
	// set.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepHourly int32 `json:"keepHourly,omitempty"`

	// Keep the last backup of each day, for this many days that have a backup. Default: not
	// set.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepDaily int32 `json:"keepDaily,omitempty"`

	// Keep the last backup of each ISO week, for this many weeks that have a backup.
	// Default: not set.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepWeekly int32 `json:"keepWeekly,omitempty"`

	// Keep the last backup of each month, for this many months that have a backup.
	// Default: not set.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepMonthly int32 `json:"keepMonthly,omitempty"`

	// Keep the last backup of each year, for this many years that have a backup. Default: not
	// set.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepYearly int32 `json:"keepYearly,omitempty"`

	// Keep this many of the newest failed backups. Failed backups do not count toward the
	// rules for successful backups. Default: 3.
	// +kubebuilder:default=3
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepFailed int32 `json:"keepFailed,omitempty"`

	// Also keep failed backups that are at most this old, such as 7d; between 1m and 87600h.
	// Default: not set.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1m') && seconds(self) <= seconds('87600h')`,message="spec.retention.keepFailedWithin must be between 1m and 87600h, in days, hours, minutes and seconds such as 7d"
	// +optional
	KeepFailedWithin *Duration `json:"keepFailedWithin,omitempty"`
}

// RetentionRecord is what the operator remembers about the retention of a schedule.
type RetentionRecord struct {
	// The rules in effect.
	// +optional
	Rules *RetentionRules `json:"rules,omitempty"`

	// The rules from before a recent change.
	// +optional
	FormerRules *RetentionRules `json:"formerRules,omitempty"`

	// When the former rules are forgotten: a day after the last change.
	// +optional
	FormerUntil *metav1.Time `json:"formerUntil,omitempty"`

	// How often a backup was kept after its deletion was due. Each time, the store is checked again.
	// +optional
	LateReprieves int64 `json:"lateReprieves,omitempty"`
}

// RetentionRules is a copy of the settings of a schedule that decide what is kept.
type RetentionRules struct {
	// A copy of `spec.retention`.
	// +optional
	Backups BackupRetention `json:"backups,omitzero"`

	// How far back the archive reaches, in seconds. Zero without an archive. It is always set,
	// because server-side apply turns an object that loses its last field into null.
	// +required
	ArchiveSeconds int64 `json:"archiveSeconds"`
}
