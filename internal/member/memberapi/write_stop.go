package memberapi

import "time"

// PathStopWrites accepts a StopWritesRequest by POST and responds with a Report. The request is idempotent.
const PathStopWrites = "/v1/stop-writes"

// MaxWriteStop limits StopWritesRequest.ValidForMillis.
const MaxWriteStop = time.Minute

// StopWritesRequest makes a member refuse all changes of keys, leases, users and roles, before all members stop. The member
// keeps the request only in memory, and accepts writes again unless it is renewed in time.
type StopWritesRequest struct {
	// ValidForMillis replaces the time that an earlier request has left. Zero withdraws it.
	ValidForMillis int64 `json:"validForMillis"`
}

// WriteStop is the effect of the StopWritesRequests since the last withdrawal. It is zero if there was none.
type WriteStop struct {
	// RemainingMillis is the time until the member accepts writes again. It is zero while it accepts them.
	RemainingMillis int64 `json:"remainingMillis,omitempty"`
	// ElapsedMillis is for how long writes have been refused without a break. TotalMillis adds the periods that have expired.
	ElapsedMillis int64 `json:"elapsedMillis,omitempty"`
	TotalMillis   int64 `json:"totalMillis,omitempty"`
	// Revision is from a linearizable read after the member has answered its last write, or zero until then. Other members may
	// still raise it.
	Revision int64 `json:"revision,omitempty"`
	// Auth is the records.AuthChecksum of the users and roles at that read. Their changes have no revision.
	Auth string `json:"auth,omitempty"`
}
