package moveplan

import "github.com/quorate/quorate/internal/lib/etcd"

// Goal is what a command is for.
type Goal string

const (
	// Finish begins a move, or continues one.
	Finish Goal = "finish"
	// Undo returns to the source.
	Undo Goal = "undo"
	// Repair makes a completed move true again, after a deployment tool has started the source or reset its Services.
	Repair Goal = "repair"
)

// Options are the flags that change decisions.
type Options struct {
	// Undo asks for the goal Undo.
	Undo bool
	// DryRun changes nothing, and Prepare stops after the rehearsal.
	DryRun, Prepare bool
	// IsSourceStopped is the user's word that every member of the source has stopped.
	IsSourceStopped bool
}

// Mode is the direction of a run.
type Mode uint8

const (
	// Starting has taken no step. It takes over whatever earlier commands have left.
	Starting Mode = iota
	// Advancing gives way to a command that undoes the move.
	Advancing
	// Restarting rolls back in order to begin again, Canceling after a failure, and Undoing because the user has confirmed that.
	Restarting
	Canceling
	Undoing
)

// IsGoingBack reports whether the run rolls a move back.
func (m Mode) IsGoingBack() bool { return m == Restarting || m == Canceling || m == Undoing }

// State is all that Next knows. It is a comparable value.
type State struct {
	Observation
	Run Run
}

// Run is what one command has been told, and has done. It ends with the process, and a later command does its steps again.
type Run struct {
	Options
	Mode Mode

	// Record is the last one that the run has seen of its move, and TargetID is Target.ID of that move's cluster, or zero. A run never
	// turns to a move that another command begins later.
	Record   Record
	TargetID etcd.Fence
	// IsFenceAbandoned is true if Record only stands for a fence, whose move has left nothing else.
	IsFenceAbandoned bool

	// Done has a bit for each Action that has succeeded.
	Done uint64
	// Inspection is dropped by every step that takes time or changes the source, and by every write of another command.
	Inspection Inspection
	// Failure is why FailedAction has failed. It is empty again once the run has turned around.
	Failure      Reason
	FailedAction Action

	// MayCancelFenced is false for a run that was still before its answer when another one fenced the source.
	MayCancelFenced bool
	// HasJoinedUndo is true once the run has seen Claim.Undoing on its way back. If that is cleared, another command has resumed the move.
	HasJoinedUndo bool
	// HasTouchedServices lets a run restore what it has changed just after a concurrent undo has removed the claim.
	HasTouchedServices bool
	// HasAskedToStopSource is true if the source was running when the user confirmed a repair.
	HasAskedToStopSource bool
}

// Result is the outcome of a step. The zero value is a success.
type Result struct {
	// IsOutdated means that the step was no longer due. It may have had its effect.
	IsOutdated bool
	// Failure means that it is unknown whether the step has had its effect.
	Failure Reason
	// Inspection is the result of an action of the kind InspectsSource, and CreatedID is Target.ID after CreateTarget.
	Inspection Inspection
	CreatedID  etcd.Fence
}

// Start returns the first state and the goal of a command. saved is the record in the move's Secret, or zero.
func Start(options Options, o Observation, saved Record) (State, Goal) {
	s, claim := State{Observation: o, Run: Run{Options: options}}, o.Source.Claim

	hasMoved := o.Target.OldNames.Fence != 0 || claim.Open && o.Source.ClaimNamesTarget
	if hasMoved && o.Target.Record.Fence == 0 && !options.Undo {
		s.Run.Record, s.Run.TargetID = Record{Fence: o.Target.OldNames.Fence, Revision: o.Target.OldNames.Revision}, o.Target.ID
		return s, Repair
	}

	switch {
	case o.Target.Record.Fence != 0:
		s.Run.Record, s.Run.TargetID = o.Target.Record, o.Target.ID
	case saved.Fence != 0:
		s.Run.Record = saved
	case o.Target.ID == 0 && s.hasUnopenedClaim():
		s.Run.Record = claim.Record()
	}

	s.Run.MayCancelFenced = options.Undo || s.Run.Record.IsFenced
	if options.Undo {
		return s, Undo
	}
	return s, Finish
}

// Observe returns the state with a newer observation.
func (s State) Observe(o Observation) State {
	before := s
	if s.Observation = o; s.HasTarget() {
		s.Run.Record = o.Target.Record
	}

	if s.Run.Record != before.Run.Record || !before.Source.Permits(o.Source) {
		s.Run.Inspection = Inspection{}
	}
	if s.Run.Mode.IsGoingBack() && s.OwnClaim().Undoing {
		s.Run.HasJoinedUndo = true
	}
	return s
}

// ObserveFailure returns the state after an observation has failed. Its next step is End or Cancel.
func (s State) ObserveFailure() State {
	if s.Run.Failure == "" {
		s.Run.Failure, s.Run.FailedAction = StepFailed, End
	}
	return s
}

