package v1alpha1

// BackupRetention specifies which backups to keep. A backup is kept if any rule keeps it.
// Without rules, all backups are kept. The newest verified backup is always kept, and so
// is the newest one verified by a restore. Retention only counts and deletes backups whose
// label etcd.quorate.dev/schedule is the schedule's name. To keep a backup indefinitely,
// remove that label.
type BackupRetention struct {
	// Keep this many of the newest backups. Default: not set.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	KeepLast int32 `json:"keepLast,omitempty"`

	// Keep backups that are at most this much older than the newest verified backup, such as
	// 30d or 72h; between 1m and 87600h (ten years). Default: not set.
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
