package drill

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// pollInterval is the time between reconciles of a running drill. Neither the pods of its Job nor changes in etcd
// trigger a reconcile.
const pollInterval = 5 * time.Second

// Next returns the next action and the status of a schedule's drills. It is a pure function.
func Next(o Observation, now time.Time) Decision {
	var refusal message.Message
	if isIdle := o.TempCluster == nil && o.ActiveRun == nil; isIdle {
		refusal = o.refuseRequest()
	}
	if !refusal.IsEmpty() {
		o.Request = "" // The scheduled drills go on.
	}

	d := o.advance(now)
	d.Refusal = refusal
	return d
}

// advance returns the next step of the drill that runs or is due.
func (o Observation) advance(now time.Time) Decision {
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
		return o.recordOutcome(Outcome{Run: *o.ActiveRun, Result: Failed, Message: message.Newf(
			"EtcdCluster %q of the drill was deleted, or lost its label or owner, before its data was compared. "+
				"The next drill tries again.", o.ActiveRun.Name)})
	}
	return o.startIfDue(now)
}

// startIfDue starts a drill if one is due and nothing blocks it.
func (o Observation) startIfDue(now time.Time) Decision {
	switch {
	case !o.SpecError.IsEmpty():
		return Decision{Reason: reason.BadDrill, Warn: true, Message: o.SpecError.Note("No drill is made until that is fixed")}
	case !o.Cluster.Found && !o.Drill.Suspended:
		return Decision{Reason: reason.ClusterNotFound, Warn: true, Message: o.describeMissingCluster()}
	}
	history := timetable.State{Created: o.Created, EffectiveSince: o.EffectiveSince, StartedSlots: o.StartedSlots}
	s := timetable.NextDrill(o.Drill, history, o.Backups, now)
	if cause := o.findExtraCause(); cause != "" && s.Outcome != timetable.Run {
		s = timetable.ExtraDrill(o.Drill, history, o.Backups, cause, now)
	}
	d := Decision{Reason: s.Reason, Message: message.New(s.Message), NextRun: s.NextRun, RequeueAfter: s.RequeueAfter}
	switch {
	case s.Outcome == timetable.Run && o.Cluster.NotReady:
		d.Reason, d.RequeueAfter = reason.ClusterNotReady, time.Minute
		d.Message = message.Newf("A drill is due. It begins once EtcdCluster %q is Ready, so that it takes no resources from its members.", o.Cluster.Name)
	case s.Outcome != timetable.Run:
	case slices.Contains(o.OtherClusters, s.Name):
		d.Reason, d.Warn = reason.DrillNameTaken, true
		d.Message = message.Newf("A drill is due, but an EtcdCluster %q exists that does not belong to this schedule. "+
			"The next drill has another name", s.Name)
	case !o.CreateError.IsEmpty():
		d.Reason, d.Warn, d.RequeueAfter = reason.DrillRefused, true, time.Minute
		d.Message = o.CreateError.Note("Quorate tries again").Advise(advice.RemoveDrill.With("schedule", o.Drill.Schedule))
	default:
		d.Action, d.Name, d.Backup, d.Slot, d.Request = Begin, s.Name, s.Backup, s.Slot, o.Request
		d.ActionMessage = fmt.Sprintf("%s EtcdBackup %q is restored into EtcdCluster %q, which is deleted afterwards.", s.Message, s.Backup, s.Name)
	}
	return d
}

func (o Observation) describeMissingCluster() message.Message {
	return message.Newf("There is no EtcdCluster %q in this namespace, and a drill copies its spec. No drill is made.", o.Cluster.Name)
}

// checkProgress records the outcome of the running drill if it has finished or timed out, and waits otherwise.
func (o Observation) checkProgress(c *TempCluster, now time.Time) Decision {
	outcome := Outcome{Run: c.Run}
	if !c.ServingSince.IsZero() {
		outcome.Duration = max(c.ServingSince.Sub(c.Started), time.Second)
	}
	remaining := c.Started.Add(o.Timeout).Sub(now)
	switch {
	case !c.FailureMessage.IsEmpty():
		outcome.Result = Failed
		outcome.Message = message.Newf("EtcdBackup %q could not be restored", c.Backup).Join(c.FailureMessage).
			Note("The next drill tries the newest backup in the schedule's store")
		if c.NeedsNewBackup { // The cluster has all writes, so none must be given up.
			harmless := slices.DeleteFunc(slices.Clone(outcome.Message.Advice), func(a advice.Advice) bool { return a.IsLastResort })
			outcome.Message.Advice = slices.Insert(harmless, 0, advice.MakeNewBackup.With("store", o.StoreName))
		}
	case c.Comparison != nil:
		outcome.Result, outcome.Message = c.Comparison.evaluate(c.Backup, o.StoreName, outcome.Duration)
		if outcome.VerifiedSegments = c.Comparison.VerifiedSegments; outcome.VerifiedSegments > 0 {
			outcome.Message = outcome.Message.Note(fmt.Sprintf("Verified segments of the archive: %d", outcome.VerifiedSegments))
		}
	case remaining <= 0:
		longer := summary.LongerTimeout(o.Timeout)
		outcome.Result = TimedOut
		outcome.Message = message.Newf("EtcdBackup %q was not restored and compared within spec.drill.timeout, %s", c.Backup, o.Timeout).
			Note("Last status: " + cmp.Or(c.WaitMessage, "unknown")).
			Advise(advice.RaiseDrillTimeout.With("schedule", o.Drill.Schedule, "duration", longer).If(longer != ""))
	default:
		d := reportInProgress("EtcdBackup %q is being restored into EtcdCluster %q.", c.Backup, c.Name)
		if c.IsStalled {
			d.Message = d.Message.Note("That cluster is stalled", c.WaitMessage).Advise(advice.ShowStatus.With("cluster", c.Name))
		}
		d.RequeueAfter = min(remaining, pollInterval)
		return d
	}
	return o.recordOutcome(outcome)
}

func reportInProgress(format string, args ...any) Decision {
	return Decision{Reason: reason.Drilling, Message: message.Newf(format, args...)}
}

func (o Observation) recordOutcome(outcome Outcome) Decision {
	outcome.Message = outcome.Message.Advise(advice.RequestDrill.With("schedule", o.Drill.Schedule).If(outcome.Result.IsFailure()))

	d := reportInProgress("The drill of EtcdBackup %q has ended.", outcome.Backup)
	d.Action, d.Name, d.Backup, d.Outcome, d.ActionMessage = Record, outcome.Name, outcome.Backup, outcome, outcome.Message.Explanation()
	d.Warn = outcome.Result != Equal
	return d
}

func removeCluster(c *TempCluster, cause string) Decision {
	d := reportInProgress("EtcdCluster %q of the drill is being deleted.", c.Name)
	d.Action, d.Name, d.Backup = Remove, c.Name, c.Backup
	d.ActionMessage = fmt.Sprintf("EtcdCluster %q is deleted with its volumes: %s.", c.Name, cause)
	return d
}
