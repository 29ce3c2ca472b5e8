package drill

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/scope"
)

// maxDrillMessageLength is the API server's limit for the messages of status.lastDrill and status.request.
const maxDrillMessageLength = 2048

// WriteStatus sets the fields about the last, the running, the requested and the next drill, and the condition DrillSucceeded.
func (p *Part) WriteStatus(out *scope.Status) {
	o := p.Observation
	out.NextDrillTime, out.Record.ObservedDrillSchedule, out.Drill = scope.TimeOrNil(p.Decision.NextRun), nil, nil
	if o.Enabled {
		out.Record.ObservedDrillSchedule = scope.RecordTiming(p.timing)
	}

	switch {
	case o.TempCluster != nil && o.TempCluster.Name != o.LastFinished:
		out.Drill = newDrillRun(o.TempCluster.Run)
	case o.ActiveRun != nil && o.Enabled:
		out.Drill = newDrillRun(*o.ActiveRun)
	}

	if outcome := p.Ended; outcome != nil {
		out.Record.LastDrillInputs, out.Record.LastDrillBootstrap = outcome.Inputs.InputHashes, outcome.Inputs.Bootstrap
		out.LastDrill = &v1alpha1.BackupDrillEnd{
			BackupDrillRun: *newDrillRun(outcome.Run), CompletionTime: out.Now, VerifiedSegments: outcome.VerifiedSegments,
			Result: v1alpha1.DrillResult(outcome.Result), Message: bounds.Truncate(outcome.Message.Explanation(), maxDrillMessageLength),
			Duration: scope.DurationOrNil(outcome.Duration.Round(time.Second)),
		}
	}
	if last := out.LastDrill; last != nil && last.Result == v1alpha1.DrillEqual {
		out.LastSuccessfulDrillTime = last.CompletionTime.DeepCopy()
	}

	p.writeRequest(out)
	out.SetCondition(v1alpha1.ConditionDrillSucceeded, p.Condition())
}

// writeRequest sets status.request. It must follow status.drill.
func (p *Part) writeRequest(out *scope.Status) {
	pending, previous := p.Observation.Request, ptr.Deref(out.Request, v1alpha1.RequestStatus{})
	set := func(value string, phase v1alpha1.RequestPhase, m message.Message) {
		text := bounds.Truncate(out.Printer.Print(m), maxDrillMessageLength)
		if previous.Value != value || previous.Phase != phase || previous.Message != text {
			out.Request = &v1alpha1.RequestStatus{Value: value, Phase: phase, Message: text, LastUpdateTime: out.Now}
		}
	}
	hasEnded := p.Ended != nil && p.Ended.Request != ""
	isItsDrillRunning := out.Drill != nil && out.Drill.Request == previous.Value

	switch {
	case !p.Decision.Refusal.IsEmpty():
		set(pending, v1alpha1.RequestFailed, p.Decision.Refusal)
	case pending != "":
		set(pending, v1alpha1.RequestRunning, p.Decision.Message)
	case hasEnded && p.Ended.Result.IsFailure():
		set(p.Ended.Request, v1alpha1.RequestFailed, p.Ended.Message)
	case hasEnded:
		set(p.Ended.Request, v1alpha1.RequestCompleted, p.Ended.Message)
	case previous.Phase == v1alpha1.RequestRunning && isItsDrillRunning:
		set(previous.Value, v1alpha1.RequestRunning, p.Decision.Message)
	case previous.Phase == v1alpha1.RequestRunning:
		set(previous.Value, v1alpha1.RequestFailed, message.New("The request was canceled"))
	}
}

func newDrillRun(b Run) *v1alpha1.BackupDrillRun {
	return &v1alpha1.BackupDrillRun{Name: b.Name, Backup: b.Backup, StartTime: metav1.NewTime(b.Started), Request: b.Request}
}

// Condition reports the result of the last drill or, before the first drill, the current decision. It is zero without spec.drill.
func (p *Part) Condition() scope.Condition {
	s := p.Scope.Schedule
	switch last := s.Status.LastDrill; {
	case !p.Observation.Enabled:
		return scope.Condition{}
	case p.Ended != nil:
		return describeResult(p.Ended.Result, p.Ended.Message)
	case last == nil:
		return scope.Condition{Status: metav1.ConditionUnknown, Reason: p.Decision.Reason, Message: p.Decision.Message}
	default: // Only the condition stores the advice for a result, so it keeps its message until the next one.
		m := scope.PublishedCondition(s, v1alpha1.ConditionDrillSucceeded).Message
		if m.IsEmpty() {
			m = message.New(last.Message)
		}
		return describeResult(Result(last.Result), m)
	}
}

func describeResult(r Result, m message.Message) scope.Condition {
	c := scope.Condition{Status: metav1.ConditionFalse, Reason: reason.DrillFailed, Message: m}
	switch r {
	case Equal:
		c.Status, c.Reason = metav1.ConditionTrue, reason.DrillEqual
	case NotComparable:
		c.Status, c.Reason = metav1.ConditionUnknown, reason.DrillNotComparable
	case Outdated:
		c.Status, c.Reason = metav1.ConditionUnknown, reason.DrillOutdated
	case Different:
		c.Reason = reason.DrillDifferent
	case TimedOut:
		c.Reason = reason.DrillTimedOut
	case Failed:
	}
	return c
}
