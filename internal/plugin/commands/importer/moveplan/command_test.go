package moveplan_test

import (
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
)

// decider is moveplan.Next, or a mutant of it.
type decider func(moveplan.State, moveplan.Goal) moveplan.Step

// command is a command line.
type command struct {
	name    int
	options moveplan.Options
}

// run is a command that has started. It is zero if there is none.
type run struct {
	name  int
	goal  moveplan.Goal
	state moveplan.State
	stage stage
	// seen is the target as it was read. It is zero except in the stage readingSource.
	seen target
	// step is zero except in the stage acting.
	step moveplan.Step
}

// stage is a point at which a command may be overtaken or killed. Its two reads are separate requests.
type stage uint8

const (
	readingTarget stage = iota + 1
	readingSource
	acting
)

func (w *world) start(r *run, c command, next decider) {
	t := w.targets[c.name]
	o := moveplan.Observation{Source: w.source.describe(c.name)}
	o.Target = t.describe(o.Source)

	claim := o.Source.Claim
	if o.Target.ID != 0 && o.Target.OldNames.Fence == 0 && claim.Open && o.Source.ClaimNamesTarget {
		o.Target.OldNames = moveplan.OldNames{Fence: claim.Fence, Revision: claim.Revision, IsFromClaim: true}
	}

	*r = run{name: c.name, stage: acting}
	r.state, r.goal = moveplan.Start(c.options, o, t.saved)
	r.step = next(r.state, r.goal)
}

func (w *world) readTarget(r *run) { r.seen, r.stage = w.targets[r.name], readingSource }

// observe makes the reads that are left, and decides.
func (w *world) observe(r *run, next decider) {
	if r.stage == readingTarget {
		w.readTarget(r)
	}

	o := moveplan.Observation{Source: w.source.describe(r.name)}
	o.Target = r.seen.describe(o.Source)
	o.Target.OldNames = r.state.Target.OldNames

	r.state, r.seen, r.stage = r.state.Observe(o), target{}, acting
	r.step = next(r.state, r.goal)
}

func (r *run) finishStep(result moveplan.Result) {
	r.state, r.step, r.stage = r.state.After(r.step, result), moveplan.Step{}, readingTarget
}

var (
	outdated = moveplan.Result{IsOutdated: true}
	failed   = moveplan.Result{Failure: moveplan.StepFailed}
)

// watch returns the change that the inspections during a step find, or "".
func (w *world) watch(r *run) moveplan.Reason {
	if record := r.state.Run.Record; r.step.WatchesSource {
		return w.source.inspect(record.Fence).FindChange(record)
	}
	return ""
}

// act gives the step of a run its effect. A wait returns at once.
func (w *world) act(r *run) moveplan.Result {
	switch r.step.Action.Kind() {
	case moveplan.Wait:
		return outdated
	case moveplan.Question:
		return w.answer(r)
	case moveplan.InspectsSource:
		return w.inspect(r)
	case moveplan.ChangesFence:
		return w.changeFence(r)
	case moveplan.WritesRecord:
		return w.writeRecord(r)
	case moveplan.WritesClaim:
		return w.writeClaim(r)
	}
	return w.writeObjects(r)
}

// answer is a user who confirms, unless the question warns of writes that the source really has, or can still get. Any other
// question gets the answer of --yes.
func (w *world) answer(r *run) moveplan.Result {
	mayLoseWrites := w.source.hasData && (w.source.revision > r.state.CopiedRevision() || w.source.fences == 0)
	switch {
	case r.step.Consent == moveplan.Explicit && mayLoseWrites:
		return moveplan.Result{Failure: moveplan.NotGivenUp}
	case r.step.Action == moveplan.AskToStop && w.source.isRunning:
		return moveplan.Result{Failure: moveplan.NotStopped}
	}
	return moveplan.Result{}
}

func (w *world) inspect(r *run) moveplan.Result {
	inspection := w.source.inspect(r.state.Run.Record.Fence)
	if r.step.Action == moveplan.AwaitSource && r.state.OwnClaim().Fence != 0 {
		w.source.services.keepUnreadyPods = true
	}
	if r.step.Action == moveplan.AwaitSource && !inspection.HasAnswered {
		return outdated
	}

	for _, t := range w.targets {
		switch {
		case r.step.Action != moveplan.FindFences || !inspection.HasAnswered || t.id == 0 || !w.source.hasFence(t.id):
		case t.record.Fence != 0:
			inspection.FenceOwner = moveplan.OwnerIsMoving
		default:
			inspection.FenceOwner = moveplan.OwnerIsOpen
		}
	}
	return moveplan.Result{Inspection: inspection}
}

