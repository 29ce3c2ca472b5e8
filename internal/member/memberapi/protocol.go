package memberapi

// Port is the TCP port on which every agent serves this protocol.
const Port = 2382

// OperatorCommonName is the common name of the operator's client certificate, signed by the cluster's control CA. The
// agent accepts all requests from this client. The other clients are RestoreCommonName, WALReaderCommonName and ArchiveCommonName.
const OperatorCommonName = "quorate-operator"

// Paths of the protocol. Every response is JSON. A rejected request gets a Refusal with status 409, and a malformed
// request gets a Refusal with status 400.
const (
	PathReport    = "/v1/report"    // GET: Report
	PathAuthorize = "/v1/authorize" // POST AuthorizeRequest: Report. Idempotent.
	PathFormed    = "/v1/formed"    // POST FormedRequest: Report. Idempotent.
	PathDiscard   = "/v1/discard"   // POST DiscardRequest: Report. Idempotent.
	PathJoin      = "/v1/join"      // POST JoinRequest: Report. Idempotent.
	PathLeave     = "/v1/leave"     // POST LeaveRequest: Report. Idempotent.
	PathDrain     = "/v1/drain"     // POST DrainRequest: Report. Idempotent.
	PathFullStop  = "/v1/full-stop" // POST FullStopRequest: Report. Idempotent.
)

// EnvVolumeFormat tells "member validate" the Report.VolumeFormat of the running members.
const EnvVolumeFormat = "QUORATE_VOLUME_FORMAT"
