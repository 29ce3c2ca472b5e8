package explorer

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// maxBytesInFlight is the size of one large transaction. So on a slow link, concurrent requests time out no sooner than that one.
const maxBytesInFlight = 1 << 20

// requestGroup runs requests to etcd concurrently, and starts no more after one has failed. Once etcd refuses a request because of
// its load or a user's rate limit, the group repeats that, and continues with one request at a time.
type requestGroup struct {
	// ctx ends the waits for a turn. Running requests do not see it.
	ctx         context.Context
	fail        context.CancelCauseFunc
	inFlight    *semaphore.Weighted
	minBytes    int64
	isThrottled atomic.Bool
	running     sync.WaitGroup
}

func newRequestGroup(ctx context.Context, maxRequests int64) *requestGroup {
	ctx, fail := context.WithCancelCause(ctx)
	return &requestGroup{ctx: ctx, fail: fail, inFlight: semaphore.NewWeighted(maxBytesInFlight), minBytes: maxBytesInFlight / maxRequests}
}

// start waits for a turn, and runs a request of about the given size in the background. The request must be safe to repeat.
func (g *requestGroup) start(bytes int, request func() error) {
	weight := min(max(int64(bytes), g.minBytes), maxBytesInFlight)
	if g.isThrottled.Load() {
		weight = maxBytesInFlight
	}
	if g.inFlight.Acquire(g.ctx, weight) != nil {
		return
	}

	g.running.Go(func() {
		err := request()
		if isThrottled(err) && weight < maxBytesInFlight {
			g.isThrottled.Store(true)
			g.inFlight.Release(weight)
			if weight = maxBytesInFlight; g.inFlight.Acquire(g.ctx, weight) != nil {
				return
			}
			err = request()
		}

		if err != nil {
			g.fail(err)
		}
		g.inFlight.Release(weight)
	})
}

// wait returns after all requests have ended, with the first error.
func (g *requestGroup) wait() error {
	defer g.fail(nil)
	g.running.Wait()
	return context.Cause(g.ctx)
}

func isThrottled(err error) bool {
	return status.Code(err) == codes.ResourceExhausted || errors.Is(err, rpctypes.ErrTooManyRequests)
}
