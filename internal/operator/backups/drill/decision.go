package drill

import (
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
)

// Action is the change that the controller makes for a drill.
type Action string

// A Decision has at most one of these actions.
const (
	// None changes nothing.
	None Action = ""
	// Begin creates the temporary cluster of a drill.
	Begin Action = "BeginDrill"
	// Record writes the result of a drill to the status.
	Record Action = "RecordDrill"
	// Remove deletes the temporary cluster of a drill.
	Remove Action = "RemoveDrill"
)

// Result is the result of a drill.
type Result string

// Values of Result. They match those of v1alpha1.DrillResult.
const (
	Equal         Result = "Equal"
	Different     Result = "Different"
	NotComparable Result = "NotComparable"
	Failed        Result = "Failed"
	TimedOut      Result = "TimedOut"
	Outdated      Result = "Outdated"
)

// IsFailure reports whether the drill has shown a problem.
func (r Result) IsFailure() bool { return r != Equal && r != NotComparable && r != Outdated }

// Outcome describes a finished drill.
type Outcome struct {
	Run
	Result Result
	// Duration is the time until the temporary cluster was serving, or zero if it never served.
	Duration time.Duration
	Message  message.Message
	// VerifiedSegments counts the segments of the archive that the Job has verified and merged.
	VerifiedSegments int64
}

// Decision is the next action for a schedule's drills and the status to report.
type Decision struct {
	Action Action
	// Name is the temporary cluster, Backup is the EtcdBackup that it restores, and ActionMessage explains the action
	// to the user. They are set only with an Action. Slot is the scheduled time, and is set only with Begin.
	Name, Backup  string
	Slot          time.Time
	ActionMessage string
	// Request is the request that the drill answers. It is set only with Begin, and may be empty.
	Request string
	// Outcome is set only with Record.
	Outcome Outcome
	// Refusal is empty unless the pending request fails without a drill.
	Refusal message.Message

	// Reason and Message describe the current state. They change only when the state does, never because time passes.
	// Warn is true if the state needs the user's attention.
	Reason  reason.Reason
	Message message.Message
	Warn    bool
	// NextRun is the start time of the next drill, or zero if it is unknown.
	NextRun time.Time
	// RequeueAfter is the longest time until the next reconcile. Zero means that only a change triggers one.
	RequeueAfter time.Duration
}
