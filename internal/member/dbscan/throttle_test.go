package dbscan

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestThrottle verifies that work sleeps for as long as it has run, minus any earlier excess sleep.
func TestThrottle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const work = timerResolution / 2
		limiter := throttle{sleepDebt: -timerResolution}
		for i, want := range []time.Duration{0, 0, work, work} {
			workEnd := time.Now()
			must(t, limiter.sleepAfterWork(t.Context(), workEnd.Add(-work)))
			if got := time.Since(workEnd); got != want {
				t.Errorf("sleep %d took %v, want %v", i, got, want)
			}
		}
	})
}
