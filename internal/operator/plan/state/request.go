package state

import "github.com/quorate/quorate/internal/lib/etcd"

// Operation is maintenance that a user can request.
type Operation string

// The values are those of the annotation.
const (
	OperationDefragment Operation = "Defragment"
	OperationMoveLeader Operation = "MoveLeader"
)

// Request is the annotation etcd.quorate.dev/request.
type Request struct {
	// Value identifies the request. It is empty without the annotation.
	Value string
	// Operation is empty if Value is invalid.
	Operation Operation
	// Member is the member that the request names, or empty.
	Member etcd.MemberName
	// AgeSeconds is negative if the request's time is in the future.
	AgeSeconds float64
}

// RequestPhase is the state of a request.
type RequestPhase string

// The values are those of status.request.phase.
const (
	RequestRunning   RequestPhase = "Running"
	RequestCompleted RequestPhase = "Completed"
	RequestFailed    RequestPhase = "Failed"
)

// RequestRecord is the progress or the result of the last Request.
type RequestRecord struct {
	Value string
	Phase RequestPhase
	// Leader is the member to which leadership moves.
	Leader           etcd.MemberName
	Defragmentations []RequestedDefragmentation
	// IdleSeconds is the time since the record was written.
	IdleSeconds float64
}

// RequestedDefragmentation is the part of a request that concerns one member.
type RequestedDefragmentation struct {
	Member etcd.MemberName
	// Number is the memberapi.Defragmentation.Number that fulfills the request.
	Number                          int
	SizeBeforeBytes, SizeAfterBytes int64
}

// IsPending reports whether the result is not recorded yet.
func (d RequestedDefragmentation) IsPending() bool { return d.SizeAfterBytes == 0 }

// IsRequestRunning reports whether a request for this operation is accepted and has not ended.
func (c *Cluster) IsRequestRunning(operation Operation) bool {
	return c.Request.Operation == operation && c.Request.Value == c.Record.Request.Value && c.Record.Request.Phase == RequestRunning
}

// RestartRequests compares the requests to restart all members with status.record.restart.
type RestartRequests struct {
	// Unrecorded is true if status.record.restart must be written.
	Unrecorded bool
	// NewSource is the field or annotation of an unrecorded request that restarts the members, or empty.
	NewSource string
}
