package timetable

import (
	"time"

	"github.com/quorate/quorate/api/reason"
)

// Outcome states whether a run starts now.
type Outcome string

// Run starts the backup or drill in Decision.Name. Wait starts nothing.
const (
	Run  Outcome = "Run"
	Wait Outcome = "Wait"
)

// Decision is the result of Next and NextDrill. Reason and Message change only when the state does, never because time
// passes.
type Decision struct {
	Outcome Outcome
	// Slot is the slot that runs now, or that is due but must wait. Otherwise it is zero.
	Slot time.Time
	// Name is the object to create, and is set only with Run. If the object already exists, the slot has already run
	// and belongs in State.StartedSlots.
	Name string
	// Backup is the backup that the drill restores. Only NextDrill sets it, and only with Run.
	Backup string
	// Missed is the number of skipped slots before this one, capped at maxMissed.
	Missed int
	// NextRun is the start time of the next slot, including jitter. It is zero while the schedule is suspended.
	NextRun time.Time
	// RequeueAfter is the time until NextRun, but at most an hour in case the clock is changed. It is zero while the
	// schedule is suspended.
	RequeueAfter time.Duration
	Reason       reason.Reason
	Message      string
}
