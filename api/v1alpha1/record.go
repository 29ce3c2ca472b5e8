package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ClusterRecord is the operator's private memory of a cluster. It is not part of the API, and can change in any release.
type ClusterRecord struct {
	// The patch of etcd that was chosen, if spec.version names a line.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Version string `json:"version,omitempty"`

	// The operator's most recent action, recorded before it was performed.
	// +optional
	Intent *Intent `json:"intent,omitempty"`

	// How the cluster was bootstrapped: with which token, and on which volumes.
	// +optional
	Bootstrap *BootstrapRecord `json:"bootstrap,omitempty"`

	// Whether this EtcdCluster has found data on retained volumes, although `spec.bootstrap.restore` names another
	// state. It serves no client until that is restored in place, or removed from the spec.
	// +optional
	AwaitsDataChoice bool `json:"awaitsDataChoice,omitempty"`

	// The most recently added learner: its ID and its volume.
	// +optional
	Joining *Joining `json:"joining,omitempty"`

	// Which set of volumes the cluster uses. Each in-place restore creates a new set. PVCs are
	// named data-POD in the first set (0 or 1), and data-N-POD in later ones.
	// +kubebuilder:validation:Minimum=0
	// +optional
	Epoch int32 `json:"epoch,omitempty"`

	// The current or most recent EtcdRestore.
	// +optional
	Restore *RestoreRecord `json:"restore,omitempty"`

	// UIDs of the last EtcdRestores that were rolled back, or have returned to older volumes. Their marks are removed from the volumes.
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=atomic
	// +optional
	RolledBack []string `json:"rolledBack,omitempty"`

	// The requests to restart all members that the operator has seen.
	// +optional
	Restart *RestartRecord `json:"restart,omitempty"`

	// Whether the PVCs may have the EtcdCluster as their owner, so that they are deleted with
	// it. After `spec.storage.whenDeleted` changes to Retain, it stays true until the operator
	// has applied that change.
	// +optional
	VolumesOwned bool `json:"volumesOwned,omitempty"`

	// The objects that an admission policy or webhook changed when the operator last applied
	// them. These changes are not repaired.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Admitted []AdmittedObject `json:"admitted,omitempty"`

	// IDs of the members whose data differed from that of a majority, until a later
	// comparison clears them. After a loss of quorum, other members are preferred as the survivor.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=32
	// +listType=atomic
	// +optional
	OutvotedMembers []string `json:"outvotedMembers,omitempty"`

	// Set if the cluster went back in time, for example because a volume was reverted to an older
	// copy. It stays until a restore starts a new timeline.
	// +optional
	Rewind *Rewind `json:"rewind,omitempty"`

	// Set unless the data is known to be the newest: `Pending` while a cold start keeps clients out, `StoreSilent` until the
	// store has answered, and `Failed` after a finding. Retention waits for it to end, and `Failed` pauses all schedules.
	// +optional
	DataCheck DataCheck `json:"dataCheck,omitempty"`

	// The volumes that were accepted after a migration. Any other volume of these members is a copy.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	MigratedVolumes []MigratedVolume `json:"migratedVolumes,omitempty"`

	// The alarm with which a move has stopped the cluster's writes. It stays while no member runs.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Fence string `json:"fence,omitempty"`

	// The move to this cluster. It is set together with `status.move`.
	// +optional
	Move MoveRecord `json:"move,omitzero"`

	// What the users were last reconciled with. Not set while authentication is unmanaged.
	// +optional
	Auth AuthRecord `json:"auth,omitzero"`

	// Whether Quorate has ever managed the users. If so, it revokes deleted EtcdUsers also while
	// authentication is unmanaged.
	// +optional
	UsersManaged bool `json:"usersManaged,omitempty"`

	// The member image that the cluster keeps until another one is validated.
	// +optional
	MemberImage *MemberImageRecord `json:"memberImage,omitempty"`
}

// AuthRecord identifies the cluster and its CAs when Quorate last found the users to match the EtcdUsers.
type AuthRecord struct {
	// The cluster's ID at that time. A new or restored cluster serves clients only when this equals
	// `status.clusterID`.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// A hash of the CAs with which the Secrets of the EtcdUsers are up to date. Each stage of a
	// CA rotation waits for it.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	CAHash string `json:"caHash,omitempty"`
}

// BootstrapRecord authorizes a set of empty volumes to form a cluster, once.
type BootstrapRecord struct {
	// The cluster token. Each attempt uses a new one.
	// +kubebuilder:validation:MaxLength=128
	// +required
	Token string `json:"token"`

	// The members of the new cluster, each with its volume.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	Members []BootstrapMember `json:"members,omitempty"`

	// The snapshot that the cluster was restored from. Not set if the cluster started empty.
	// +optional
	Restore *BootstrapRestore `json:"restore,omitempty"`

	// The timeline that this attempt begins. All members get the same value.
	// +optional
	Origin TimelineOrigin `json:"origin,omitzero"`

	// Whether this attempt failed before it reached a quorum. If so, its volumes are wiped for
	// the next attempt.
	// +optional
	Discarding bool `json:"discarding,omitempty"`
}

// BootstrapRestore is the snapshot that a new cluster is restored from.
type BootstrapRestore struct {
	// For the cluster of a drill, the number of segments of the archive that were verified.
	// +optional
	VerifiedSegments int64 `json:"verifiedSegments,omitempty"`

	// The time and revision of the restored data. Absent if a backup or file was named.
	// +optional
	Reached *RestorePoint `json:"reached,omitempty"`

	// Whether anyone who can write to the store could have made the snapshot.
	// +optional
	OriginUnchecked bool `json:"originUnchecked,omitempty"`

	// SHA-256 of the snapshot, in hexadecimal digits.
	// +kubebuilder:validation:MaxLength=64
	// +required
	SHA256 string `json:"sha256"`
}

// BootstrapMember is one member of a bootstrap.
type BootstrapMember struct {
	// Name of the member.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`

	// ID of the member's volume.
	// +kubebuilder:validation:MaxLength=128
	// +required
	VolumeID string `json:"volumeID"`
}

// Joining ties a member's ID to the only volume that may use it.
type Joining struct {
	// Name of the member.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`

	// The member's ID as etcd prints it, in hexadecimal.
	// +kubebuilder:validation:MaxLength=32
	// +required
	ID string `json:"id"`

	// ID of the volume.
	// +kubebuilder:validation:MaxLength=128
	// +required
	VolumeID string `json:"volumeID"`
}

// AdmittedObject records how the API server's response to an apply differed from the request.
type AdmittedObject struct {
	// The object, as `Kind/name`.
	// +kubebuilder:validation:MaxLength=317
	// +required
	Object string `json:"object"`

	// Hash of the changed fields, with their requested and their stored values.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Hash string `json:"hash"`

	// When the object was applied.
	// +required
	ApplyTime metav1.Time `json:"applyTime"`
}

// Intent is an action that the operator is about to take. It is written with the object's
// resourceVersion, so only one operator acts even if two are running.
type Intent struct {
	// Sequence number of the action.
	// +required
	Number int64 `json:"number"`

	// Name of the action.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Action string `json:"action"`

	// The member or object that the action changes.
	// +kubebuilder:validation:MaxLength=317
	// +optional
	Target string `json:"target,omitempty"`
}
