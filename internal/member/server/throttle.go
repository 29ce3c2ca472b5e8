package server

import (
	"context"
	"time"
)

// timerStep is the shortest wait of an idle process. A piece of work often takes a tenth of it.
const timerStep = time.Millisecond

// halfTime lets work rest for as long as it has run: clients come first.
type halfTime struct {
	owed time.Duration // negative after a rest that was too long
}

// rest follows a piece of work that began at that time.
func (h *halfTime) rest(ctx context.Context, began time.Time) error {
	ended := time.Now()
	if h.owed += ended.Sub(began); h.owed <= 0 {
		return ctx.Err()
	}
	err := pause(ctx, h.owed)
	h.owed = max(h.owed-time.Since(ended), -timerStep)
	return err
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
