package importer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/session"
)

// copyWatchInterval is long, because frequent inspections would slow the copy, and one follows it.
const copyWatchInterval = time.Second

// actor carries out one step. It decides nothing: an outcome goes back to the plan as its result or its error.
type actor struct {
	*move
	step   moveplan.Step
	result moveplan.Result
}

// handlers has the function that carries out each action.
type handlers map[moveplan.Action]func(context.Context) error

func (a *actor) handlers() handlers {
	all := a.moveHandlers()
	maps.Copy(all, a.undoHandlers())
	return all
}

func (a *actor) do(ctx context.Context) error {
	handler, interval := a.handlers()[a.step.Action], pollInterval
	if a.step.Action == moveplan.AwaitCopy {
		interval = copyWatchInterval
		_ = a.ensureConnected(ctx) // The inspection after the copy reports a source that does not answer.
	}

	if a.step.WatchesSource && a.source.Etcd().IsConnected() {
		return a.whileUnchanged(ctx, interval, handler)
	}
	return handler(ctx)
}

// whileUnchanged runs a handler, and fails it if the source answers that it has changed. The handler must not use the source's etcd.
func (a *actor) whileUnchanged(ctx context.Context, interval time.Duration, handler func(context.Context) error) error {
	old, record := a.source.Etcd().Snapshot(), a.state.Run.Record
	ctx, cancel := context.WithCancel(ctx)
	changed := make(chan source.Report, 1)

	go func() {
		defer close(changed)
		for ctx.Err() == nil {
			if report, _ := old.Inspect(ctx, record.Fence); report.FindChange(record) != "" { // The source may be stopping.
				changed <- report
				cancel()
			}
			select {
			case <-time.After(interval):
			case <-ctx.Done():
			}
		}
	}()

	err := handler(ctx)
	cancel()
	if report, hasChanged := <-changed; hasChanged {
		a.report = report
		return stepFailure(report.FindChange(record))
	}
	return err
}

// repeat makes attempts until one is done, or the plan has another step. It observes before each attempt but the first.
func (a *actor) repeat(ctx context.Context, timeout time.Duration, unfinished string, attempt session.PollFunc) error {
	isFirst, isOutdated := true, false
	err := a.poll(ctx, timeout, unfinished, func(ctx context.Context) (progress string, done bool, err error) {
		if !isFirst {
			if err := a.observe(ctx); err != nil {
				return "", false, err
			}
			isOutdated = moveplan.Next(a.state, a.goal) != a.step
		}
		isFirst = false

		if !isOutdated {
			progress, done, err = attempt(ctx)
			isOutdated = errors.Is(err, annotation.ErrOutdated)
		}
		if isOutdated {
			return "", true, nil
		}
		return progress, done && err == nil, err
	})

	if isOutdated {
		return annotation.ErrOutdated
	}
	return err
}

// asAttempt lets repeat try a request again after a temporary error.
func asAttempt(request func(context.Context) error) session.PollFunc {
	return func(ctx context.Context) (string, bool, error) { return "", true, request(ctx) }
}

// showing returns the attempt of a wait that has nothing to do.
func showing(format string, args ...any) session.PollFunc {
	return func(context.Context) (string, bool, error) { return fmt.Sprintf(format, args...), false, nil }
}

func (a *actor) ensureConnected(ctx context.Context) error {
	if a.source.Etcd().IsConnected() {
		return nil
	}
	return a.source.Etcd().Connect(ctx)
}

// inspect sets the result. A source that does not answer is a result too.
func (a *actor) inspect(ctx context.Context, connect func(context.Context) error) error {
	a.report = source.Report{}
	if a.silence = connect(ctx); a.silence == nil {
		a.report, a.silence = a.source.Etcd().Inspect(ctx, a.state.Run.Record.Fence)
	}

	a.report.IsDone = true
	a.result.Inspection = a.report.Inspection
	return ctx.Err()
}

// claim returns the source's claim with the progress of the step.
func (a *actor) claim() source.Claim {
	claim := a.source.Claim()
	claim.Claim = a.step.Claim
	if claim.Open && a.target.object != nil {
		_ = claim.Timeline.UnmarshalText([]byte(a.target.object.Status.ClusterID)) // Without it, the source asks after an undo.
	}
	return claim
}

func (a *actor) writeClaim(ctx context.Context) error {
	return a.source.WriteClaim(ctx, a.claim(), a.annotatedCommand())
}

// writeLastClaim also removes the advice to continue.
func (a *actor) writeLastClaim(ctx context.Context) error {
	return a.source.WriteClaim(ctx, a.claim(), "")
}
