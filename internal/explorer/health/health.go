// Package health combines the reports of etcd's members into the health of their cluster: the leader, each member's lag,
// and the number of members that may fail. The overview page and `kubectl quorate status` show the result.
//
// The package is pure. keyspace collects the reports.
package health

import "github.com/quorate/quorate/internal/lib/etcd"

// Report is the response of one endpoint.
type Report struct {
	Endpoint string
	// ID identifies the member that last answered at Endpoint. It is zero if none has.
	ID etcd.MemberID
	// Error is the cause of a failed status request. The remaining fields are then empty.
	Error string

	ClusterID                          etcd.ClusterID
	Leader                             etcd.MemberID
	Term, CommittedIndex, AppliedIndex uint64
	Revision                           int64
	Version                            string
	Learner                            bool
	Size, InUse                        int64
	// Quota is zero before etcd 3.6, which reports it only in Metrics.
	Quota  int64
	Alarms []Alarm
	// Membership is empty for a learner, which does not serve the member list.
	Membership []ListedMember
	Metrics    Metrics
}

// ListedMember is an entry in etcd's member list. Name is empty until the member first starts.
type ListedMember struct {
	ID         etcd.MemberID
	Name       string
	Learner    bool
	ClientURLs []string
}

// AlarmMove is the name that Assess gives to the fence of a move, which etcd reports as CORRUPT.
const AlarmMove = "MOVE"

// Alarm is an active NOSPACE or CORRUPT alarm, or AlarmMove.
type Alarm struct {
	Name     string        `json:"name"`
	MemberID etcd.MemberID `json:"-"`
	// Member is the member's name, or its ID if it was removed. Assess sets it.
	Member string `json:"member"`
}

// Cluster is the health of a cluster at one moment.
type Cluster struct {
	ID etcd.ClusterID `json:"id"`
	// Leader is zero during an election and without quorum.
	Leader   etcd.MemberID `json:"leader,omitzero"`
	Term     uint64        `json:"term"`
	Revision int64         `json:"revision"`
	// Voters is nil if the member list, or the state of a voter, is unknown.
	Voters  *Voters  `json:"voters,omitempty"`
	Members []Member `json:"members"`
	Alarms  []Alarm  `json:"alarms,omitempty"`
	// ArchiveEnd is the latest end that a member knows, or zero.
	ArchiveEnd ArchiveEnd `json:"-"`
}

// Voters counts the voting members of a cluster.
type Voters struct {
	Total  int `json:"total"`
	Quorum int `json:"quorum"`
	// Running voters can take part in an election. Healthy voters also follow the leader and have caught up.
	Running int `json:"running"`
	Healthy int `json:"healthy"`
	// MayFail is the number of healthy voters that can fail without a loss of quorum.
	MayFail int `json:"mayFail"`
}

// State summarizes the health of a member.
type State string

// The states of a member that has an endpoint.
const (
	Healthy     State = "healthy"
	Lagging     State = "lagging"
	NoLeader    State = "noLeader"
	Unreachable State = "unreachable"
	// Foreign is the state of an endpoint that belongs to another cluster.
	Foreign State = "foreign"
)

// The states of a member without an endpoint, according to the metrics of its peers.
const (
	Connected    State = "connected"
	Disconnected State = "disconnected"
	Unknown      State = "unknown"
)

// Member is the health of a member, or of an endpoint that matches no member. Unknown values are zero.
type Member struct {
	ID      etcd.MemberID `json:"id,omitzero"`
	Name    string        `json:"name"`
	Learner bool          `json:"learner,omitempty"`
	State   State         `json:"state"`
	Error   string        `json:"error,omitempty"`
	Version string        `json:"version,omitempty"`
	Term    uint64        `json:"term,omitempty"`
	// Lag is the number of committed entries that the member has not applied. It is approximate under load, because the
	// members do not answer at the same instant.
	Lag *uint64 `json:"lag,omitempty"`
	// Size, InUse and Quota describe the database, in bytes. etcd compares Size with Quota.
	Size   int64  `json:"size,omitempty"`
	InUse  int64  `json:"inUse,omitempty"`
	Quota  int64  `json:"quota,omitempty"`
	Fsync  Timing `json:"fsync,omitzero"`
	Commit Timing `json:"commit,omitzero"`
	// Users is omitted from JSON, because the overview keeps many samples.
	Users map[string]UserLoad `json:"-"`
}
