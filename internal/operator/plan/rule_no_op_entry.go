package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// noOpEntry has an entry committed that changes nothing, for a member that has all that
// the leader has and does not count it as applied. After the leader has sent it its
// whole database etcd does not before the next entry comes; until then it may refuse
// every write, its own entry into the member list too, and in a cluster that nobody
// writes to it would for ever (decision 0026).
func noOpEntry(w *world) *Decision {
	for _, s := range w.listedMembers() {
		if !w.unapplied(s) {
			continue
		}
		reason := ReasonRepairing
		if s.entry.IsLearner {
			reason = w.joinReason(s.ordinal)
		}
		return act(WriteNoOp{s.at.Name}, reason, fmt.Sprintf("%s has received the leader's database. etcd counts it as applied with the next log entry, so a no-op entry is written.", s))
	}
	return nil
}

// unapplied reports whether a member has come to the newest entry and revision and
// says that it has not applied what led there.
func (w *world) unapplied(s listedMember) bool {
	if !s.up() || s.at.Agent.Etcd.AppliedIndex+maxGap >= s.at.Agent.Etcd.Index {
		return false
	}
	for _, other := range w.listedMembers() {
		if other.up() && (other.at.Agent.Etcd.Index > s.at.Agent.Etcd.Index || other.at.Agent.Etcd.Revision > s.at.Agent.Etcd.Revision) {
			return false
		}
	}
	return true
}

// WriteNoOp has the cluster commit an entry that changes nothing, for a member that
// waits for one.
type WriteNoOp struct{ Name etcd.MemberName }

func (WriteNoOp) action()                    {}
func (a WriteNoOp) String() string           { return "WriteNoOp " + string(a.Name) }
func (a WriteNoOp) about() []etcd.MemberName { return []etcd.MemberName{a.Name} }
