package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// PathCompare takes a CompareRequest by POST and answers with a Report.
const PathCompare = "/v1/compare"

// CompareRequest has a member hash all its keys up to a revision, to be compared with
// those of the other members. It answers at once, and reads while clients are served;
// the hash is then one of Etcd.Hashes. The agent refuses when it is another member, or
// when etcd does not run.
type CompareRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	Revision  int64          `json:"revision"`
	// Round counts the comparisons: one that was begun, or an earlier one, begins no
	// second time.
	Round int64 `json:"round"`
}

// Comparing is how it stands with a member's hashes.
type Comparing struct {
	// Runs: it reads its keys.
	Runs bool `json:"runs,omitempty"`
	// Round is that of the last request; zero when there was none since etcd started.
	Round int64 `json:"round,omitempty"`
	// Seconds is how long ago the last one ended, a compaction brought a hash, or etcd
	// started: the latest of these.
	Seconds int64 `json:"seconds"`
}

// KeysHash is etcd's hash of all keys up to a revision, which each compaction computes
// too. Members whose keys are the same have the same one for the same two revisions.
type KeysHash struct {
	Revision        int64  `json:"revision"`
	CompactRevision int64  `json:"compactRevision"`
	Hash            uint32 `json:"hash"`
	// Round is that of the request; zero where a compaction has brought it.
	Round int64 `json:"round,omitempty"`
}
