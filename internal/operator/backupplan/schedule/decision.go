package schedule

import "time"

// Outcome states whether a run starts now.
type Outcome string

// Run starts the backup or drill in Decision.Name. Wait starts nothing.
const (
	Run  Outcome = "Run"
	Wait Outcome = "Wait"
)

// Reasons for a Decision. The first three accompany Run.
const (
	// ReasonDue: (Event only) A backup or a drill starts on time.
	ReasonDue = "Due"
	// ReasonFirstRun: (Event only) The first backup or drill starts immediately.
	ReasonFirstRun = "FirstRun"
	// ReasonCaughtUp: (Event only) A backup or a drill starts to catch up on missed runs.
	ReasonCaughtUp = "CaughtUp"
	// ReasonScheduled: the next run is scheduled. The message gives its time.
	ReasonScheduled = "Scheduled"
	// ReasonSuspended: spec.suspend is true, so no run starts.
	// Next: Set spec.suspend to false to continue.
	ReasonSuspended = "Suspended"
	// ReasonStillRunning: a run is due and waits for another one to finish.
	// Next: None. If this persists, see the conditions of the EtcdBackup that the message names.
	ReasonStillRunning = "StillRunning"
	// ReasonMissed: a run could not start within spec.startingDeadline.
	// Next: None. If this repeats, raise spec.startingDeadline.
	ReasonMissed = "Missed"
	// ReasonNothingVerified: a drill is due, but the schedule has no verified backup yet.
	ReasonNothingVerified = "NothingVerified"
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
	RequeueAfter    time.Duration
	Reason, Message string
}
