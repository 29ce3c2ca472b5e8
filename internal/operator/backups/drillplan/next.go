package drillplan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// pollInterval is the time between reconciles of a running drill. Neither the pods of its Job nor changes in etcd
// trigger a reconcile.
const pollInterval = 5 * time.Second

// Next returns the next action and the status of a schedule's drills. It is a pure function.
func Next(o Observation, now time.Time) Decision {
	c := o.TempCluster
	switch {
	case c != nil && c.Deleting:
		return reportInProgress("EtcdCluster %q of the drill is being deleted.", c.Name)
	case c != nil && !o.Enabled:
		return removeCluster(c, "spec.drill was removed")
	case !o.Enabled:
		return Decision{}
	case c != nil && c.Name == o.LastFinished:
		return removeCluster(c, "its drill has ended")
	case c != nil:
		return o.checkProgress(c, now)
	case o.ActiveRun != nil:
		return recordOutcome(Outcome{Run: *o.ActiveRun, Result: Failed, Message: fmt.Sprintf(
			"EtcdCluster %q of the drill was deleted, or lost its label or owner, before its data was compared. "+
				"The next drill tries again.", o.ActiveRun.Name)})
	}
	return o.startIfDue(now)
}

// startIfDue starts a drill if one is due and nothing blocks it.
func (o Observation) startIfDue(now time.Time) Decision {
	switch {
	case o.SpecError != "":
		return Decision{Reason: reason.BadDrill, Warn: true, Message: fmt.Sprintf("spec.%s. No drill is made until you correct it.", o.SpecError)}
	case !o.Cluster.Found && !o.Drill.Suspended:
		return Decision{Reason: reason.ClusterNotFound, Warn: true,
			Message: fmt.Sprintf("There is no EtcdCluster %q in this namespace, and a drill copies its spec. No drill is made.", o.Cluster.Name)}
	}
	s := timetable.NextDrill(o.Drill, timetable.State{Created: o.Created, EffectiveSince: o.EffectiveSince, StartedSlots: o.StartedSlots}, o.Backups, now)
	d := Decision{Reason: s.Reason, Message: s.Message, NextRun: s.NextRun, RequeueAfter: s.RequeueAfter}
	switch {
	case s.Outcome == timetable.Run && o.Cluster.NotReady:
		d.Reason, d.RequeueAfter = reason.ClusterNotReady, time.Minute
		d.Message = fmt.Sprintf("A drill is due. It begins once EtcdCluster %q is Ready, so that it takes no resources from its members.", o.Cluster.Name)
	case s.Outcome != timetable.Run:
	case slices.Contains(o.OtherClusters, s.Name):
		d.Reason, d.Warn = reason.DrillNameTaken, true
		d.Message = fmt.Sprintf("A drill is due, but an EtcdCluster %q exists that does not belong to this schedule. "+
			"Delete it only if nobody needs it. Or wait for the next drill, which has another name.", s.Name)
	case o.CreateError != "":
		d.Reason, d.Warn, d.RequeueAfter = reason.DrillRefused, true, time.Minute
		d.Message = fmt.Sprintf("A drill is due, but Kubernetes refuses its EtcdCluster: %s. Fix that, or remove spec.drill. Quorate tries again.", o.CreateError)
	default:
		d.Action, d.Name, d.Backup, d.Slot = Begin, s.Name, s.Backup, s.Slot
		d.ActionMessage = fmt.Sprintf("%s EtcdBackup %q is restored into EtcdCluster %q, which is deleted afterwards.", s.Message, s.Backup, s.Name)
	}
	return d
}

// checkProgress records the outcome of the running drill if it has finished or timed out, and waits otherwise.
func (o Observation) checkProgress(c *TempCluster, now time.Time) Decision {
	outcome := Outcome{Run: c.Run}
	if !c.ServingSince.IsZero() {
		outcome.Duration = max(c.ServingSince.Sub(c.Started), time.Second)
	}
	remaining := c.Started.Add(o.Timeout).Sub(now)
	switch {
	case c.FailureMessage != "":
		outcome.Result = Failed
		outcome.Message = fmt.Sprintf("EtcdBackup %q cannot be restored: %s Fix that, or wait for the schedule's next backup: "+
			"drills try only the newest backup in their schedule's store.", c.Backup, c.FailureMessage)
	case c.Comparison != nil:
		outcome.Result, outcome.Message = c.Comparison.evaluate(c.Backup, outcome.Duration)
		if outcome.VerifiedSegments = c.Comparison.VerifiedSegments; outcome.VerifiedSegments > 0 {
			outcome.Message += fmt.Sprintf(" Verified segments of the archive: %d.", outcome.VerifiedSegments)
		}
	case remaining <= 0:
		outcome.Result = TimedOut
		outcome.Message = fmt.Sprintf("EtcdBackup %q was not restored and compared within spec.drill.timeout, %s. Last status: %s Fix that, or raise the timeout.",
			c.Backup, o.Timeout, cmp.Or(c.WaitMessage, "unknown."))
	default:
		d := reportInProgress("EtcdBackup %q is being restored into EtcdCluster %q.", c.Backup, c.Name)
		d.RequeueAfter = min(remaining, pollInterval)
		return d
	}
	return recordOutcome(outcome)
}

func reportInProgress(format string, args ...any) Decision {
	return Decision{Reason: reason.Drilling, Message: fmt.Sprintf(format, args...)}
}

func recordOutcome(outcome Outcome) Decision {
	d := reportInProgress("The drill of EtcdBackup %q has ended.", outcome.Backup)
	d.Action, d.Name, d.Backup, d.Outcome, d.ActionMessage = Record, outcome.Name, outcome.Backup, outcome, outcome.Message
	d.Warn = outcome.Result != Equal
	return d
}

func removeCluster(c *TempCluster, cause string) Decision {
	d := reportInProgress("EtcdCluster %q of the drill is being deleted.", c.Name)
	d.Action, d.Name, d.Backup = Remove, c.Name, c.Backup
	d.ActionMessage = fmt.Sprintf("EtcdCluster %q is deleted with its volumes: %s.", c.Name, cause)
	return d
}
