package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// EtcdClusterStatus is the observed state of a cluster, and what Quorate is doing.
type EtcdClusterStatus struct {
	// The generation that the operator last observed. It is -1 until the operator first sees
	// the object, so that tools that wait for it do not report it as finished.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// The cluster's ID as etcd prints it, in hexadecimal. Set once the cluster is formed. Only
	// a restore changes it.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// The history of the data, as the volumes record it. Its ID is `clusterID`. During an in-place
	// restore, it is the timeline that is being replaced.
	// +optional
	Timeline *Timeline `json:"timeline,omitempty"`

	// The etcd version that every member has reached.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Version string `json:"version,omitempty"`

	// The etcd versions that the members have yet to reach, in order, such as
	// ["3.6.16", "3.7.3"]. The last is spec.version. Empty unless the version is
	// changing.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=32
	// +listType=atomic
	// +optional
	VersionPath []string `json:"versionPath,omitempty"`

	// Name of the leader's pod. Empty while there is no leader.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Leader string `json:"leader,omitempty"`

	// Healthy voters out of all voters, such as "3/3".
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Quorum string `json:"quorum,omitempty"`

	// Number of member pods.
	// +optional
	Replicas int32 `json:"replicas"`

	// Number of member pods that are ready.
	// +optional
	ReadyReplicas int32 `json:"readyReplicas"`

	// Label selector of the member pods, for `kubectl scale` and autoscalers.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Selector string `json:"selector,omitempty"`

	// Name of the Service that clients use, on port 2379.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	ServiceName string `json:"serviceName,omitempty"`

	// The members, by name.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	// +optional
	Members []MemberStatus `json:"members,omitempty"`

	// The cluster's conditions: Ready, QuorumAvailable, Progressing, Stalled, BackupHealthy,
	// CertificatesValid, Secured, and AuthReady if `spec.auth.enabled` is set.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// The state of etcd's authentication. Not set without `spec.auth.enabled`.
	// +optional
	Auth *AuthStatus `json:"auth,omitempty"`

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

	// The value of the annotation etcd.quorate.dev/rotate-ca for which the CAs were last
	// rotated. If the CAs are lost later, set a different value to replace them.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	CompletedCARotation string `json:"completedCARotation,omitempty"`

	// The operator that manages this cluster, as namespace/name. Other operators do not change
	// the cluster.
	// +kubebuilder:validation:MaxLength=317
	// +optional
	Operator string `json:"operator,omitempty"`

	// The restart that waits for approval while spec.update.mode is Supervised. Not set if none waits.
	// +optional
	PendingApproval *PendingApproval `json:"pendingApproval,omitempty"`

	// The requests to restart all members that the operator has seen.
	// +optional
	Restart *RestartRecord `json:"restart,omitempty"`

	// The current or most recent request of `kubectl quorate defrag` or `move-leader`.
	// +optional
	Request *RequestStatus `json:"request,omitempty"`

	// How the cluster was bootstrapped: with which token, and on which volumes.
	// +optional
	Bootstrap *BootstrapRecord `json:"bootstrap,omitempty"`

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

	// The operator's most recent action, recorded before it was performed.
	// +optional
	Intent *Intent `json:"intent,omitempty"`
}

// MemberRole is the role of a member in the cluster.
// +kubebuilder:validation:Enum=Leader;Voter;Learner;Joining
type MemberRole string

const (
	// RoleLeader is the Raft leader.
	RoleLeader MemberRole = "Leader"
	// RoleVoter counts towards quorum.
	RoleVoter MemberRole = "Voter"
	// RoleLearner receives data and does not vote yet.
	RoleLearner MemberRole = "Learner"
	// RoleJoining has not started yet: it was added to the cluster, or will be.
	RoleJoining MemberRole = "Joining"
)

// MemberStatus is the observed state of one member.
type MemberStatus struct {
	// Name of the member and of its pod.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`

	// The member's ID as etcd prints it, in hexadecimal.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ID string `json:"id,omitempty"`

	// Leader, Voter, Learner or Joining.
	// +optional
	Role MemberRole `json:"role,omitempty"`

	// The etcd version that the member runs.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Version string `json:"version,omitempty"`

	// Whether the member is healthy and serves clients.
	// +optional
	Ready bool `json:"ready"`

	// Whether Quorate waits for this unavailable member, and could replace it without losing quorum.
	// If its data is permanently lost, run kubectl quorate replace.
	// +optional
	Replaceable bool `json:"replaceable,omitempty"`

	// When Quorate found the member evicted from the cordoned node that has its local volume.
	// spec.maintenance.nodeDrain.gracePeriod counts from this time.
	// +optional
	EvictionTime *metav1.Time `json:"evictionTime,omitempty"`

	// Why the member is not ready, and how to fix that.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// PendingApproval is a member restart that waits for approval.
type PendingApproval struct {
	// Name of the member that restarts next.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Member string `json:"member"`

	// An opaque ID of the update, or of the stage of a CA rotation. It is the same for all members that restart for it.
	// +kubebuilder:validation:MaxLength=128
	// +required
	Change string `json:"change"`

	// To approve the restart, set the annotation etcd.quorate.dev/approve to this value.
	// +kubebuilder:validation:MaxLength=382
	// +required
	Value string `json:"value"`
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
	AppliedAt metav1.Time `json:"appliedAt"`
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
