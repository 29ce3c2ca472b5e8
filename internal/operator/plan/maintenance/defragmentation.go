package maintenance

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// DefragmentMembers reclaims free space, one member at a time and the leader last, when no more urgent work is left. A
// member serves no requests while it defragments, so it is drained first, as for a restart.
func DefragmentMembers(c *state.Cluster) *decision.Decision {
	voter, cause, ok := NextToDefragment(c)
	if !ok {
		return nil
	}
	if d := CheckLastDefragmentations(c); d != nil {
		return d
	}
	return defragmentVoter(c, voter, cause, reason.Defragmenting)
}

// ReportInvalidSchedule reports a defragmentation schedule or time zone that the API server accepts, but the parser does not.
func ReportInvalidSchedule(c *state.Cluster) *decision.Decision {
	if c.Defragmentation.ScheduleError == "" {
		return nil
	}
	return decision.Blocked(reason.BadConfig, fmt.Sprintf(
		"Invalid spec.maintenance.defragmentation.%s. Until that is corrected, members are defragmented only on request or when the database is full",
		c.Defragmentation.ScheduleError), advice.CorrectSpec.With("field", "spec.maintenance.defragmentation"))
}

// defragmentVoter returns the next step in defragmenting a voter.
func defragmentVoter(c *state.Cluster, voter state.ListedMember, cause string, reasonCode reason.Reason) *decision.Decision {
	requirement := fmt.Sprintf("must be defragmented (%s)", cause)
	if voter.Replica.Agent.Etcd.Defragmenting {
		return decision.Wait(reasonCode, fmt.Sprintf("%s is being defragmented (%s). It answers no clients until that is done.", voter, cause))
	}
	if notReady := c.NotReadyVotersExcept(voter); len(notReady) > 0 {
		return decision.AwaitListed(notReady, reasonCode,
			fmt.Sprintf("%s %s, once every other voter is healthy and has caught up. Waiting for %s.", voter, requirement, c.ExplainNotReady(notReady)))
	}
	if len(c.Voters()) > 1 {
		if d := membership.DrainVoter(c, voter, reasonCode, requirement); d != nil {
			return d
		}
	} else {
		requirement += "; it is the only voter, so clients wait until it is done"
	}
	return decision.Act(action.Defragment{Name: voter.Replica.Name, ID: voter.Entry.ID}, reasonCode, fmt.Sprintf("%s %s.", voter, requirement))
}

// NextToDefragment returns the voter to defragment next, and the cause. A voter whose drain has started keeps its turn.
func NextToDefragment(c *state.Cluster) (next state.ListedMember, cause string, found bool) {
	next, found = rollout.NextToDisrupt(c, func(l state.ListedMember) bool { return defragmentationCause(c, l) == "" })
	return next, defragmentationCause(c, next), found
}

// defragmentationCause explains why a voter needs defragmentation, or returns "" if it does not.
func defragmentationCause(c *state.Cluster, voter state.ListedMember) string {
	if !voter.IsRunning() {
		return ""
	}
	status, policy := voter.Replica.Agent.Etcd, c.Defragmentation
	free := status.DBSize - status.DBSizeInUse
	cause := fmt.Sprintf("%s of %s are free", state.FormatMiB(free), state.FormatMiB(status.DBSize))
	switch {
	case status.Defragmenting:
		return cause
	case len(c.NoSpaceAlarms()) > 0:
		if isWorthDefragmenting(status) {
			return cause
		}
		return ""
	case willHistoryReuseFreePages(c, status):
		return ""
	case policy.AllowedNow && policy.MinFreePercent > 0 && free >= policy.MinFreeBytes && free*100 >= policy.MinFreePercent*status.DBSize:
		return cause
	default:
		return ""
	}
}

// describeDefragmentFailure returns a clause to follow the member's name if its last defragmentation failed, and ""
// otherwise.
func describeDefragmentFailure(status *memberapi.Etcd) string {
	if status.Defragmented == nil || status.Defragmented.Error == "" {
		return ""
	}
	return " could not be defragmented: " + message.Clause(status.Defragmented.Error)
}

// CheckLastDefragmentations blocks further defragmentation if a member's last one failed or took longer than maxPause.
func CheckLastDefragmentations(c *state.Cluster) *decision.Decision {
	for _, voter := range c.Voters() {
		if !voter.IsRunning() || voter.Replica.Agent.Etcd.Defragmented == nil || voter.Replica.Agent.Etcd.Defragmenting {
			continue
		}
		switch last := voter.Replica.Agent.Etcd.Defragmented; {
		case last.Error != "":
			return decision.Blocked(reason.Defragmenting, fmt.Sprintf("%s%s. Until it has restarted, no other member is defragmented",
				voter, describeDefragmentFailure(voter.Replica.Agent.Etcd)), voter.Replica.RestartAdvice(), advice.CheckDisk.With("pod", voter.Replica.Name))
		case last.Seconds > c.Defragmentation.AllowedPauseSeconds(last.Bytes):
			return decision.Blocked(reason.Defragmenting, fmt.Sprintf(
				"Defragmenting %s took %.0f s, longer than spec.maintenance.defragmentation.maxPause (%.0f s). No other member is defragmented",
				voter, last.Seconds, c.Defragmentation.AllowedPauseSeconds(last.Bytes)),
				advice.RaiseMaxPause.With("pause", fmt.Sprintf("%.0fs", min(2*last.Seconds, state.LargestMaxPauseSeconds))).If(last.Seconds < state.LargestMaxPauseSeconds),
				advice.DefragmentOnlyWhenFull)
		}
	}
	return nil
}
