package v1alpha1

// Archive specifies how the writes between two backups are stored.
type Archive struct {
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
