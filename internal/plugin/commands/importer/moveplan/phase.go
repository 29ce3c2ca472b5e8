package moveplan

// Phase is how far a move has come, whichever command has brought it there.
type Phase string

// The phases of a move in their order, and then those that leave it.
const (
	// NotBegun has no record.
	NotBegun Phase = "NotBegun"
	// Rehearsing copies the source while that accepts writes. Rehearsed waits for the user.
	Rehearsing Phase = "Rehearsing"
	Rehearsed  Phase = "Rehearsed"
	// Copying has recorded the fence. Writes pause from here until the target is open.
	Copying Phase = "Copying"
	// Copied has a target that serves the last copy. The source has not confirmed it yet.
	Copied Phase = "Copied"
	// Switching leads the clients to the target, and stops the source.
	Switching Phase = "Switching"
	// Committed has a claim that forbids an undo.
	Committed Phase = "Committed"
	// Opening has a target that may accept writes.
	Opening Phase = "Opening"
	// Moved has a target without a record.
	Moved Phase = "Moved"

	// Reverting starts the source again. The move can still finish.
	Reverting Phase = "Reverting"
	// Canceled has a source that has shown its data. The target will be deleted.
	Canceled Phase = "Canceled"
	// TargetGone has a record or a claim, but no target.
	TargetGone Phase = "TargetGone"
)

// phases has the decision of each phase for the goals Finish and Undo.
var phases = map[Phase]struct {
	finish, undo func(State) Step
	// overridesFailure is true where the move is out of the hands of a run that wants to finish it, whatever that has failed at.
	overridesFailure bool
}{
	NotBegun:   {finish: createTarget, undo: undoWithoutRecord},
	Rehearsing: {finish: rehearse, undo: rollBack},
	Rehearsed:  {finish: rehearse, undo: rollBack},
	Copying:    {finish: copySource, undo: rollBack},
	Copied:     {finish: verifyCopy, undo: rollBack},
	Switching:  {finish: switchOver, undo: rollBack},
	Committed:  {finish: switchOver, undo: refuse(AboutToOpen)},
	Opening:    {finish: complete, undo: refuse(MayHaveWrites)},
	Moved:      {finish: reportMoved, undo: refuse(MayHaveWrites), overridesFailure: true},

	Reverting:  {finish: resumeOrYield, undo: rollBack, overridesFailure: true},
	Canceled:   {finish: restartOrYield(CanceledByOther), undo: rollBack, overridesFailure: true},
	TargetGone: {finish: restartOrYield(TargetDeleted), undo: rollBack, overridesFailure: true},
}

// Phase returns the phase of the run's move.
func (s State) Phase() Phase {
	record, claim := s.Run.Record, s.OwnClaim()
	switch {
	case record.Fence == 0:
		return NotBegun
	case !s.hasSameCluster():
		return TargetGone
	case !s.HasTarget():
		return Moved
	case s.Target.IsOpening:
		return Opening
	case record.Canceled, claim.Canceled && !s.HasRecreatedTarget():
		return Canceled
	case claim.Undoing:
		return Reverting
	case record.Revision != 0 && claim.Open:
		return Committed
	case record.Revision != 0:
		return Switching
	case record.IsFenced && s.Target.Revision != 0:
		return Copied
	case record.IsFenced:
		return Copying
	case s.Target.IsRehearsed:
		return Rehearsed
	}
	return Rehearsing
}

// Next returns the step that is due.
func Next(s State, goal Goal) Step {
	r, phase := s.Run, phases[s.Phase()]
	isGoingBack := goal == Undo || r.Mode.IsGoingBack()
	hasFailed := r.Failure != ""

	switch {
	case hasFailed && r.Mode.IsGoingBack() && r.FailedAction.isCleanup():
		return end(CleanupFailed)
	case hasFailed && (isGoingBack || goal == Repair || r.Mode == Starting):
		return end(r.Failure)
	case goal == Repair:
		return repair(s)
	case isGoingBack:
		return phase.undo(s)
	}

	if reason := findInapplicableOption(s); reason != "" {
		return end(reason)
	}
	switch {
	case phase.overridesFailure:
	case r.Record.IsFenced && !r.MayCancelFenced:
		return end(ContinuedByOther)
	case hasFailed:
		return fail(s, r.Failure)
	}
	return phase.finish(s)
}

func refuse(why Reason) func(State) Step {
	return func(State) Step { return end(why) }
}