func (w *world) changeFence(r *run) moveplan.Result {
	bit := uint8(1) << r.state.Run.Record.Fence
	switch {
	case !w.source.isRunning:
		return failed
	case r.step.Action == moveplan.RaiseFence:
		w.source.fences |= bit
	default:
		w.source.fences &^= bit
	}
	return moveplan.Result{}
}

func (w *world) writeRecord(r *run) moveplan.Result {
	t, record := &w.targets[r.name], r.step.Record
	if !r.state.Target.Permits(t.describe(r.state.Source)) {
		return outdated
	}

	t.record = record
	if r.step.Action == moveplan.Open {
		t.isOpening = true
	}
	if r.step.Action == moveplan.Open && w.source.kind != external {
		t.oldNames = moveplan.OldNames{Fence: record.Fence, Revision: record.Revision}
	}
	return moveplan.Result{}
}

func (w *world) writeClaim(r *run) moveplan.Result {
	s, action := &w.source, r.step.Action
	if action == moveplan.StartSource {
		s.services.keepUnreadyPods = true
	}
	if !r.state.Source.Permits(s.describe(r.name)) {
		return outdated
	}

	if s.claim, s.claimName = r.step.Claim, r.name; s.claim.Fence == 0 {
		s.claimName = 0
	}
	if action == moveplan.StopSource && !s.isStopped || action == moveplan.StartSource {
		s.isStopped = action == moveplan.StopSource
		s.generation++
	}
	return moveplan.Result{}
}

func (w *world) writeObjects(r *run) moveplan.Result {
	t, s := &w.targets[r.name], &w.source
	isSameCluster := t.id != 0 && t.id == r.state.Run.TargetID

	switch r.step.Action {
	case moveplan.Connect, moveplan.CheckSource:
		if !s.isRunning {
			return failed
		}
	case moveplan.CheckStopped:
		if s.isRunning {
			return moveplan.Result{Failure: moveplan.StillAnswers}
		}
	case moveplan.PlanTarget, moveplan.CreateTarget:
		if t.id != 0 || t.volumes.owner != 0 {
			return failed
		}
		if r.step.Action == moveplan.CreateTarget {
			w.lastID++
			*t = target{id: w.lastID, record: moveplan.Record{Fence: w.lastID}, hasPods: true, volumes: volumes{owner: w.lastID}, saved: t.saved}
			return moveplan.Result{CreatedID: t.id}
		}

	case moveplan.KeepUnreadyPods, moveplan.RestoreServices:
		s.services = services{keepUnreadyPods: true}
	case moveplan.RedirectServices, moveplan.RefreshServices:
		s.services = services{leadToTarget: s.kind != external}
	case moveplan.ReleaseServices:
		s.services = services{}

	case moveplan.RemoveRecord:
		if !isSameCluster {
			return failed
		}
		t.record, t.isOpening = moveplan.Record{}, false
	case moveplan.RenewOldNames:
		if !isSameCluster {
			return failed
		}
		t.oldNames = moveplan.OldNames{Fence: r.state.Run.Record.Fence, Revision: r.state.Run.Record.Revision}
	case moveplan.SaveRecord:
		t.saved = r.state.Run.Record
	case moveplan.DeleteSecret:
		t.saved = moveplan.Record{}
	case moveplan.DeleteTarget:
		if isSameCluster {
			*t = target{hasPods: t.hasPods, volumes: t.volumes, saved: t.saved}
		}
	case moveplan.DeleteVolumes:
		if t.id == 0 && t.volumes.owner == r.state.Run.Record.Fence {
			t.volumes, t.hasPods = volumes{}, false // A PVC outlasts its pod.
		}
	}
	return moveplan.Result{}
}

// isWaiting reports whether a step cannot succeed until the world changes.
func (w *world) isWaiting(r *run) bool {
	action := r.step.Action
	return action.Kind() == moveplan.Wait || action == moveplan.AwaitSource && !w.source.isRunning
}

// takeStep carries out the step of a run that nothing interrupts. Kubernetes and the operator act only while it waits, and a wait
// that they cannot end times out.
func (w *world) takeStep(r *run, next decider) moveplan.Result {
	result := w.resultOf(r, next)
	r.finishStep(result)
	w.observe(r, next)
	return result
}

func (w *world) resultOf(r *run, next decider) moveplan.Result {
	if change := w.watch(r); change != "" {
		return moveplan.Result{Failure: change}
	}
	if !w.isWaiting(r) {
		return w.act(r)
	}

	w.settle()
	later := *r
	later.stage = readingTarget
	w.observe(&later, next)
	if later.step == r.step && w.isWaiting(r) {
		return failed
	}
	return w.act(r)
}
