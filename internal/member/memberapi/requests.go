package memberapi

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// AuthorizeRequest authorizes an empty volume to the bootstrap of a cluster. The agent
// refuses when the volume's ID differs, when it holds data, or when it was
// authorized under another token.
type AuthorizeRequest struct {
	VolumeID string `json:"volumeID"`
	Token    string `json:"token"`
	Members  []Peer `json:"members"`
	// Restore is the snapshot with whose data the cluster begins; nil: with none.
	// The agent refuses when that snapshot is not staged, or when its etcd cannot
	// read it. An agent that knows no snapshots ignores the field: hand it only to
	// one that reports the snapshot as staged.
	Restore *Restore `json:"restore,omitempty"`
}

// FormedRequest tells an authorized volume that its cluster is formed. The
// agent refuses when its authorization names another cluster.
type FormedRequest struct {
	VolumeID  string         `json:"volumeID"`
	ClusterID etcd.ClusterID `json:"clusterID"`
}

// DiscardRequest ends a bootstrap that never reached a quorum: the agent stops
// etcd, wipes the data and forgets the authorization. It refuses when the volume
// was formed, when the token is another one, or when any key was ever written
// since the bootstrap. A restored snapshot has to be staged anew for the next one.
type DiscardRequest struct {
	VolumeID string `json:"volumeID"`
	Token    string `json:"token"`
}

// JoinRequest authorizes an empty volume to a formed cluster, as the learner that
// a linearizable member list shows as added and never started. The agent
// refuses when the volume's ID differs, when it holds data, or when it was
// authorized as anything else.
type JoinRequest struct {
	VolumeID  string         `json:"volumeID"`
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// Members are the names and peer URLs of the cluster, the learner included.
	// The names may be missing where a member has not started yet.
	Members []Peer `json:"members"`
}

// LeaveRequest tells a member that the cluster has removed it: it ends etcd at
// once and never starts it again. Without it a member hears of its removal from
// a peer that turns it away, and serves its clients until then, in vain. The
// agent refuses when it is another member.
type LeaveRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
}

// DrainRequest tells a member that its pod has left the client Service: every
// client that is connected is told to connect anew, and so goes to another
// member. What it has asked is still answered, and who addresses this very
// member is served as before. The agent refuses when it is another member, or
// when etcd does not run.
type DrainRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// Withdrawal names the occasion; it is reported as Etcd.Drained. The same one
	// again changes nothing.
	Withdrawal string `json:"withdrawal"`
}

// Refusal is the body of every answer that is not a success.
type Refusal struct {
	Reason  Reason `json:"reason,omitempty"`
	Message string `json:"message"`
}

// Error makes a Refusal an error, as the client returns it.
func (r *Refusal) Error() string { return r.Message }

// Refuse makes a Refusal. The message says the cause and the next step.
func Refuse(reason Reason, format string, args ...any) *Refusal {
	return &Refusal{Reason: reason, Message: fmt.Sprintf(format, args...)}
}
