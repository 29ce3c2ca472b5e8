package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RemoveLostMembers removes members whose data is lost, learners first. A lost member is removed before its
// replacement is added, because a lost voter makes the quorum harder to reach for as long as it is listed.
func RemoveLostMembers(c *state.Cluster) *decision.Decision {
	var firstPending *decision.Decision
	for _, member := range append(c.Learners(), c.Voters()...) {
		evidence := c.LossEvidence(member)
		if evidence == "" {
			continue
		}
		d := drainAndRemove(c, member, reason.ReplacingMember, evidence)
		if d.Outcome == decision.OutcomeAct {
			return d
		}
		if firstPending == nil {
			firstPending = d
		}
	}
	return firstPending
}

// DisarmCorruptAlarms disarms the CORRUPT alarms of removed members. etcd serves no client requests until then.
func DisarmCorruptAlarms(c *state.Cluster) *decision.Decision {
	for _, id := range c.CorruptAlarms() {
		if id == 0 {
			return decision.Blocked(reason.MemberLost, "etcd raised a CORRUPT alarm and does not say for which member", advice.DisarmCorruptAlarms)
		}
		if _, listed := c.Etcd.Members.ByID(id); !listed {
			return decision.Act(action.DisarmCorrupt{ID: id}, reason.ReplacingMember, fmt.Sprintf("The member with ID %s is removed. Disarming its CORRUPT alarm.", id))
		}
	}
	return nil
}

// checkCorruptAlarmCount blocks if so many voters have CORRUPT alarms that none of them can ever be removed. The
// advice is to pause first: alarms are disarmed one by one, and Quorate would otherwise replace the members whose
// alarms are disarmed last.
func checkCorruptAlarmCount(c *state.Cluster) *decision.Decision {
	voters := c.Voters()
	corrupt := list.Filter(voters, func(l state.ListedMember) bool { return c.HasCorruptAlarm(l.Entry.ID) })
	if len(corrupt) < 2 || etcd.HasQuorum(len(voters)-len(corrupt), len(voters)-1) {
		return nil
	}
	return decision.Blocked(reason.MemberLost, fmt.Sprintf(
		"CORRUPT alarms name %d of %d voters (%s), so etcd serves no client. Too few others are left to replace them",
		len(corrupt), len(voters), state.JoinListedNames(corrupt)), advice.DisarmCorruptAlarms)
}
