package v1alpha1

// HibernationStatus describes the state in which the members were last stopped for `spec.hibernated`.
type HibernationStatus struct {
	// The ID of the cluster at that time.
	// +kubebuilder:validation:MaxLength=32
	// +required
	ClusterID string `json:"clusterID"`

	// The last revision: the highest one that a member has reported before it stopped.
	// +required
	Revision int64 `json:"revision"`

	// Whether the archive ends at the last write. Complete: the store has every write. Incomplete: it
	// is not known to have them all, and `message` says why. Not set without an archive, and once
	// `spec.hibernated` is false.
	// +optional
	Archive ArchiveEnd `json:"archive,omitempty"`

	// The revision up to which the archiver has confirmed that the store has the writes.
	// +optional
	ArchivedRevision int64 `json:"archivedRevision,omitempty"`

	// Where the archive ends, and what it may lack. It is set together with `archive`.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Message string `json:"message,omitempty"`
}

// ArchiveEnd says whether an archive has the last write of a stopped cluster.
// +kubebuilder:validation:Enum=Complete;Incomplete
type ArchiveEnd string

const (
	// ArchiveComplete means that all members have stopped writes, and that the archiver has stored the last one.
	ArchiveComplete ArchiveEnd = "Complete"
	// ArchiveIncomplete means that a recovery from the store may lack writes that the volumes have.
	ArchiveIncomplete ArchiveEnd = "Incomplete"
)
