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
	// ["3.6.18", "3.7.5"]. The last is for spec.version. Empty unless the version is
	// changing.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=32
	// +listType=atomic
	// +optional
	VersionPath []string `json:"versionPath,omitempty"`

	// A newer patch of etcd that this release of Quorate publishes. If spec.version
	// is a line, the next requested restart takes it. Empty if there is none.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	AvailableVersion string `json:"availableVersion,omitempty"`

	// Name of the leader's pod. Empty while there is no leader.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Leader string `json:"leader,omitempty"`

	// Number of voting members. Without a quorum, it is an estimate.
	// +optional
	Voters int32 `json:"voters"`

	// Number of voters that are healthy. It is 0 without a quorum.
	// +optional
	HealthyVoters int32 `json:"healthyVoters"`

	// `healthyVoters` out of `voters`, such as "3/3", for display.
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
	// CertificatesValid, Secured, MembersUpToDate, AuthReady if `spec.auth.mode` is Enabled or Disabled,
	// and ClientCertificateExpiring, OldNamesBroken and SettingIneffective while they are true.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Cause and advice of each condition that has advice. Conditions with the same message share one entry.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=condition
	// +optional
	Diagnoses []Diagnosis `json:"diagnoses,omitempty"`

	// The state of etcd's authentication. Not set while `spec.auth.mode` is Unmanaged.
	// +optional
	Auth *AuthStatus `json:"auth,omitempty"`

	// The first 16 users that are connected without TLS, or were during the last three minutes.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	PlaintextClients []PlaintextClient `json:"plaintextClients,omitempty"`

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

	// The current or most recent request of `kubectl quorate defrag` or `move-leader`.
	// +optional
	Request *RequestStatus `json:"request,omitempty"`

	// The move from another etcd to this cluster. Not set once that has ended and `spec.bootstrap.from` is removed.
	// +optional
	Move *MoveStatus `json:"move,omitempty"`

	// The newest backup, the archive and the last successful drill: what a disaster would leave.
	// +optional
	RecoveryPoint *RecoveryPoint `json:"recoveryPoint,omitempty"`

	// The last revision of the current or most recent hibernation, and whether the archive has it.
	// +optional
	Hibernation *HibernationStatus `json:"hibernation,omitempty"`

	// The copy of the database that a new member receives, or the slowest member during a restore or a move. Not set at other times.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// Private to Quorate: the operator's memory of this cluster. Its fields can change in any
	// release, so do not read or edit them.
	// +optional
	Record ClusterRecord `json:"record,omitzero"`
}

// PlaintextClient is a user that connects without TLS.
type PlaintextClient struct {
	// The user's name in etcd. Empty while authentication is off.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	User string `json:"user,omitempty"`

	// The first eight IP addresses from which it connects.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=atomic
	// +required
	Addresses []string `json:"addresses,omitempty"`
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

	// The release of Quorate that the member's agent belongs to. Empty while the agent does not answer.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	AgentVersion string `json:"agentVersion,omitempty"`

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

	// The member's last crash, for one hour, even if its pod has been replaced. The condition Ready has the advice.
	// +optional
	LastCrash *MemberCrash `json:"lastCrash,omitempty"`

	// Why the member is not ready. The condition Ready has the advice.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// MemberCrash is an unplanned end of a member's container.
type MemberCrash struct {
	// When the container ended.
	// +required
	Time metav1.Time `json:"time,omitzero"`

	// The exit code of the container.
	// +optional
	ExitCode int32 `json:"exitCode,omitempty"`

	// Whether the container ran out of memory.
	// +optional
	OutOfMemory bool `json:"outOfMemory,omitempty"`

	// The memory limit that the container had, in bytes. Not set if it had none.
	// +optional
	MemoryLimitBytes int64 `json:"memoryLimitBytes,omitempty"`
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
