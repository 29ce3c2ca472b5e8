package store

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// MaxParallelRequests is the number of requests that a store has in flight while it is not throttled. More calls wait for their turn.
const MaxParallelRequests = 128

// slotsPerRound is how many slots return while each open slot serves one request. A throttled request closes one, so the parallelism
// settles at about slotsPerRound divided by the share of throttled requests. Halving it instead would leave five at a share of 5%.
const slotsPerRound = 4

// limiter bounds the requests in flight, and lowers that bound under throttling. It is safe for concurrent use.
type limiter struct {
	slots *semaphore.Weighted

	mu sync.Mutex
	// open is the number of slots in use or available, and at least one. credit is the part of a slot that successes have earned.
	open   int
	credit float64
}

func newLimiter() *limiter {
	return &limiter{slots: semaphore.NewWeighted(MaxParallelRequests), open: MaxParallelRequests}
}

func (l *limiter) acquire(ctx context.Context) error { return l.slots.Acquire(ctx, 1) }

// release ends a request. That of a throttled one keeps its slot closed.
func (l *limiter) release(wasThrottled bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if wasThrottled && l.open > 1 {
		l.open--
		return
	}
	l.slots.Release(1)

	if wasThrottled || l.open == MaxParallelRequests {
		return
	}
	if l.credit += min(1, slotsPerRound/float64(l.open)); l.credit >= 1 {
		l.open, l.credit = l.open+1, l.credit-1
		l.slots.Release(1)
	}
}
