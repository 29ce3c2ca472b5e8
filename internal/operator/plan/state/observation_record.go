package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Record is the state that the operator persists in the EtcdCluster's status, so that it survives a restart of the
// operator. Each write is conditional on the resourceVersion that the operator had read.
type Record struct {
	// Operator identifies the operator that manages the cluster, as "namespace/name".
	Operator string
	// ClusterID is zero until the cluster is first observed with a quorum.
	ClusterID etcd.ClusterID
	// Timeline is the last record that was read from a volume. Its ID differs from ClusterID during an in-place
	// restore, and while only the annotations of PVCs name the cluster.
	Timeline timeline.Record
	// Bootstrap is the bootstrap that forms or has formed the cluster, or nil.
	Bootstrap *Bootstrap
	// AwaitsDataChoice is true if this EtcdCluster has adopted volumes that lack Desired.NamedState. See Cluster.MustChooseData.
	AwaitsDataChoice bool
	// JoiningLearner is the last volume that was authorized to start as a learner, or nil.
	JoiningLearner *JoiningLearner
	// OutvotedMembers is the result of Observation.OutvotedMembers in the previous reconcile.
	OutvotedMembers []etcd.MemberID
	// Rewind is set if the cluster went back in time. The controller updates it with History before it plans.
	Rewind *Rewind
	// HadFinding is the result of Cluster.HasFinding in the previous reconcile.
	HadFinding bool
	// Fence is the result of Cluster.Fence in the previous reconcile.
	Fence etcd.Fence
	// CompletedRotation is the value of the annotation etcd.quorate.dev/rotate-ca for which the CAs were last replaced.
	CompletedRotation string
	// Hibernation is the result of Cluster.Hibernation in the previous reconcile. It is zero if the cluster was never hibernated.
	Hibernation Hibernation
	// Request is the request that is in progress, or else the last one.
	Request RequestRecord
	// Epoch numbers the set of volumes that the cluster uses, starting at 1.
	Epoch int
	// Restore is the restore that is in progress, or else the last one. It is nil if there is none.
	Restore *RestoreRecord
	// RolledBack has the UIDs of the last EtcdRestores that were rolled back. Their marks on volumes are void.
	RolledBack []string
	// Version is the patch that was chosen for a line in spec.version, or empty.
	Version string
	// LastStep classifies the last action, by its intent.
	LastStep Step
}

// Step is a kind of action that matters to the next start of the members.
type Step int

// The kinds of actions.
const (
	StepOther Step = iota
	// StepRestart has restarted a serving member.
	StepRestart
	// StepRollback has released the volumes of a restore that was rolled back.
	StepRollback
)

// JoiningLearner binds a member ID to the only volume that may use it. A learner that has lost its volume may have
// acknowledged entries, so its ID is never given to another volume.
type JoiningLearner struct {
	ID       etcd.MemberID
	Name     etcd.MemberName
	VolumeID string
}

// Bootstrap is a one-time grant that allows exactly these volumes to form a cluster.
type Bootstrap struct {
	Token   string
	Members []BootstrapMember
	// Restore names the snapshot to bootstrap from. It is nil for an empty cluster.
	Restore *memberapi.Restore
	// Discarding is true if the bootstrap has failed and its volumes are being wiped.
	Discarding bool
}

// BootstrapMember is one member of a Bootstrap, with the volume on which it may start.
type BootstrapMember struct {
	Name     etcd.MemberName
	VolumeID string
}

// GrantedVolumeID returns the ID of the volume on which a member may start, or false if the member is not part of the
// bootstrap.
func (b *Bootstrap) GrantedVolumeID(name etcd.MemberName) (string, bool) {
	for _, m := range b.Members {
		if m.Name == name {
			return m.VolumeID, true
		}
	}
	return "", false
}

// RestoreRecord is the persisted state of the EtcdRestore that is in progress, or of the last one.
type RestoreRecord struct {
	Name, UID    string
	FromSurvivor bool
	// Epoch is the epoch of the new volumes, and FormerEpoch is the epoch of the old ones.
	Epoch, FormerEpoch int
	FormerClusterID    etcd.ClusterID
	// LastRevision is the highest revision that was observed in the former cluster.
	LastRevision int64
	// ChosenSurvivor is the member that was asked to force a new cluster, or zero.
	ChosenSurvivor etcd.MemberID
	// Completed is true once the cluster has been Ready again.
	Completed bool
}

// IsReturning reports whether a recovery from a survivor is still taking the cluster back to the volumes of FormerEpoch.
func (r *RestoreRecord) IsReturning() bool {
	return r.InProgress() && r.FromSurvivor && r.FormerEpoch < r.Epoch
}

// InProgress reports whether the restore has started and is not complete. It is false for nil.
func (r *RestoreRecord) InProgress() bool { return r != nil && !r.Completed }
