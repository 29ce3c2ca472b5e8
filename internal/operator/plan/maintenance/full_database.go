package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A database that reaches its quota raises the NOSPACE alarm, and no member accepts writes until the alarm is
// disarmed. clearNoSpaceAlarm reclaims space if it can. Otherwise, reportNoSpace asks the user for help. It comes
// after all rules that may provide space, in particular the rollout of a larger quota.

// isNearQuota reports whether a size is too close to the quota to disarm the alarm, because the next writes would
// raise it again. Both are in bytes.
func isNearQuota(size, quota int64) bool { return quota > 0 && size > quota/10*9 }

// isWorthDefragmenting reports whether defragmenting a nearly full database would free enough space to last.
// Otherwise, the database would soon be full again, and members would be defragmented repeatedly.
//
// etcd's size in use shows a compaction only after the next write, which the alarm prevents. The agent's estimate
// therefore counts too, unless a defragmentation since the last compaction has gained too little.
func isWorthDefragmenting(status *memberapi.Etcd) bool {
	last, usage := status.Defragmented, status.Usage
	wasTried := last != nil && last.Compacted >= status.Compacted
	switch {
	case !isNearQuota(status.DBSize, status.Quota), wasTried && last.Error != "":
		return false
	case isWellBelowQuota(status.DBSizeInUse, status.Quota):
		return true
	case wasTried && !isWellBelowQuota(last.Bytes, status.Quota):
		return false
	default:
		return usage != nil && !isMeasuring(status) && !isNearQuota(usage.LiveBytes+usage.HistoryBytes, status.Quota)
	}
}

// isMeasuring reports whether the agent's measurement lacks the latest compaction or writes. It suits only a full
// database, in which the revision rarely changes.
func isMeasuring(status *memberapi.Etcd) bool {
	return status.Usage != nil && (status.Usage.Compacted != status.Compacted || status.Usage.Revision < status.Revision)
}

// isWellBelowQuota reports whether a size leaves at least a quarter of the quota free.
func isWellBelowQuota(size, quota int64) bool { return size <= quota/4*3 }

// clearNoSpaceAlarm makes a full cluster writable again. After compactHistory, it defragments every database that
// benefits, and then disarms the alarm.
func clearNoSpaceAlarm(p *planner) *Decision {
	alarms := p.NoSpaceAlarms()
	if len(alarms) == 0 {
		return nil
	}
	if voter, cause, ok := p.nextToDefragment(); ok {
		if len(p.NotReadyVotersExcept(voter)) > 0 && !voter.Replica.Agent.Etcd.Defragmenting {
			return nil // See reportNoSpace.
		}
		return p.defragmentVoter(voter, "etcd refuses writes; "+cause, reason.NoSpace)
	}
	if len(p.votersNearQuota()) > 0 || len(p.VotersOutOfQuorumExcept(0)) > 0 {
		return nil // See reportNoSpace.
	}
	return act(action.DisarmNoSpace{IDs: alarms}, reason.NoSpace, fmt.Sprintf(
		"Every database is well below its quota again. Disarming the NOSPACE alarm of %s, so that etcd accepts writes.",
		p.JoinNamesByID(alarms)))
}

func (p *planner) votersNearQuota() []state.ListedMember {
	return slices.DeleteFunc(p.Voters(), func(l state.ListedMember) bool {
		return !l.IsRunning() || !isNearQuota(l.Replica.Agent.Etcd.DBSize, l.Replica.Agent.Etcd.Quota)
	})
}

// reportNoSpace explains how the user can make room in a full database.
func reportNoSpace(p *planner) *Decision {
	full := p.FullDatabases()
	if len(full) == 0 {
		return nil
	}
	if voter, cause, ok := p.nextToDefragment(); ok && len(p.NoSpaceAlarms()) > 0 {
		return p.defragmentVoter(voter, "etcd refuses writes; "+cause, reason.NoSpace)
	}
	if d := reportFailedCompaction(p); d != nil {
		return d
	}
	usage, isMeasured := p.DatabaseUsage()
	if slices.ContainsFunc(p.votersNearQuota(), func(l state.ListedMember) bool { return isMeasuring(l.Replica.Agent.Etcd) }) {
		return wait(reason.NoSpace, "etcd refuses writes: the database has reached its quota. The members are measuring how much space can be freed.")
	}
	var sizes []state.Explanation
	notes := ""
	for _, voter := range list.Filter(p.Voters(), state.ListedMember.IsRunning) {
		status := voter.Replica.Agent.Etcd
		if !isMeasured {
			usage.Quota = status.Quota
		}
		sizes = append(sizes, state.Explanation{Subject: string(voter.Replica.Name), Cause: fmt.Sprintf("its database takes %s of %s, and %s are in use",
			state.FormatMiB(status.DBSize), state.FormatMiB(status.Quota), state.FormatMiB(status.DBSizeInUse))})
		if failure := describeDefragmentFailure(status); failure != "" {
			notes += fmt.Sprintf(" %s%s.", voter.Replica.Name, failure)
		}
	}
	if outOfQuorum := p.VotersOutOfQuorumExcept(0); len(outOfQuorum) > 0 {
		notes += " " + p.ExplainOutOfQuorum(outOfQuorum) + "."
	}
	if len(sizes) > 0 {
		notes = " " + state.JoinCauses(sizes) + "." + notes
	}
	return blocked(reason.NoSpace, fmt.Sprintf(
		"etcd refuses writes, because the database of %s has reached its quota. Reads and deletions still work.%s %s "+
			"Quorate then defragments the members, and etcd accepts writes again.",
		p.JoinNamesByID(full), notes, p.fullDatabaseAdvice(usage)))
}

// refusedWritesNote returns a message prefix for a full database that another problem hides or prolongs, or "".
func (p *planner) refusedWritesNote(d Decision) (note string) {
	if len(p.FullDatabases()) == 0 || !p.HasQuorum() {
		return ""
	}
	if absent := p.VotersOutOfQuorumExcept(0); len(absent) > 0 && !slices.ContainsFunc(p.Voters(), isDefragmenting) {
		note = fmt.Sprintf("Making room needs every voter, so %s must first come back or be replaced. ", state.JoinListedNames(absent))
	} else if d.Reason == reason.NoSpace {
		return ""
	}
	return "The database is full, and etcd refuses writes. " + note
}
