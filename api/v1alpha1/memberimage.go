package v1alpha1

// MemberImageRecord is the member image in the pod template of a formed cluster.
type MemberImageRecord struct {
	// Name of the image.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +required
	Name string `json:"name"`

	// The etcd version in the image.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	// +required
	Version string `json:"version"`

	// The arguments, variables and probes that belong to the image, as JSON.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Container string `json:"container,omitempty"`

	// The newest format of the members' volumes. Another image must be able to read it.
	// +optional
	VolumeFormat int32 `json:"volumeFormat,omitempty"`
}
