package backups

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/operator/backups/drillplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// DrillView is the input for the drill fields of a schedule's status.
type DrillView struct {
	Observation  drillplan.Observation
	ObservedSpec timetable.ObservedSpec
	Decision     drillplan.Decision
	// Performed is the decision that this reconcile has performed. Its Action is None if there was none.
	Performed drillplan.Decision
}

// maxDrillMessageLength is the API server's limit for status.lastDrill.message.
const maxDrillMessageLength = 2048

// setDrillFields writes the drill fields of a schedule's status into out.
func (v DrillView) setDrillFields(out *v1alpha1.EtcdBackupScheduleStatus, now metav1.Time) {
	o := v.Observation
	out.NextDrillTime, out.Record.ObservedDrillSchedule, out.Drill = timeOrNil(v.Decision.NextRun), nil, nil
	if o.Enabled {
		out.Record.ObservedDrillSchedule = &v1alpha1.ObservedSchedule{
			Slots: v.ObservedSpec.Slots, Suspended: v.ObservedSpec.Suspended, Since: timeOrNil(v.ObservedSpec.Since),
		}
	}
	switch {
	case o.TempCluster != nil && o.TempCluster.Name != o.LastFinished:
		out.Drill = newDrillRun(o.TempCluster.Run)
	case o.ActiveRun != nil && o.Enabled:
		out.Drill = newDrillRun(*o.ActiveRun)
	}
	if v.Performed.Action != drillplan.Record {
		return
	}
	outcome := v.Performed.Outcome
	out.Record.LastDrillBootstrap = outcome.Bootstrap
	out.LastDrill = &v1alpha1.BackupDrillEnd{
		BackupDrillRun: *newDrillRun(outcome.Run), CompletionTime: now, VerifiedSegments: outcome.VerifiedSegments,
		Result: v1alpha1.DrillResult(outcome.Result), Message: bounds.Truncate(outcome.Message.Explanation(), maxDrillMessageLength),
		Duration: durationOrNil(outcome.Duration.Round(time.Second)),
	}
}

func newDrillRun(b drillplan.Run) *v1alpha1.BackupDrillRun {
	return &v1alpha1.BackupDrillRun{Name: b.Name, Backup: b.Backup, StartTime: metav1.NewTime(b.Started)}
}

// succeededCondition reports the result of the last drill or, before the first drill, the current decision. The advice for a result
// is stored only with the condition, so that keeps its message until the next result.
func (v DrillView) succeededCondition(s *v1alpha1.EtcdBackupScheduleStatus, printer *diagnosis.Printer) metav1.Condition {
	c, last := metav1.Condition{Type: v1alpha1.ConditionDrillSucceeded, Status: metav1.ConditionUnknown}, s.LastDrill
	switch previous := meta.FindStatusCondition(s.Conditions, c.Type); {
	case last == nil:
		c.Reason, c.Message = string(v.Decision.Reason), printer.Print(v.Decision.Message)
		return c
	case v.Performed.Action == drillplan.Record:
		c.Message = printer.Print(v.Performed.Outcome.Message)
	case previous != nil:
		c.Message = previous.Message
	default:
		c.Message = last.Message
	}
	c.Status = metav1.ConditionFalse
	switch last.Result {
	case v1alpha1.DrillEqual:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.DrillEqual)
	case v1alpha1.DrillDifferent:
		c.Reason = string(reason.DrillDifferent)
	case v1alpha1.DrillNotComparable:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.DrillNotComparable)
	case v1alpha1.DrillTimedOut:
		c.Reason = string(reason.DrillTimedOut)
	default:
		c.Reason = string(reason.DrillFailed)
	}
	return c
}
