package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// CommitNoOpEntry commits a no-op entry for a member that has received a snapshot from the leader. etcd does not
// advance the applied index after a snapshot until the next entry arrives. Until then, the member may reject every
// write, including the one that publishes it in the member list. In an idle cluster, that would last forever (decision
// 0002).
func CommitNoOpEntry(c *state.Cluster) *decision.Decision {
	for _, member := range c.ListedMembers() {
		if !hasUnappliedSnapshot(c, member) {
			continue
		}
		reasonCode := reason.Repairing
		if member.Entry.IsLearner {
			reasonCode = joinReason(c, member.Ordinal)
		}
		return decision.Act(action.WriteNoOp{Name: member.Replica.Name}, reasonCode, fmt.Sprintf(
			"%s has received the leader's database. etcd counts it as applied with the next log entry, so a no-op entry is written.",
			member))
	}
	return nil
}

// hasUnappliedSnapshot reports whether a member has the newest index and revision, but reports an applied index that
// is far behind. A member that makes no progress can look the same, but would not apply the no-op.
func hasUnappliedSnapshot(c *state.Cluster, member state.ListedMember) bool {
	if !member.IsStarted() || member.Replica.MakesNoProgress() || member.Replica.Agent.Etcd.AppliedIndex+state.MaxLagEntries >= member.Replica.Agent.Etcd.Index {
		return false
	}
	for _, other := range c.ListedMembers() {
		if other.IsStarted() &&
			(other.Replica.Agent.Etcd.Index > member.Replica.Agent.Etcd.Index || other.Replica.Agent.Etcd.Revision > member.Replica.Agent.Etcd.Revision) {
			return false
		}
	}
	return true
}
