package memberapi

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// Paths for recovering a cluster from one surviving member.
const (
	PathHalt            = "/v1/halt"              // POST HaltRequest: Report. Idempotent.
	PathForceNewCluster = "/v1/force-new-cluster" // POST ForceNewClusterRequest: Report. Idempotent.
)

// StateHalted means that the operator has stopped etcd, and that it stays stopped across pod restarts. Report.Log
// gives the last WAL entry.
const StateHalted State = "Halted"

// HaltRequest stops etcd on a member whose cluster has no quorum, and keeps it stopped. The agent rejects the request
// if the IDs name another member, if the cluster was never formed, or if the member is a voter that knows a leader.
type HaltRequest struct {
	VolumeID  string         `json:"volumeID"`
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// Grant identifies the recovery attempt and is reported as Volume.Halted. An empty value ends the halt and starts
	// etcd again.
	Grant string `json:"grant"`
}

// LogPosition is the last entry of a member's raft log. Logs of one cluster are ordered by term, then by index. The
// later log contains every entry that the earlier one could have acknowledged.
type LogPosition struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// DatabasePosition is the last entry that a database has applied. The entry was committed, so it may have been
// acknowledged to a client. All fields are zero if the database is missing or unreadable.
type DatabasePosition struct {
	Term     uint64 `json:"term"`
	Index    uint64 `json:"index"`
	Revision int64  `json:"revision"` // revision of the last key that was written
}

// ForceNewClusterRequest forks the timeline on the volume of a halted voter. The agent applies every entry of the log
// to the database, or to a copy if one fits, and restores it as a single-member cluster. The cluster ID and the member ID are
// new and cannot be predicted. Keys, leases and users are kept; of the alarms, only fences are. The old data is deleted once the new
// cluster serves.
//
// The agent responds when the request is durable, and completes it without the operator, also after a restart. Until
// then it reports StateStarting, Volume.Halted and the old authorization. One atomic change then clears Volume.Halted,
// sets Volume.Survived, and replaces the authorization. The new one is already Formed, and the first ancestor of its
// timeline is the old cluster ID. Volume.ID does not change.
//
// The agent rejects the request, and changes nothing, if the member is not halted with this grant, if its log does not
// end at Log, if it is a learner, or with ReasonNoRoom if Volume.ForkShortfall is positive.
type ForceNewClusterRequest struct {
	VolumeID  string         `json:"volumeID"`
	ClusterID etcd.ClusterID `json:"clusterID"` // before the fork
	MemberID  etcd.MemberID  `json:"memberID"`  // before the fork
	// Grant identifies the recovery attempt. The agent runs each attempt once and then reports it as Volume.Survived.
	Grant string      `json:"grant"`
	Log   LogPosition `json:"log"` // the value of Report.Log that the operator saw
	// Origin describes the new timeline. MinRevision must be positive. The agent sets Parent and FromSurvivor itself.
	Origin timeline.Origin `json:"origin"`
	// Gate becomes Authorization.Gate. It is nil unless Quorate manages the cluster's users.
	Gate *UserGate `json:"gate,omitempty"`
}
