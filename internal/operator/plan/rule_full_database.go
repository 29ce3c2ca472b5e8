package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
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
// Space that a compaction frees is reported only after the next write, which the alarm prevents. One defragmentation
// is therefore allowed after each compaction.
func isWorthDefragmenting(status *memberapi.Etcd) bool {
	newlyCompacted := status.Compacted > 0 && (status.Defragmented == nil || status.Defragmented.Compacted < status.Compacted)
	return isNearQuota(status.DBSize, status.Quota) && (newlyCompacted || isWellBelowQuota(status.DBSizeInUse, status.Quota))
}

// isWellBelowQuota reports whether a size leaves at least a quarter of the quota free.
func isWellBelowQuota(size, quota int64) bool { return size <= quota/4*3 }

// clearNoSpaceAlarm makes a full cluster writable again. It compacts the history if the spec allows that, defragments
// every database that benefits, and then disarms the alarm.
func clearNoSpaceAlarm(p *planner) *Decision {
	alarms := p.NoSpaceAlarms()
	if len(alarms) == 0 {
		return nil
	}
	if revision, ok := p.revisionToCompact(); ok {
		return act(action.Compact{Revision: revision}, reason.NoSpace, fmt.Sprintf(
			"etcd refuses writes: the database of %s has reached its quota. "+
				"Compacting the history up to revision %d, as spec.maintenance.compactOnNoSpace allows.",
			p.JoinNamesByID(alarms), revision))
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

// revisionToCompact returns the revision up to which to compact, or false if no compaction should run. If the last
// defragmentation left a database nearly full, live keys fill it. Repeated compactions would then be expensive, and
// make room for only a few writes.
func (p *planner) revisionToCompact() (revision int64, ok bool) {
	for _, voter := range p.Voters() {
		if !voter.IsRunning() || voter.Replica.Agent.Etcd.Defragmenting {
			return 0, false
		}
		status := voter.Replica.Agent.Etcd
		if status.Defragmented != nil && !isWellBelowQuota(status.Defragmented.Bytes, status.Quota) {
			return 0, false
		}
		revision = max(revision, status.Revision)
		ok = ok || status.Compacted < status.Revision
	}
	return revision, ok && p.CompactOnNoSpace && len(p.votersNearQuota()) > 0
}

func (p *planner) votersNearQuota() []state.ListedMember {
	return slices.DeleteFunc(p.Voters(), func(l state.ListedMember) bool {
		return !l.IsRunning() || !isNearQuota(l.Replica.Agent.Etcd.DBSize, l.Replica.Agent.Etcd.Quota)
	})
}

// reportNoSpace explains how the user can make room in a full database.
func reportNoSpace(p *planner) *Decision {
	alarms := p.NoSpaceAlarms()
	if len(alarms) == 0 {
		return nil
	}
	if voter, cause, ok := p.nextToDefragment(); ok {
		return p.defragmentVoter(voter, "etcd refuses writes; "+cause, reason.NoSpace)
	}
	var details []string
	for _, voter := range p.Voters() {
		if voter.IsRunning() {
			status := voter.Replica.Agent.Etcd
			details = append(details, fmt.Sprintf(
				"%s holds %s (%s in use) of %s",
				voter.Replica.Name, state.FormatMiB(status.DBSize), state.FormatMiB(status.DBSizeInUse), state.FormatMiB(status.Quota)))
			if failure := describeDefragmentFailure(status); failure != "" {
				details = append(details, string(voter.Replica.Name)+failure)
			}
		}
	}
	if outOfQuorum := p.VotersOutOfQuorumExcept(0); len(outOfQuorum) > 0 {
		details = append(details, p.ExplainOutOfQuorum(outOfQuorum))
	}
	advice := "Delete keys and compact, or raise spec.etcd.quotaBackend (and spec.storage.size if needed)."
	if !p.CompactOnNoSpace {
		advice = enableCompactionAdvice
	}
	return blocked(reason.NoSpace, fmt.Sprintf(
		"etcd refuses writes: the database of %s has reached its quota. %s. "+
			"%s In each case Quorate then defragments the members, and etcd accepts writes again.",
		p.JoinNamesByID(alarms), strings.Join(details, "; "), advice))
}

const enableCompactionAdvice = "Set spec.maintenance.compactOnNoSpace to true, " +
	"which deletes old versions of keys and keeps the present ones. Or delete keys and run etcdctl compaction. " +
	"Or, to delete nothing, raise spec.etcd.quotaBackend (and spec.storage.size if needed), which restarts the members."
