package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// removeLostMembers removes members whose data is gone, learners first: a lost voter
// makes the quorum harder to reach for as long as it is counted, so removing
// comes before adding.
func removeLostMembers(w *planner) *Decision {
	var refused *Decision
	for _, s := range append(w.Learners(), w.Voters()...) {
		why := w.LossEvidence(s)
		if why == "" {
			continue
		}
		d := w.leave(s, reason.ReplacingMember, why)
		if d.Outcome == OutcomeAct {
			return d
		}
		if refused == nil {
			refused = d
		}
	}
	return refused
}

// disarmCorruptAlarms ends the CORRUPT alarm of members that are gone: until then etcd
// answers no request of any client.
func disarmCorruptAlarms(w *planner) *Decision {
	for _, id := range w.Corrupt() {
		if id == 0 {
			return blocked(reason.MemberLost, "etcd raised a CORRUPT alarm and does not say for which member. Compare `etcdctl endpoint hashkv` of all members. Declare the one that differs lost: annotate the EtcdCluster with etcd.quorate.dev/replace=<its ID, from status.members>. Then run `etcdctl alarm disarm`.")
		}
		if _, listed := w.Etcd.Members.ByID(id); !listed {
			return act(action.DisarmCorrupt{ID: id}, reason.ReplacingMember, fmt.Sprintf("The member with ID %s is removed. Disarming its CORRUPT alarm.", id))
		}
	}
	return nil
}

// tooManyAlarms answers CORRUPT alarms on so many voters that none of them can ever be removed; nil where
// they are fewer. Alarms end one by one, and the last ones would have their members replaced: hence the pause.
func (w *planner) tooManyAlarms() *Decision {
	voters := w.Voters()
	named := list.Filter(voters, func(s state.ListedMember) bool { return w.HasCorruptAlarm(s.Entry.ID) })
	if len(named) < 2 || etcd.HasQuorum(len(voters)-len(named), len(voters)-1) {
		return nil
	}
	return blocked(reason.MemberLost, fmt.Sprintf("CORRUPT alarms name %d of %d voters (%s), so etcd serves no client. Too few others are left to replace them. Copy these steps, because the first one replaces this message. Set spec.paused to true, so that no member is replaced meanwhile. Run `etcdctl alarm disarm`, then compare the members: `etcdctl endpoint hashkv --cluster --rev=<revision>`, with the lowest revision that `etcdctl endpoint status --cluster -w json` shows. If they differ, annotate the EtcdCluster with etcd.quorate.dev/replace=<ID of the wrong member, from status.members>, or apply an EtcdRestore (docs/restore.md). Then set spec.paused to false.", len(named), len(voters), strings.Join(list.Map(named, state.ListedMember.String), ", ")))
}
