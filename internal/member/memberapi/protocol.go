package memberapi

// Port is where every agent serves this protocol.
const Port = 2382

// OperatorCommonName is the client identity that an agent obeys: the common name
// of the operator's certificate under the cluster's control CA. For the one other
// see RestoreCommonName.
const OperatorCommonName = "quorate-operator"

// Paths of the protocol. Every answer is JSON; a refusal is a Refusal with
// status 409, malformed input one with 400.
const (
	PathReport    = "/v1/report"  // GET: Report
	PathAuthorize = "/v1/admit"   // POST AuthorizeRequest: Report. Idempotent.
	PathFormed    = "/v1/formed"  // POST FormedRequest: Report. Idempotent.
	PathDiscard   = "/v1/discard" // POST DiscardRequest: Report. Idempotent.
	PathJoin      = "/v1/join"    // POST JoinRequest: Report. Idempotent.
	PathLeave     = "/v1/leave"   // POST LeaveRequest: Report. Idempotent.
	PathDrain     = "/v1/drain"   // POST DrainRequest: Report. Idempotent.
)
