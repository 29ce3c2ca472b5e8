package memberapi

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// AuthorizeRequest authorizes an empty volume to take part in the bootstrap of a cluster. The agent rejects the
// request if the volume has another ID, holds data, or was authorized with another token.
type AuthorizeRequest struct {
	VolumeID string `json:"volumeID"`
	Token    string `json:"token"`
	Members  []Peer `json:"members"`
	// Restore selects the snapshot from which the cluster starts. Nil means that it starts empty. The agent rejects
	// the request if the snapshot is not staged or if its etcd release cannot read it.
	Restore *Restore `json:"restore,omitempty"`
	// Origin describes the new timeline. All members of the bootstrap must get the same value, and a repeated request
	// is rejected if it leads to another record. A positive MinRevision raises the snapshot's revision and marks its
	// history as compacted. Without Restore, Parent and MinRevision must be unset.
	Origin timeline.Origin `json:"origin"`
	// Gate becomes Authorization.Gate. It is nil unless Quorate manages the cluster's users.
	Gate *UserGate `json:"gate,omitempty"`
}

// FormedRequest confirms to an authorized member that its cluster is formed, and opens its UserGate. The agent rejects
// the request if its authorization names another cluster.
type FormedRequest struct {
	VolumeID  string         `json:"volumeID"`
	ClusterID etcd.ClusterID `json:"clusterID"`
}

// DiscardRequest aborts a bootstrap that never reached a quorum: the agent stops etcd and deletes the data and the
// authorization. It rejects the request if the cluster is formed, if the token differs, or if any key was written
// since the bootstrap. A restored snapshot must be staged again for the next bootstrap.
type DiscardRequest struct {
	VolumeID string `json:"volumeID"`
	Token    string `json:"token"`
}

// JoinRequest authorizes an empty volume to join a formed cluster as a learner. A linearizable member list must show
// that learner as added and never started. The agent rejects the request if the volume has another ID, holds data, or
// has a different authorization.
type JoinRequest struct {
	VolumeID  string         `json:"volumeID"`
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// Members are the names and peer URLs of the cluster, the learner included.
	// The names may be missing where a member has not started yet.
	Members []Peer `json:"members"`
	// Timeline is the record of the cluster, as its members report it. It must be valid, and its ID must be ClusterID.
	Timeline timeline.Record `json:"timeline"`
}

// LeaveRequest notifies a member that the cluster has removed it. The agent stops etcd immediately and never starts it
// again. Without this request, the member would accept client requests that cannot succeed until a peer rejects it.
// The agent rejects the request if the IDs name another member.
type LeaveRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
}

// DrainRequest notifies a member that its pod has left the client Service. The member asks all connected clients to
// reconnect, which moves them to other members. It still completes requests in progress, and still serves clients that
// address it directly. The agent rejects the request if the IDs name another member or if etcd is not running.
type DrainRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// DrainID identifies this drain and is reported as Etcd.Drained. Repeating a request with the same ID has no effect.
	DrainID string `json:"drainID"`
}

// FullStopRequest announces that all members are about to stop together. A member that gets SIGTERM while the announcement is
// valid hands over neither its leadership nor its clients, because no member would take them.
type FullStopRequest struct {
	// ValidForMillis replaces the time that an earlier announcement has left. Zero withdraws it.
	ValidForMillis int64 `json:"validForMillis"`
}

// Refusal is the body of every unsuccessful response.
type Refusal struct {
	Reason  Reason `json:"reason,omitempty"`
	Message string `json:"message"`
}

// Error implements error, so that the client can return a Refusal.
func (r *Refusal) Error() string { return r.Message }

// Refuse returns a Refusal with a formatted message. The message should give the cause and the next step.
func Refuse(reason Reason, format string, args ...any) *Refusal {
	return &Refusal{Reason: reason, Message: fmt.Sprintf(format, args...)}
}
