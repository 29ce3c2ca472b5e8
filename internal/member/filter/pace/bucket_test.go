package pace

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestBucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b Bucket
		for i, step := range []struct {
			pause      time.Duration
			rate, cost int64
			wait       time.Duration
			refused    bool
		}{
			{rate: 10, cost: 10}, // the burst
			{rate: 10, cost: 5, wait: time.Second / 2},
			{rate: 10, cost: 6, refused: true},
			{rate: 10, cost: 5, wait: time.Second},                     // A refusal costs nothing.
			{pause: time.Hour, rate: 10, cost: 100},                    // More than the burst passes once,
			{pause: 8 * time.Second, rate: 10, cost: 1, refused: true}, // and is paid off.
			{rate: 20, cost: 20},                                       // A new limit forgives the debt.
		} {
			time.Sleep(step.pause)
			if wait, ok := b.Reserve(step.rate, step.cost, time.Second); ok == step.refused || wait != step.wait {
				t.Errorf("step %d: got %v and %t, want %+v", i, wait, ok, step)
			}
		}
	})
}
