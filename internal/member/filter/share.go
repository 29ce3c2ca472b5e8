package filter

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// etcd applies one proposal at a time, so all writes wait for a slow one. A share limits how often one user causes that.
// See docs/decisions/0076-request-filter.md.

const (
	// maxPriceFactor gives slow requests a twentieth of the time, so that they delay less than one write in a hundred.
	maxPriceFactor = 20
	// maxPrice keeps one large deletion from locking its user out for minutes.
	maxPrice = 20 * time.Second
	// maxShareWait is how long a request without a deadline waits for its share.
	maxShareWait = 30 * time.Second
	// shareSlots bounds the proposals of one user that were priced before the earlier ones were applied.
	shareSlots = 64
)

var errShareExceeded = status.Error(codes.ResourceExhausted, "etcdserver: this user has used up its share of the time for writes; "+
	"the request had no effect; retry later, or read fewer keys in transactions")

// share is the account of one user's blocking time: the time for which it makes all writes wait.
type share struct {
	slots *semaphore.Weighted
	// turn is held while a request waits for the debt and is priced, so that parallel requests are charged one after another.
	turn *semaphore.Weighted
	// paidAt is when the debt ends. turn guards it.
	paidAt time.Time
	// leaseCheckTime is the last measured time.Duration of the permission checks for one put with a lease.
	leaseCheckTime atomic.Int64
	// hasFailedLookup is true from a failed lookup of leases until one succeeds.
	hasFailedLookup atomic.Bool
	blockingSeconds prometheus.Counter
}

func newShare(blockingSeconds prometheus.Counter) *share {
	return &share{slots: semaphore.NewWeighted(shareSlots), turn: semaphore.NewWeighted(1), blockingSeconds: blockingSeconds}
}

// hasShare reports whether the time of a request is limited.
func (r *request) hasShare() bool { return r.caller.authenticated && !r.caller.isRoot }

// price returns how long a user must abstain after blocking all writes. It grows with the square, as the mean delay of the
// other users does (the Pollaczek-Khinchine formula). So requests below a millisecond, such as locks, are never slowed down.
func price(blocking time.Duration) time.Duration {
	factor := min(float64(blocking)/float64(time.Millisecond), maxPriceFactor)
	return min(time.Duration(float64(blocking)*factor), maxPrice)
}

// spend waits until the user is out of debt, and then charges the blocking time that estimate returns, even with an error.
// It returns errShareExceeded after longestWait, and a gRPC status if the client gives up.
func (s *share) spend(ctx context.Context, longestWait time.Duration, estimate func() (time.Duration, error)) error {
	waiting, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	if !s.turn.TryAcquire(1) && s.turn.Acquire(waiting, 1) != nil {
		return explainWait(ctx)
	}
	defer s.turn.Release(1)
	if debt := time.Until(s.paidAt.Add(-burst)); debt > 0 && sleep(waiting, debt) != nil {
		return explainWait(ctx)
	}
	blocking, err := estimate()
	s.blockingSeconds.Add(blocking.Seconds())
	if now := time.Now(); s.paidAt.Before(now) {
		s.paidAt = now
	}
	if s.paidAt = s.paidAt.Add(price(blocking)); err == nil && ctx.Err() != nil { // The estimate may be incomplete.
		return explainWait(ctx)
	}
	return err
}

// explainWait returns the error of a request that has stopped waiting for its share.
func explainWait(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return status.FromContextError(err).Err()
	}
	return errShareExceeded
}

// measureCPU returns the processor time of work. Unlike the wall clock, it does not charge a user for a slow disk, a
// defragmentation or a busy node.
func measureCPU(work func()) time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &before) // fails only for an unknown clock
	work()
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &after)
	return time.Duration(after.Nano() - before.Nano())
}
