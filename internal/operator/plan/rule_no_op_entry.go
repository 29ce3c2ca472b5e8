package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// commitNoOpEntry has an entry committed that changes nothing, for a member that has all that
// the leader has and does not count it as applied. After the leader has sent it its
// whole database etcd does not before the next entry comes; until then it may refuse
// every write, its own entry into the member list too, and in a cluster that nobody
// writes to it would for ever (decision 0026).
func commitNoOpEntry(w *planner) *Decision {
	for _, s := range w.ListedMembers() {
		if !w.unapplied(s) {
			continue
		}
		reason := reason.Repairing
		if s.Entry.IsLearner {
			reason = w.joinReason(s.Ordinal)
		}
		return act(action.WriteNoOp{Name: s.Replica.Name}, reason, fmt.Sprintf("%s has received the leader's database. etcd counts it as applied with the next log entry, so a no-op entry is written.", s))
	}
	return nil
}

// unapplied reports whether a member has come to the newest entry and revision and
// says that it has not applied what led there.
func (w *planner) unapplied(s state.ListedMember) bool {
	if !s.IsStarted() || s.Replica.Agent.Etcd.AppliedIndex+state.MaxLagEntries >= s.Replica.Agent.Etcd.Index {
		return false
	}
	for _, other := range w.ListedMembers() {
		if other.IsStarted() && (other.Replica.Agent.Etcd.Index > s.Replica.Agent.Etcd.Index || other.Replica.Agent.Etcd.Revision > s.Replica.Agent.Etcd.Revision) {
			return false
		}
	}
	return true
}
