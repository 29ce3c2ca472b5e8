package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const (
	// minPatienceSeconds is longer than a kubelet takes to update a Secret, which is the slowest routine step.
	minPatienceSeconds = 5 * 60
	// etcd reports no progress while it sends, restores or defragments a database. The patience allows for that at
	// slowBytesPerSecond. maxPatienceSeconds bounds the effect of a false size.
	slowBytesPerSecond = 5 << 20
	maxPatienceSeconds = 60 * 60
)

// Progress describes how far the current operation has come. It affects only the status and the polling, and never a decision.
type Progress struct {
	// Position takes a new value whenever the operation advances. It is empty if no progress is expected.
	Position string
	// PatienceSeconds is how long the operation may stay without a new Position before it counts as stalled.
	PatienceSeconds int64
}

// ProgressOf returns the progress of a cluster. d is the result of Next for the same arguments.
func ProgressOf(desired state.Desired, observation state.Observation, d decision.Decision) Progress {
	c := state.NewCluster(desired, observation)
	if d.Outcome == decision.OutcomeSteady || d.Outcome == decision.OutcomeBlocked || isRequestedWait(c, d) {
		return Progress{}
	}
	// Messages and the indexes of members that keep up are left out, because they change without any progress.
	position := []any{d.Rule, d.Reason, action.Describe(d.Action), c.NextVersion()}
	var size int64
	for _, m := range c.Members {
		position = append(position, m.Pod, m.IsHealthy(), m.RestartChanges != "", m.PVC != nil && m.PVC.PendingExpansion != "")
		if m.Agent == nil {
			continue
		}
		position = append(position, m.Agent.State)
		if snapshot := m.Agent.Snapshot; snapshot != nil {
			position, size = append(position, snapshot.State, snapshot.Received), max(size, snapshot.Size)
		}
		if m.Agent.Etcd != nil {
			size = max(size, m.Agent.Etcd.DBSize)
		}
	}
	if size == 0 && slices.ContainsFunc(c.Members, isLoadingDatabase) {
		size = c.NewVolumeQuota
	}
	position = append(position, catchUpIndexes(c))
	return Progress{Position: fmt.Sprintln(position...), PatienceSeconds: min(minPatienceSeconds+size/slowBytesPerSecond, maxPatienceSeconds)}
}

// isLoadingDatabase reports whether a member checks, forks or opens its database. It reports no size until etcd runs.
func isLoadingDatabase(m state.Member) bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateStarting && m.Agent.Etcd == nil
}

// isRequestedWait reports whether the user asked for the wait, with spec.paused, spec.quorumLoss.after, a limit on rollouts,
// the grace period of a node drain, or a move that is only prepared.
func isRequestedWait(c *state.Cluster, d decision.Decision) bool {
	return d.Reason == reason.Paused || d.Reason == reason.RolloutQueued || d.Reason == reason.QuorumLost && c.AutoRecover && !c.QuorumLossTimedOut ||
		d.Reason == reason.VolumeOnCordonedNode && slices.ContainsFunc(c.Members, state.Member.IsInGracePeriod) ||
		d.Reason == reason.Moving && c.MovePhase() == state.MoveRehearsed
}

// catchUpIndexes returns the applied indexes of the members that lag. While a voter is unhealthy, it omits the healthy
// ones, because their lag under load is not what the cluster waits for.
func catchUpIndexes(c *state.Cluster) (indexes []uint64) {
	allHealthy := c.CountHealthyVoters() == len(c.Voters())
	for _, member := range c.ListedMembers() {
		if member.IsRunning() && !c.IsCaughtUp(member) && (allHealthy || !member.Replica.IsHealthy()) {
			indexes = append(indexes, member.Replica.Agent.Etcd.AppliedIndex)
		}
	}
	return indexes
}
