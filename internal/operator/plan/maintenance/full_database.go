package maintenance

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A database that reaches its quota raises the NOSPACE alarm, and no member accepts writes until the alarm is
// disarmed. ClearNoSpaceAlarm reclaims space if it can. Otherwise, ReportNoSpace asks the user for help. It comes
// after all rules that may provide space, in particular the rollout of a larger quota.

// isWorthDefragmenting reports whether defragmenting a nearly full database would free enough space to last.
// Otherwise, the database would soon be full again, and members would be defragmented repeatedly.
//
// etcd's size in use shows a compaction only after the next write, which the alarm prevents. The agent's estimate
// therefore counts too, unless a defragmentation since the last compaction has gained too little.
func isWorthDefragmenting(status *memberapi.Etcd) bool {
	last, usage := status.Defragmented, status.Usage
	wasTried := last != nil && last.Compacted >= status.Compacted
	switch {
	case !state.IsNearQuota(status.DBSize, status.Quota), wasTried && last.Error != "":
		return false
	case isWellBelowQuota(status.DBSizeInUse, status.Quota):
		return true
	case wasTried && !isWellBelowQuota(last.Bytes, status.Quota):
		return false
	default:
		return usage != nil && !isMeasuring(status) && !state.IsNearQuota(usage.LiveBytes+usage.HistoryBytes, status.Quota)
	}
}

// isMeasuring reports whether the agent's measurement lacks the latest compaction or writes. It suits only a full
// database, in which the revision rarely changes.
func isMeasuring(status *memberapi.Etcd) bool {
	return status.Usage != nil && (status.Usage.Compacted != status.Compacted || status.Usage.Revision < status.Revision)
}

// isWellBelowQuota reports whether a size leaves at least a quarter of the quota free.
func isWellBelowQuota(size, quota int64) bool { return size <= quota/4*3 }

// ClearNoSpaceAlarm makes a full cluster writable again. After CompactHistory, it defragments every database that
// benefits, and then disarms the alarm.
func ClearNoSpaceAlarm(c *state.Cluster) *decision.Decision {
	alarms := c.NoSpaceAlarms()
	if len(alarms) == 0 {
		return nil
	}
	if voter, cause, ok := NextToDefragment(c); ok {
		if len(c.NotReadyVotersExcept(voter)) > 0 && !voter.Replica.Agent.Etcd.Defragmenting {
			return nil // See ReportNoSpace.
		}
		return defragmentVoter(c, voter, "etcd refuses writes; "+cause, reason.NoSpace)
	}
	if len(votersNearQuota(c)) > 0 || len(c.VotersOutOfQuorumExcept(0)) > 0 {
		return nil // See ReportNoSpace.
	}
	return decision.Act(action.DisarmNoSpace{IDs: alarms}, reason.NoSpace, fmt.Sprintf(
		"Every database is well below its quota again. Disarming the NOSPACE alarm of %s, so that etcd accepts writes.",
		c.JoinNamesByID(alarms)))
}

func votersNearQuota(c *state.Cluster) []state.ListedMember {
	return slices.DeleteFunc(c.Voters(), func(l state.ListedMember) bool {
		return !l.IsRunning() || !state.IsNearQuota(l.Replica.Agent.Etcd.DBSize, l.Replica.Agent.Etcd.Quota)
	})
}

// ReportNoSpace explains how the user can make room in a full database.
func ReportNoSpace(c *state.Cluster) *decision.Decision {
	full := c.FullDatabases()
	if len(full) == 0 {
		return nil
	}
	if voter, cause, ok := NextToDefragment(c); ok && len(c.NoSpaceAlarms()) > 0 {
		return defragmentVoter(c, voter, "etcd refuses writes; "+cause, reason.NoSpace)
	}
	if d := ReportFailedCompaction(c); d != nil {
		return d
	}
	usage, isMeasured := c.DatabaseUsage()
	if slices.ContainsFunc(votersNearQuota(c), func(l state.ListedMember) bool { return isMeasuring(l.Replica.Agent.Etcd) }) {
		return decision.Wait(reason.NoSpace, "etcd refuses writes: the database has reached its quota. The members are measuring how much space can be freed.")
	}
	var sizes []state.Explanation
	var failures []string
	for _, voter := range list.Filter(c.Voters(), state.ListedMember.IsRunning) {
		status := voter.Replica.Agent.Etcd
		if !isMeasured {
			usage.Quota = status.Quota
		}
		sizes = append(sizes, state.Explanation{Subject: string(voter.Replica.Name), Cause: fmt.Sprintf("its database takes %s of %s, and %s are in use",
			state.FormatMiB(status.DBSize), state.FormatMiB(status.Quota), state.FormatMiB(status.DBSizeInUse))})
		if failure := describeDefragmentFailure(status); failure != "" {
			failures = append(failures, string(voter.Replica.Name)+failure)
		}
	}
	absent := c.VotersOutOfQuorumExcept(0)
	d := decision.Blocked(reason.NoSpace, fmt.Sprintf(
		"etcd refuses writes, because the database of %s has reached its quota. Reads and deletions still work", c.JoinNamesByID(full)),
		state.AdviceFor(state.Replicas(absent)...)...).Note(state.JoinCauses(sizes)).Note(failures...).Note(c.ExplainOutOfQuorum(absent))
	if len(absent) == 0 || len(votersNearQuota(c)) > 0 { // Otherwise only the absent voters are missing, as at the end of a rollout of a larger quota.
		d.Join(adviseMoreRoom(c, usage))
	}
	return d.Note("Once there is room, Quorate lets etcd accept writes again")
}

// RefusedWritesNote warns of a full database that another problem hides or prolongs.
func RefusedWritesNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	if len(c.FullDatabases()) == 0 || !c.HasQuorum() {
		return n
	}
	const warning = "The database is full, and etcd refuses writes"
	isPlanned := d.Reason == reason.RollingOut && c.OutageIsNew || slices.ContainsFunc(c.Voters(), isDefragmenting)
	if absent := c.VotersOutOfQuorumExcept(0); len(absent) > 0 && !isPlanned {
		n.Message = n.Warn(warning, fmt.Sprintf("Making room needs every voter, so %s must first come back or be replaced", state.JoinListedNames(absent)))
	} else if d.Reason != reason.NoSpace {
		n.Message = n.Warn(warning)
	}
	return n
}
