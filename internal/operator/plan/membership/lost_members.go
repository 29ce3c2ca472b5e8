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

// removeLostMembers removes members whose data is lost, learners first. A lost member is removed before its
// replacement is added, because a lost voter makes the quorum harder to reach for as long as it is listed.
func removeLostMembers(p *planner) *Decision {
	var firstPending *Decision
	for _, member := range append(p.Learners(), p.Voters()...) {
		evidence := p.LossEvidence(member)
		if evidence == "" {
			continue
		}
		d := p.drainAndRemove(member, reason.ReplacingMember, evidence)
		if d.Outcome == OutcomeAct {
			return d
		}
		if firstPending == nil {
			firstPending = d
		}
	}
	return firstPending
}

// disarmCorruptAlarms disarms the CORRUPT alarms of removed members. etcd serves no client requests until then.
func disarmCorruptAlarms(p *planner) *Decision {
	for _, id := range p.CorruptAlarms() {
		if id == 0 {
			return blocked(reason.MemberLost, anonymousCorruptAlarmMessage)
		}
		if _, listed := p.Etcd.Members.ByID(id); !listed {
			return act(action.DisarmCorrupt{ID: id}, reason.ReplacingMember, fmt.Sprintf("The member with ID %s is removed. Disarming its CORRUPT alarm.", id))
		}
	}
	return nil
}

// checkCorruptAlarmCount blocks if so many voters have CORRUPT alarms that none of them can ever be removed. The
// advice is to pause first: alarms are disarmed one by one, and Quorate would otherwise replace the members whose
// alarms are disarmed last.
func (p *planner) checkCorruptAlarmCount() *Decision {
	voters := p.Voters()
	corrupt := list.Filter(voters, func(l state.ListedMember) bool { return p.HasCorruptAlarm(l.Entry.ID) })
	if len(corrupt) < 2 || etcd.HasQuorum(len(voters)-len(corrupt), len(voters)-1) {
		return nil
	}
	return blocked(reason.MemberLost, tooManyCorruptAlarmsMessage(corrupt, voters))
}

func tooManyCorruptAlarmsMessage(corrupt, voters []state.ListedMember) string {
	return fmt.Sprintf(
		"CORRUPT alarms name %d of %d voters (%s), so etcd serves no client. "+
			"Too few others are left to replace them. "+corruptAlarmAdvice,
		len(corrupt), len(voters), strings.Join(list.Map(corrupt, state.ListedMember.String), ", "))
}

const (
	corruptAlarmAdvice = "Set spec.paused to true, so that no member is replaced meanwhile. Then run `etcdctl alarm disarm`, and compare the members as " +
		"https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#etcd-reports-corruption describes."
	anonymousCorruptAlarmMessage = "etcd raised a CORRUPT alarm and does not say for which member. " + corruptAlarmAdvice
)
