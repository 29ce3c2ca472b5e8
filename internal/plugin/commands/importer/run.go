package importer

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// pollInterval is short, because writes pause during most waits.
	pollInterval = 100 * time.Millisecond
	// observeTimeout is how long Kubernetes may fail before the run does.
	observeTimeout = 15 * time.Second
	// undoTimeout limits each step of the way back, unless --timeout does.
	undoTimeout = 5 * time.Minute
)

// move is one run of the command. Only state and goal take part in decisions. The other fields have the details that steps and messages need.
type move struct {
	sess    *session.Session
	options importOptions
	source  source.Source
	target  *target

	state moveplan.State
	goal  moveplan.Goal

	// buildManifest returns the cluster that the user asks for. planned is that cluster as the target of this move.
	buildManifest func(context.Context) (*v1alpha1.EtcdCluster, error)
	planned       *v1alpha1.EtcdCluster
	// oldNames is zero until a cluster with the target's name has replaced this StatefulSet.
	oldNames oldnames.Record
	// services are those of the last own claim. A concurrent undo may have removed that.
	services []redirect.Service

	// report is the last answer of the source's etcd, and silence the error of the last inspection that got none.
	report  source.Report
	silence error
	// fenceOwner names the cluster of moveplan.Inspection.FenceOwner.
	fenceOwner string
	// failure is the error behind moveplan.Run.Failure, and cancelCause the one for which the run has turned around.
	failure, cancelCause error
	// openedAt is when the run first saw the target accept writes.
	openedAt time.Time
	// hasExplainedStop is true once the user knows how to stop an external source.
	hasExplainedStop bool
}

// run takes steps until the plan ends.
func (m *move) run(ctx context.Context) error {
	stepCtx := ctx
	for {
		step := moveplan.Next(m.state, m.goal)
		if step.Action == moveplan.End {
			return narrator{m}.end(ctx, step.Reason)
		}
		if step.Action == moveplan.Cancel { // Neither Ctrl-C nor the timeout, which may be the cause, stops the way back.
			stepCtx, m.options.timeout = context.WithoutCancel(ctx), 0
		}

		result := m.act(stepCtx, step)
		m.state = m.state.After(step, result)
		m.observeAgain(stepCtx)
	}
}

// stepFailure is the error of a step that knows its reason.
type stepFailure moveplan.Reason

func (f stepFailure) Error() string { return string(f) }

// act carries out a step, and translates its error for the plan.
func (m *move) act(ctx context.Context, step moveplan.Step) (result moveplan.Result) {
	a := &actor{move: m, step: step}
	err := exit.Errorf(exit.Interrupted, "interrupted")
	if ctx.Err() == nil {
		err = a.do(ctx)
	}

	switch failure, hasReason := errors.AsType[stepFailure](err); {
	case err == nil:
		return a.result
	case errors.Is(err, annotation.ErrOutdated):
		return moveplan.Result{IsOutdated: true}
	case hasReason:
		result.Failure = moveplan.Reason(failure)
	case errors.Is(err, source.ErrStillAnswers):
		result.Failure = moveplan.StillAnswers
	case exit.Code(err) == exit.NotConfirmed:
		result.Failure = moveplan.Declined
	default:
		result.Failure = moveplan.StepFailed
	}
	m.failure = err
	return result
}

// read reads the target, and then the source.
func (m *move) read(ctx context.Context) (o moveplan.Observation, err error) {
	if err = m.target.reload(ctx); err != nil {
		return o, err
	}
	if o.Source, err = m.source.Observe(ctx); err != nil {
		return o, err
	}

	m.target.setClaim(o.Source)
	o.Target = m.target.describe(m.target.object)
	o.Target.OldNames = m.state.Target.OldNames // A repair keeps to the names that it has asked about.

	wasDeleted := m.state.Run.Record.Fence != 0 && (o.Target.ID == 0 || o.Target.ID != m.state.Run.TargetID)
	if wasDeleted && m.target.Manifest.Name != "" {
		pods, err := m.sess.ListMemberPods(ctx, m.target.Manifest)
		o.Target.HasPods = len(pods) > 0
		return o, err
	}
	return o, nil
}

func (m *move) observe(ctx context.Context) error {
	o, err := m.read(ctx)
	if err == nil {
		m.setState(m.state.Observe(o))
	}
	return err
}

// observeAgain outlasts a short failure of Kubernetes. It also runs after Ctrl-C, so that the last message is true.
func (m *move) observeAgain(ctx context.Context) {
	timeout := observeTimeout
	if ctx.Err() != nil {
		ctx = context.WithoutCancel(ctx)
	} else if m.state.Run.Mode.IsGoingBack() {
		timeout = m.undoTimeout()
	}

	err := m.poll(ctx, timeout, "The state of the move cannot be read", func(ctx context.Context) (string, bool, error) {
		err := m.observe(ctx)
		return "", err == nil, err
	})
	if err != nil && m.state.Run.Failure == "" {
		m.failure, m.state = err, m.state.ObserveFailure()
	}
}

// setState keeps the details in step with a new state.
func (m *move) setState(state moveplan.State) {
	m.state = state
	if state.HasTarget() {
		m.target.record = m.target.readRecord(m.target.object)
	}
	if state.OwnClaim().Fence != 0 {
		m.services = m.source.Claim().Services
	}
	if state.Target.IsOpen && m.openedAt.IsZero() {
		m.openedAt = time.Now()
	}

	var retrier session.Retrier
	isFenced := state.Run.Record.IsFenced
	if m.goal == moveplan.Finish && !isFenced {
		retrier = m.sess.NewRetrier()
	}
	m.source.Etcd().Expect(m.target.record.ClusterID, isFenced, retrier)
}

func (m *move) poll(ctx context.Context, timeout time.Duration, unfinished string, poll session.PollFunc) error {
	return m.sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: timeout, Interval: pollInterval}, unfinished, poll)
}

func (m *move) undoTimeout() time.Duration { return cmp.Or(m.options.timeout, undoTimeout) }

func (m *move) sourceName() string { return m.source.Etcd().Name }

func (m *move) targetName() string { return m.target.Manifest.Name }

func (m *move) undoCommand() string { return m.options.undoCommand + m.source.UndoFlags() }

// annotatedCommand returns the value of AnnotationMoveCommand, which must also work for a reader in another namespace.
func (m *move) annotatedCommand() string {
	return output.TargetFlags{Connection: m.sess.TargetFlags().Connection, Namespace: m.sess.Namespace}.AddToCommands(m.options.command)
}
