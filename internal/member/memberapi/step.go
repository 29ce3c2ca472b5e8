package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// PathPrepare accepts a PrepareRequest by POST and responds with a Report. The request is idempotent.
const PathPrepare = "/v1/prepare"

// PrepareRequest asks a member to prepare for a change to another etcd release line. The member checks that the target
// can read its data, and saves a snapshot of the database on the volume. The agent rejects the request
// if the IDs name another member or if etcd is not running.
type PrepareRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// To is the target release line, such as "3.7". An empty value means that the upgrade is complete or canceled, and
	// deletes the snapshot.
	To string `json:"to"`
}

// UpgradePreparation is the progress of a PrepareRequest.
type UpgradePreparation struct {
	To    string           `json:"to"`
	State PreparationState `json:"state"`
	// Message gives the cause if State is PreparationBlocked, and Advice names the next step as in Report.
	Advice  string `json:"advice,omitempty"`
	Message string `json:"message,omitempty"`
}

// PreparationState is the state of an UpgradePreparation.
type PreparationState string

const (
	PreparationWorking PreparationState = "Working"
	PreparationReady   PreparationState = "Ready"
	// PreparationBlocked means that a problem prevents the upgrade. The agent retries periodically.
	PreparationBlocked PreparationState = "Blocked"
)
