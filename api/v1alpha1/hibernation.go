package v1alpha1

// HibernationStatus describes the state in which the members were last stopped for `spec.hibernated`.
type HibernationStatus struct {
	// Identifies this hibernation. To declare that the volumes were copied after it, set the annotation
	// etcd.quorate.dev/volumes-migrated to this value.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ID string `json:"id,omitempty"`

	// Whether this hibernation has ended.
	// +optional
	Ended bool `json:"ended,omitempty"`

	// Whether the cluster has served clients since then. Until it has, copies of its volumes that have
	// the last revision start no new timeline by themselves.
	// +optional
	Served bool `json:"served,omitempty"`

	// The volumes with which the cluster has woken, until each is known to be an original or to lack the
	// last revision. Only these can be declared as migrated.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	UncheckedVolumes []MemberVolume `json:"uncheckedVolumes,omitempty"`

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

// MemberVolume names the PersistentVolume of a member.
type MemberVolume struct {
	// The member's name.
	// +kubebuilder:validation:MaxLength=63
	// +required
	Member string `json:"member"`

	// The name of the PersistentVolume. Not set while the member has none.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Volume string `json:"volume,omitempty"`
}

// MigratedVolume is a copy that has taken the place of a member's volume.
type MigratedVolume struct {
	MemberVolume `json:",inline"`

	// The member's ID.
	// +kubebuilder:validation:MaxLength=32
	// +required
	MemberID string `json:"memberID"`

	// Where the storage is, such as the ID of a disk. Not set if the operator may not read PersistentVolumes.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Handle string `json:"handle,omitempty"`

	// The node that has the storage, if that is a directory.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Node string `json:"node,omitempty"`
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
