package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// PathCompare accepts a CompareRequest by POST and responds with a Report.
const PathCompare = "/v1/compare"

// CompareRequest asks a member to hash all its keys up to a revision, so that the operator can compare the members.
// The agent responds immediately and hashes in the background while it serves clients; the result appears in
// Etcd.Hashes. The agent rejects the request if the IDs name another member or if etcd is not running.
type CompareRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	Revision  int64          `json:"revision"`
	// Round numbers the comparisons. The agent ignores a round that it has already started, and every earlier round.
	Round int64 `json:"round"`
}

// ComparisonStatus is the state of a member's key hashing.
type ComparisonStatus struct {
	// Running is true while the member is hashing its keys.
	Running bool `json:"running,omitempty"`
	// Round is the round of the last request, or zero if there was none.
	Round int64 `json:"round,omitempty"`
	// Seconds is the time since the last comparison finished or a compaction produced a hash. Without either, it
	// counts from the start of etcd.
	Seconds int64 `json:"seconds"`
}

// Withheld is the reason for which a member that votes serves no client.
type Withheld string

const (
	// WithheldAfterCrash means that the member compares its keys with those of its peers, for at most 30 seconds.
	WithheldAfterCrash Withheld = "AfterCrash"
	// WithheldOutvoted means that a majority with which the member had agreed has other keys now.
	WithheldOutvoted Withheld = "Outvoted"
)

// KeysHash is etcd's hash of all keys up to a revision. Every compaction also computes one. Members with the same keys
// have the same Hash for the same Revision and CompactRevision.
type KeysHash struct {
	Revision        int64  `json:"revision"`
	CompactRevision int64  `json:"compactRevision"`
	Hash            uint32 `json:"hash"`
	// Round is the round of the CompareRequest, or zero if a compaction produced the hash.
	Round int64 `json:"round,omitempty"`
}
