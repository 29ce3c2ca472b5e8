package v1alpha1

// BootstrapSource is a running etcd whose data a new cluster takes over.
type BootstrapSource struct {
	// Secret with the key `endpoints`, which lists the client URL of each member, and as needed
	// `ca.crt`, `tls.crt`, `tls.key`, `serverName`, `username` and `password`. The user needs the role root.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	// +required
	SecretName string `json:"secretName,omitempty"`

	// If Quorate runs the source: the ID of its timeline, and of those that it superseded. A
	// recovery from a store that both clusters use then prefers this cluster. Default: none.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=16
	// +kubebuilder:validation:items:Pattern=`^[0-9a-f]+$`
	// +listType=atomic
	// +optional
	Replaces []string `json:"replaces,omitempty"`
}

// MoveStatus is the state of a move from `spec.bootstrap.from` to this cluster.
type MoveStatus struct {
	// The step that the move has reached.
	// +required
	Phase MovePhase `json:"phase,omitempty"`

	// Size of the copy, in bytes. Not set until a copy has begun.
	// +optional
	SizeBytes int64 `json:"sizeBytes,omitempty"`

	// The last revision of the source, at which this cluster begins. Not set before the phase Fenced.
	// +optional
	Revision int64 `json:"revision,omitempty"`
}

// MoveRecord is what the operator tells `kubectl quorate import` about a move, in addition to MoveStatus.
type MoveRecord struct {
	// Member ID, in hexadecimal, of the CORRUPT alarm that must stop the writes of the source.
	// The members start only on a copy that contains this alarm.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Fence string `json:"fence,omitempty"`

	// While the phase is Rehearsed, how long the rehearsal's copy took, in milliseconds.
	// +optional
	CopyMillis int64 `json:"copyMillis,omitempty"`
}

// MovePhase is a step of a move.
// +kubebuilder:validation:Enum=Preparing;Copying;Rehearsed;Starting;Fenced;Open
type MovePhase string

const (
	// MovePreparing means that the members' pods or the Job are starting.
	MovePreparing MovePhase = "Preparing"
	// MoveCopying means that the members receive a copy, for the rehearsal or after the fence.
	MoveCopying MovePhase = "Copying"
	// MoveRehearsed means that every member has received a copy without the fence. The Job waits for the fence.
	MoveRehearsed MovePhase = "Rehearsed"
	// MoveStarting means that the members start on a copy with the fence.
	MoveStarting MovePhase = "Starting"
	// MoveFenced means that a quorum of members is ready and serves reads. Writes wait for AnnotationSourceStopped.
	MoveFenced MovePhase = "Fenced"
	// MoveOpen means that the fence is lifted. The move cannot be undone.
	MoveOpen MovePhase = "Open"
)