// After returns the state after a step. It must be observed again before the next decision.
func (s State) After(step Step, result Result) State {
	r, action := &s.Run, step.Action
	hasSucceeded := !result.IsOutdated && result.Failure == ""

	if !hasSucceeded || !keepsInspection(action) {
		r.Inspection = result.Inspection
	}
	if r.Mode == Starting && (action != Resume || hasSucceeded) {
		r.Mode = Advancing
	}
	if touchesServices(action) && s.OwnClaim().Fence != 0 {
		r.HasTouchedServices = true
		r.Done &^= 1 << ReleaseServices
	}

	switch {
	case result.Failure == StillAnswers && !r.IsSourceStopped:
		r.Done &^= 1 << AskToStop
	case result.Failure != "":
		r.Failure, r.FailedAction = result.Failure, action
	case hasSucceeded:
		s.remember(step, result)
	}
	return s
}

func touchesServices(a Action) bool {
	return a == KeepUnreadyPods || a == RedirectServices || a == StartSource || a == AwaitSource || a == RestoreServices
}

// keepsInspection reports whether an action is quick, and leaves the source's etcd alone.
func keepsInspection(a Action) bool {
	kind := a.Kind()
	writesKubernetes := kind == WritesRecord || kind == WritesClaim || kind == WritesObjects
	return writesKubernetes && a != StopSource && a != StartSource
}

// remember notes a step that has succeeded.
func (s *State) remember(step Step, result Result) {
	r := &s.Run
	switch step.Action.Kind() {
	case InspectsSource, Wait:
		return
	case WritesRecord:
		r.Record, s.Target.Record = step.Record, step.Record
	case WritesClaim:
		s.Source.Claim = step.Claim
	}
	r.Done |= 1 << step.Action

	switch step.Action {
	case CreateTarget:
		r.Record, r.TargetID = Record{Fence: result.CreatedID}, result.CreatedID
	case AskToMove:
		r.MayCancelFenced = true
	case AskToRepair:
		r.HasAskedToStopSource = s.Source.isRunning()
	case AskToUndo:
		r.Mode, r.IsFenceAbandoned, r.Record = Undoing, r.Record.Fence == 0, step.Record
	case BeginUndo:
		r.HasJoinedUndo = true
	case Restart:
		r.Mode = Restarting
	case Cancel:
		isCanceledAlready := step.Reason == CanceledByOther || step.Reason == TargetDeleted
		r.Mode, r.Done, r.Failure, r.FailedAction, r.MayCancelFenced = Canceling, 0, "", End, r.MayCancelFenced || isCanceledAlready
	case StartOver:
		*r = Run{Options: r.Options, Mode: Advancing, MayCancelFenced: r.Undo}
	}
}

// Did reports whether this run has taken an action.
func (s State) Did(a Action) bool { return s.Run.Done&(1<<a) != 0 }

// HasTarget reports whether the cluster of the run's move exists, and the move is not complete.
func (s State) HasTarget() bool { return s.hasSameCluster() && s.Target.Record.Fence != 0 }

func (s State) hasSameCluster() bool { return s.Target.ID != 0 && s.Target.ID == s.Run.TargetID }

// HasRecreatedTarget reports whether the target was created on the volumes of the first one.
func (s State) HasRecreatedTarget() bool { return s.HasTarget() && s.Target.ID != s.Run.Record.Fence }

// OwnClaim returns the zero value unless the source has a claim of the run's move.
func (s State) OwnClaim() Claim {
	if s.Source.Claim.Fence != s.Run.Record.Fence {
		return Claim{}
	}
	return s.Source.Claim
}

func (s State) hasOtherClaim() bool {
	return s.Source.Claim.Fence != 0 && s.Source.Claim.Fence != s.Run.Record.Fence
}

// hasUnopenedClaim reports whether the source has a claim for the target's name, whose cluster has accepted no write.
func (s State) hasUnopenedClaim() bool { return s.Source.ClaimNamesTarget && !s.Source.Claim.Open }

// hasCopyWithoutRecord reports whether a cluster waits for a move of which nothing else is left. Only a claim can replace a lost record.
func (s State) hasCopyWithoutRecord() bool {
	return s.Run.Record.Fence == 0 && s.Source.Claim.Fence == 0 && s.Target.AwaitsMove && s.Target.HasStarted && !s.Target.IsOpening
}

// CopiedRevision returns the revision of the target's last copy, or zero if no complete copy is known.
func (s State) CopiedRevision() int64 {
	if s.Run.Record.Revision == 0 && s.HasTarget() {
		return s.Target.Revision
	}
	return s.Run.Record.Revision
}

// AreWritesPaused reports whether the move keeps both sides from accepting writes, as far as the run knows.
func (s State) AreWritesPaused() bool {
	inspection := s.Run.Inspection
	isSourceUnfenced := inspection.HasAnswered && !inspection.HasFence || s.Run.FailedAction.isCleanup()
	isTargetOpen := s.hasSameCluster() && (s.Target.IsOpen || !s.HasTarget() && !s.Target.AwaitsMove)
	return s.Run.Record.IsFenced && !isSourceUnfenced && !isTargetOpen
}
