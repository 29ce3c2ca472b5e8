package v1alpha1

// Progress is how far a copy of the database has come. It changes at most once for each percent, and about every two seconds.
type Progress struct {
	// How much is done, from 0 to 100.
	// +optional
	Percent int32 `json:"percent,omitempty"`

	// How many bytes are copied.
	// +optional
	CopiedBytes int64 `json:"copiedBytes,omitempty"`

	// Size of the database, in bytes.
	// +optional
	TotalBytes int64 `json:"totalBytes,omitempty"`

	// Estimated time until the copy ends, at its mean rate so far. Not set if that is unknown.
	// +optional
	RemainingSeconds int32 `json:"remainingSeconds,omitempty"`

	// What the Job reads from the store and how much of it, and why the store delays it. Text for people.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Activity string `json:"activity,omitempty"`
}
