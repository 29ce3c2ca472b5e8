package schedule

import "time"

// Outcome is what to do now.
type Outcome string

// Run: make the backup, or the drill, that Name says. Wait: nothing.
const (
	Run  Outcome = "Run"
	Wait Outcome = "Wait"
)

// Why a Decision is as it is. The first three go with Run.
const (
	// ReasonDue: (Event only) A backup or a drill begins on time.
	ReasonDue = "Due"
	// ReasonFirstRun: (Event only) The first backup or drill begins at once.
	ReasonFirstRun = "FirstRun"
	// ReasonCaughtUp: (Event only) A backup or a drill begins for runs that were missed.
	ReasonCaughtUp = "CaughtUp"
	// ReasonScheduled: the next run has its time: see the message.
	ReasonScheduled = "Scheduled"
	// ReasonSuspended: spec.suspend is true: nothing is made.
	// Next: Set spec.suspend to false to continue.
	ReasonSuspended = "Suspended"
	// ReasonStillRunning: a run is due and waits for another one to end.
	// Next: None. If it lasts, see the conditions of the EtcdBackup that the message names.
	ReasonStillRunning = "StillRunning"
	// ReasonMissed: a run could not begin within spec.startingDeadline.
	// Next: None. If it repeats, raise spec.startingDeadline.
	ReasonMissed = "Missed"
	// ReasonNothingVerified: a drill is due, but the schedule has no verified backup yet.
	ReasonNothingVerified = "NothingVerified"
)

// Decision is what Next and NextDrill say. Reason and Message change only when
// something happens, never because time passes.
type Decision struct {
	Outcome Outcome
	// Slot is the one that is run, or is due and waits; else zero.
	Slot time.Time
	// Name is what is to be made. If it exists already, the slot was run: it
	// belongs into State.Made. Only with Run.
	Name string
	// Backup is what the drill restores. Only with Run of NextDrill.
	Backup string
	// Missed counts the slots before this one that nothing was made for, up to
	// maxMissed.
	Missed int
	// NextRun is when the next slot's turn is, its jitter included; zero while
	// suspended.
	NextRun time.Time
	// After is when to ask again, at the latest: at NextRun, or in an hour in
	// case the clock is set meanwhile. Zero while suspended: on a change.
	After           time.Duration
	Reason, Message string
}
