package server

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestHalfTime: work rests for as long as it has run, less what it has rested too long before.
func TestHalfTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const work = timerStep / 2
		pace := halfTime{owed: -timerStep}
		for i, want := range []time.Duration{0, 0, work, work} {
			ended := time.Now()
			must(t, pace.rest(t.Context(), ended.Add(-work)))
			if got := time.Since(ended); got != want {
				t.Errorf("rest %d took %v, want %v", i, got, want)
			}
		}
	})
}
