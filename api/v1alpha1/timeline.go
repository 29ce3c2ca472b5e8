package v1alpha1

// Timeline identifies a history of the data, in which each revision has one meaning. A bootstrap
// from a backup, an in-place restore and a recovery from a survivor each begin a new timeline.
type Timeline struct {
	// ID of the timeline. It is the etcd cluster ID, in hexadecimal.
	// +kubebuilder:validation:MaxLength=32
	// +required
	ID string `json:"id"`

	// ID of the first timeline from which this one descends.
	// +kubebuilder:validation:MaxLength=32
	// +required
	Lineage string `json:"lineage"`

	// IDs of the timeline that the data came from, of its parent, and so on.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=32
	// +listType=atomic
	// +optional
	Ancestors []string `json:"ancestors,omitempty"`

	// How many of the first `ancestors` ended with a recovery from a survivor.
	// +optional
	Recoveries int32 `json:"recoveries,omitempty"`

	// IDs of the timelines that in-place restores have ended, newest first.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=32
	// +listType=atomic
	// +optional
	Replaced []string `json:"replaced,omitempty"`

	// Last revision of the data with which the timeline began. Not set if it began empty.
	// +optional
	ForkRevision int64 `json:"forkRevision,omitempty"`

	// Revision at which the timeline began to serve.
	// +optional
	FirstRevision int64 `json:"firstRevision,omitempty"`

	// The object that asked for the timeline.
	// +optional
	Request TimelineRequest `json:"request,omitzero"`
}

// TimelineRequest is the object that asked for a timeline.
type TimelineRequest struct {
	// EtcdCluster or EtcdRestore.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Kind string `json:"kind"`

	// Name of the object.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`

	// UID of the object.
	// +kubebuilder:validation:MaxLength=253
	// +required
	UID string `json:"uid"`
}

// TimelineOrigin describes a timeline that has not begun yet.
type TimelineOrigin struct {
	// Timeline of the backup. Not set for an empty cluster, or for a snapshot file without a manifest.
	// +optional
	Parent *Timeline `json:"parent,omitempty"`

	// IDs of the timeline that an in-place restore ends, and of those that it superseded.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=32
	// +listType=atomic
	// +optional
	Replaces []string `json:"replaces,omitempty"`

	// Lowest allowed first revision. Not set for an empty cluster or a drill.
	// +optional
	MinRevision int64 `json:"minRevision,omitempty"`

	// The object that asked for the timeline.
	// +optional
	Request TimelineRequest `json:"request,omitzero"`
}
