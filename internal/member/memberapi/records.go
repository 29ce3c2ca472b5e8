package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// ArchiveCommonName is the common name of the client certificate that may request PathRecords, and nothing else.
const ArchiveCommonName = "quorate-archive"

// PathRecords serves the archiver. GET with a RecordsRequest as URL parameters: an encoded records.Batch.
// GET with an ArchiveStatus as JSON in the parameter "status": ArchiveSource. That also works while etcd does not run.
const PathRecords = "/v1/records"

// RecordsRequest asks for a mark, and for the whole revisions that follow After.
type RecordsRequest struct {
	// ClusterID is the timeline to which After refers.
	ClusterID etcd.ClusterID
	// After is the last revision that the caller has. 0 means the current revision.
	After int64
	// Checksum, unless it is empty, is the records.Batch.LastChecksum that the caller has for After.
	Checksum string
	// Auth is the records.AuthChecksum of the users and roles that the caller has.
	Auth string
	// MarkOnly omits records, users and roles.
	MarkOnly bool
	// MaxBytes limits the response. 0 means records.MaxBatchBytes. Only a single revision can make a response that large.
	MaxBytes int64
}

// ArchiveSource lets the archiver choose the member to poll.
type ArchiveSource struct {
	Ready  bool `json:"ready,omitempty"`
	Leader bool `json:"leader,omitempty"`
	// WritesStopped is true if all members are about to stop, and wait for the last segment.
	WritesStopped bool `json:"writesStopped,omitempty"`
}

// Reasons for refusing a RecordsRequest. They never appear in a report.
const (
	// RecordsGap: the revision that follows After is compacted, or is larger than MaxBytes.
	RecordsGap Reason = "RecordsGap"
	// RecordsDiverged: the cluster has not reached After, or has another record there.
	RecordsDiverged Reason = "RecordsDiverged"
	// RecordsOfOtherCluster: the member belongs to another timeline.
	RecordsOfOtherCluster Reason = "RecordsOfOtherCluster"
)
