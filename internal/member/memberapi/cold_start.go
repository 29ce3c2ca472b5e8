package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// PathAdmit accepts an AdmitRequest by POST and responds with a Report. The request is idempotent.
const PathAdmit = "/v1/admit"

// ColdStart is the state of an etcd that has started on existing data, and has not joined serving peers. It exists
// until the operator has completed its check, which may be after clients were admitted.
type ColdStart struct {
	// ID identifies this start of etcd.
	ID string `json:"id"`
	// Revision is the revision after the first linearizable read. It is zero until then.
	Revision int64 `json:"revision,omitempty"`
	// Deadline is when the member serves without the check, in RFC 3339 format. It is empty until the member has had a
	// leader, and if the agent does not report it.
	Deadline string `json:"deadline,omitempty"`
	// Admitted is true once the member serves clients, and UnixMilli is when it began to.
	Admitted  bool  `json:"admitted,omitempty"`
	UnixMilli int64 `json:"unixMilli,omitempty"`
}

// AdmitRequest lets a member serve clients after a cold start. The agent rejects the request if etcd has started again.
type AdmitRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	// StartID is the ColdStart.ID that the operator has checked.
	StartID string `json:"startID"`
	// Checked ends the ColdStart. It is false if the store has yet to answer.
	Checked bool `json:"checked,omitempty"`
}

// PathAllowStart accepts an AllowStartRequest by POST and responds with a Report. The request is idempotent.
const PathAllowStart = "/v1/allow-start"

// AllowStartRequest lets a member start etcd, after the operator has compared its volume with the recorded identity.
// It has no effect if the member no longer waits, or waits in another start.
type AllowStartRequest struct {
	// StartID is the Report.PendingStart that the operator has checked.
	StartID string `json:"startID"`
}
