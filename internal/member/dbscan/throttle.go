package dbscan

import (
	"context"
	"time"
)

// timerResolution is the shortest sleep of an idle process. One chunk of work often takes a tenth of it.
const timerResolution = time.Millisecond

// throttle makes background work sleep for as long as it has run, so that clients have priority.
type throttle struct {
	sleepDebt time.Duration // negative after sleeping too long
}

// sleepAfterWork sleeps after a chunk of work that ran from workStart until now.
func (t *throttle) sleepAfterWork(ctx context.Context, workStart time.Time) error {
	workEnd := time.Now()
	if t.sleepDebt += workEnd.Sub(workStart); t.sleepDebt <= 0 {
		return ctx.Err()
	}
	err := sleepContext(ctx, t.sleepDebt)
	t.sleepDebt = max(t.sleepDebt-time.Since(workEnd), -timerResolution)
	return err
}

func sleepContext(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
