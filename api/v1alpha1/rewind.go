package v1alpha1

// Rewind records that a cluster has lost writes that it had committed.
type Rewind struct {
	// The ID of the timeline that went back.
	// +kubebuilder:validation:MaxLength=32
	// +required
	ClusterID string `json:"clusterID"`

	// The highest revision that was seen in the lost history.
	// +required
	Revision int64 `json:"revision"`

	// IDs of the members that may still have the lost writes. They are not replaced automatically.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=32
	// +listType=atomic
	// +optional
	Holders []string `json:"holders,omitempty"`
}
