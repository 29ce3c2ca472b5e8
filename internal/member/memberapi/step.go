package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// PathPrepare takes a PrepareRequest by POST and answers with a Report. Idempotent.
const PathPrepare = "/v1/prepare"

const (
	// ReasonOlderData: an older release of etcd has written the data, and this one cannot read it.
	// Next: Set spec.version to the release that the message names.
	ReasonOlderData Reason = "OlderData"
)

// PrepareRequest tells a member to prepare for a step to another release line of
// etcd: to find out whether that can read the data, to fix what it could not,
// and to keep a snapshot of the database on the volume. The agent refuses when
// it is another member, or when etcd does not run.
type PrepareRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// To is the release line, such as "3.7". Empty: the step is over, or given up;
	// the kept snapshot is deleted.
	To string `json:"to"`
}

// Step is how far a member is prepared.
type Step struct {
	To    string    `json:"to"`
	State StepState `json:"state"`
	// Message is the cause and the next step, of a StepBlocked.
	Message string `json:"message,omitempty"`
}

// StepState is a state of a preparation.
type StepState string

const (
	StepWorking StepState = "Working"
	StepReady   StepState = "Ready"
	// StepBlocked: something is in the way; the agent looks again now and then.
	StepBlocked StepState = "Blocked"
)
