package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Move holds the inputs of a move: spec.bootstrap.from, and the annotations that `kubectl quorate import` sets.
type Move struct {
	// Fence is the alarm that the copy of the source must contain. It is zero without spec.bootstrap.from.
	Fence etcd.Fence
	// Replaces lists the source's timeline, and those that it superseded.
	Replaces []etcd.ClusterID
	// SourceStopped is the annotation etcd.quorate.dev/source-stopped.
	SourceStopped string
	// TargetStopped is the annotation etcd.quorate.dev/target-stopped.
	TargetStopped string
	// Namespace and Arguments are those of the import command that continues the move. Arguments is empty if that is unknown.
	Namespace string
	Arguments []string
	// Target is the cluster to which this one moves, or has moved. It is zero unless a move has stopped this cluster.
	Target MoveTarget
}

// MoveTarget is the cluster that the annotation etcd.quorate.dev/moved-to names.
type MoveTarget struct {
	// Description names the cluster and its API server in a message. Reference is NAMESPACE/NAME.
	Description, Reference string
	// IsOpen is true once the target may have accepted writes, so that the move cannot be undone.
	IsOpen bool
}

// MovePhase mirrors v1alpha1.MovePhase.
type MovePhase string

// Values of MovePhase.
const (
	MovePreparing MovePhase = "Preparing"
	MoveCopying   MovePhase = "Copying"
	MoveRehearsed MovePhase = "Rehearsed"
	MoveStarting  MovePhase = "Starting"
	MoveFenced    MovePhase = "Fenced"
	MoveOpen      MovePhase = "Open"
)

// Fence returns the fence that stops the cluster's writes, or with which it is about to start. It returns zero if there is
// none. Only the leader of a quorum can change the recorded answer, because another member may have missed the alarm or its end.
func (c *Cluster) Fence() etcd.Fence {
	if !c.IsFormed() {
		return c.Move.Fence
	}
	leader, ok := c.LeaderWithQuorum()
	switch {
	case !ok:
		return c.Record.Fence
	case len(leader.Agent.Etcd.Fences) == 0:
		return 0
	case slices.Contains(leader.Agent.Etcd.Fences, c.OwnFence()):
		return c.OwnFence()
	}
	return leader.Agent.Etcd.Fences[0]
}

// LeaderWithQuorum returns the member that reports itself as the leader, if the cluster has a quorum.
func (c *Cluster) LeaderWithQuorum() (Member, bool) {
	id := c.Leader()
	for i := range c.Members {
		if status := c.Members[i].etcdStatus(); status != nil && id != 0 && status.MemberID == id && status.Leader == id {
			return c.Members[i], c.HasQuorum()
		}
	}
	return Member{}, false
}

// OwnFence returns the fence with which the cluster's timeline began, even after it was lifted. Any other fence belongs to a
// move away from this cluster.
func (c *Cluster) OwnFence() etcd.Fence {
	if !c.IsFormed() {
		return c.Move.Fence
	}
	return c.FollowRecoveries(c.Record.ClusterID).Fence()
}

// MoveRevision returns the last revision of the source of a formed cluster.
func (c *Cluster) MoveRevision() int64 { return c.FollowRecoveries(c.Record.ClusterID).ForkRevision }

// SourceStoppedValue returns the value of Move.SourceStopped that opens the cluster.
func (c *Cluster) SourceStoppedValue() string {
	return fmt.Sprintf("%s/%d", c.OwnFence(), c.MoveRevision())
}

// IsOtherSideStopped reports whether an annotation confirms that the other side of the move with this fence has stopped.
func (c *Cluster) IsOtherSideStopped(fence etcd.Fence) bool {
	if fence == c.OwnFence() {
		return c.Move.SourceStopped == c.SourceStoppedValue()
	}
	// The survivor of a target keeps its fence, on a timeline that did not begin with it.
	return c.Move.TargetStopped == fence.String() || strings.HasPrefix(c.Move.SourceStopped, fence.String()+"/")
}

// RequiredFence returns the fence that a formed cluster must keep because the other side of its move may run, or zero.
// Without a leader, the report of any member counts, because the status may have missed the fence or lost it.
func (c *Cluster) RequiredFence() etcd.Fence {
	fence := c.Fence()
	_, hasLeader := c.LeaderWithQuorum()
	for i := range c.Members {
		if report := c.Members[i].Agent; fence == 0 && !hasLeader && report != nil && report.Etcd != nil && len(report.Etcd.Fences) > 0 {
			fence = report.Etcd.Fences[0]
		}
	}
	if fence == 0 || !c.IsFormed() || c.IsOtherSideStopped(fence) {
		return 0
	}
	return fence
}

// MovePhase returns how far a move to this cluster has come, or "" if there is none to report.
func (c *Cluster) MovePhase() MovePhase {
	_, hasLeader := c.LeaderWithQuorum()
	switch fence, own := c.Fence(), c.OwnFence(); {
	case own == 0, fence != own && (own != c.Move.Fence || !hasLeader):
		return ""
	case fence != own:
		return MoveOpen
	case c.IsFormed() && c.HasQuorum() && etcd.HasQuorum(c.countReadyPods(), len(c.Etcd.Members.Voters())):
		return MoveFenced
	case c.IsFormed(), c.Record.Bootstrap != nil:
		return MoveStarting
	}
	members := c.FirstMembers(c.TargetSize())
	switch job, snapshot := c.BackupSource, CommonSnapshot(members); {
	case snapshot != nil && slices.Contains(snapshot.Fences, c.Move.Fence):
		return MoveStarting
	case slices.ContainsFunc(members, Member.IsReceivingSnapshot):
		return MoveCopying
	case job != nil && job.State == JobRunning && !job.JobOutdated && len(members) == c.TargetSize() && snapshot != nil:
		return MoveRehearsed
	}
	return MovePreparing
}

func (c *Cluster) countReadyPods() (count int) {
	for _, m := range c.Members {
		if m.Ready {
			count++
		}
	}
	return count
}

// IsReceivingSnapshot reports whether the agent is still receiving a snapshot. That is possible for a Job that has
// succeeded, if the agent was observed before the transfer ended and the Job after it.
func (m Member) IsReceivingSnapshot() bool {
	return m.Agent != nil && m.Agent.Snapshot != nil && m.Agent.Snapshot.State == memberapi.SnapshotReceiving
}

// CommonSnapshot returns the snapshot that is staged on the volumes of all members, or nil. It has the longest time that an
// upload took, and only the fences that every agent has found in it.
func CommonSnapshot(members []Member) (common *memberapi.Snapshot) {
	for _, m := range members {
		if m.Agent == nil || m.Agent.Snapshot == nil || m.Agent.Snapshot.State != memberapi.SnapshotStaged {
			return nil
		}
		own := m.Agent.Snapshot
		if common == nil {
			common = new(*own)
		} else if own.SHA256 != common.SHA256 {
			return nil
		}
		common.ReceiveMillis = max(common.ReceiveMillis, own.ReceiveMillis)
		common.Fences = slices.DeleteFunc(slices.Clone(common.Fences), func(f etcd.Fence) bool { return !slices.Contains(own.Fences, f) })
	}
	return common
}
