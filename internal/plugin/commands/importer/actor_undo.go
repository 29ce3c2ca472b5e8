package importer

import (
	"cmp"
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// undoHandlers returns those of the way back, in their order. Each outlasts temporary errors, because writes may be paused.
func (a *actor) undoHandlers() handlers {
	persist := func(attempt session.PollFunc) func(context.Context) error {
		return func(ctx context.Context) error {
			return a.repeat(ctx, a.undoTimeout(), "The way back is not complete", attempt)
		}
	}
	retry := func(request func(context.Context) error) func(context.Context) error {
		return persist(asAttempt(request))
	}

	return handlers{
		moveplan.Cancel:     a.cancel,
		moveplan.Restart:    func(context.Context) error { return nil },
		moveplan.StartOver:  a.startOver,
		moveplan.FindFences: a.findFences,
		moveplan.AskToUndo:  narrator{a.move}.askToUndo,

		moveplan.BeginUndo:       retry(a.writeClaim),
		moveplan.Resume:          a.writeClaim,
		moveplan.StartSource:     retry(a.startSource),
		moveplan.AwaitSource:     persist(a.awaitSource),
		moveplan.CancelClaim:     retry(a.writeClaim),
		moveplan.RestoreServices: retry(a.restoreServices(true)),
		moveplan.CancelRecord:    retry(func(ctx context.Context) error { return a.target.cancel(ctx, a.step.Record) }),
		moveplan.SaveRecord:      a.saveRecord,
		moveplan.DeleteTarget:    persist(a.target.delete),
		moveplan.AwaitTargetPods: persist(showing("Waiting for the pods of %s to stop.", a.targetName())),
		moveplan.LiftFence:       retry(func(ctx context.Context) error { return a.source.Etcd().LiftFence(ctx, a.state.Run.Record.Fence) }),

		moveplan.AwaitReadiness:  a.awaitReadiness,
		moveplan.ReleaseServices: retry(a.restoreServices(false)),
		moveplan.RemoveClaim:     retry(a.writeLastClaim),
		moveplan.DeleteVolumes: func(ctx context.Context) error {
			return a.repeat(ctx, a.undoTimeout(), "Some of its objects still exist", a.target.deleteVolumes)
		},
		moveplan.DeleteSecret: retry(a.target.deleteSecret),
	}
}

func (a *actor) cancel(context.Context) error {
	a.cancelCause = narrator{a.move}.explain(a.step.Reason)
	fmt.Fprintf(a.sess.Out, "Canceling the move to %s.\n", a.targetName())
	return nil
}

func (a *actor) startOver(context.Context) error {
	if a.state.Run.Mode == moveplan.Restarting {
		a.sess.PrintLinef(a.sess.Out, "An earlier move could not continue, and is canceled: %s.", narrator{a.move}.describeRollBack())
	}
	a.target.record, a.services = record{}, nil
	return nil
}

func (a *actor) findFences(ctx context.Context) error {
	err := a.inspect(ctx, a.source.Etcd().Connect)
	if err == nil {
		a.result.Inspection.FenceOwner, a.fenceOwner, err = a.target.findFenceOwner(ctx, a.report.Fences)
	}
	return err
}

func (a *actor) startSource(ctx context.Context) error {
	if err := a.source.RestorePeerService(ctx); err != nil {
		return err
	}
	return a.source.Start(ctx, a.claim(), a.annotatedCommand())
}

func (a *actor) awaitSource(ctx context.Context) (progress string, done bool, _ error) {
	if a.state.OwnClaim().Fence != 0 { // A command that has not seen the undo yet may redirect that Service again.
		if err := a.source.RestorePeerService(ctx); err != nil {
			return "", false, err
		}
	}

	// Waiting cures no wrong password.
	if err := a.inspect(ctx, a.source.Etcd().Connect); err != nil || exit.HasCode(a.silence) {
		return "", false, cmp.Or(err, a.silence)
	}
	if a.silence == nil {
		return "", true, nil
	}

	cause, stalled := a.source.ExplainSilence()
	return fmt.Sprintf("Waiting for %s to answer: %s", a.sourceName(), cmp.Or(cause, a.silence.Error())), false, stalled
}

func (a *actor) restoreServices(keepsUnreadyPods bool) func(context.Context) error {
	return func(ctx context.Context) error {
		return redirect.Restore(ctx, a.sess, a.sess.Namespace, a.services, keepsUnreadyPods)
	}
}

// saveRecord never fails, because a full quota must not keep the source fenced.
func (a *actor) saveRecord(ctx context.Context) error {
	if err := a.target.saveRecord(ctx); err != nil {
		fmt.Fprintf(a.sess.ErrOut, "Warning: if this command is killed, the PVCs of %s remain: %v\n", a.targetName(), err)
	}
	return nil
}

func (a *actor) awaitReadiness(ctx context.Context) error {
	timeout := cmp.Or(a.options.timeout, undoTimeout+a.source.ReadinessDelay())
	unfinished := fmt.Sprintf("No pod of %s is ready, so its Services keep publishNotReadyAddresses", a.sourceName())
	return a.repeat(ctx, timeout, unfinished, showing("The fence of %s is lifted. Waiting for its readiness probe.", a.sourceName()))
}
