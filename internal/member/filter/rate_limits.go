package filter

import (
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

const (
	// burst is how much unused rate a user can save up.
	burst = time.Second
	// maxRateWait is how long a request waits for its turn.
	maxRateWait = time.Second
	// refusalDelay keeps a client that retries at once from using the member's CPU. It is an average.
	refusalDelay = 250 * time.Millisecond
)

// bucket is a token bucket that can go into debt, which golang.org/x/time/rate cannot: a write that exceeds the burst
// passes, and later ones wait until it is paid off. The zero value is full.
type bucket struct {
	mu     sync.Mutex
	rate   int64
	fullAt time.Time
}

// reserve takes cost tokens at the given rate per second, and returns how long the caller must wait. If that exceeds
// longestWait, it takes nothing and returns false. A change of the rate refills the bucket.
func (b *bucket) reserve(rate, cost int64, longestWait time.Duration) (time.Duration, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	if b.rate != rate || b.fullAt.Before(now) {
		b.rate, b.fullAt = rate, now
	}
	refill := time.Duration(float64(cost) / float64(rate) * float64(time.Second))
	wait := b.fullAt.Sub(now) + min(refill, burst) - burst
	if wait > longestWait {
		return 0, false
	}
	b.fullAt = b.fullAt.Add(refill)
	return wait, true
}

// limitRequestRate exempts lease renewals, because a user must not lose its locks when it is busy.
func (f *Filter) limitRequestRate(r *request) error {
	if r.method == keepAliveMethod || r.opensStream {
		return nil
	}
	return awaitRate(r, &r.load.requestRate, r.caller.limits.RequestsPerSecond, 1, "requestsPerSecond")
}

// limitWriteRate exempts small requests that store no key, so that a user in debt can still release its locks and leases.
func (f *Filter) limitWriteRate(r *request) error {
	const maxReleaseBytes = 1 << 10
	if !r.proposal.storesKey && r.proposal.bytes <= maxReleaseBytes {
		return nil
	}
	return awaitRate(r, &r.load.writeRate, r.caller.limits.WrittenBytesPerSecond, r.proposal.bytes, "writtenBytesPerSecond")
}

func awaitRate(r *request, b *bucket, rate, cost int64, field string) error {
	if rate == 0 || r.caller.name == etcd.Root { // the operator and its Jobs
		return nil
	}
	longestWait := waitBudget(r.ctx, maxRateWait)
	if r.method == watchMethod { // A refusal would end all watches of the stream.
		longestWait = math.MaxInt64
	}
	switch wait, reserved := b.reserve(rate, cost, longestWait); {
	case !reserved:
		_ = sleep(r.ctx, waitBudget(r.ctx, refusalDelay/2+rand.N(refusalDelay))) // Without jitter, the retries would arrive in waves.
		return status.Errorf(codes.ResourceExhausted, "etcdserver: user %s exceeds its limit %s=%d; retry later, or raise spec.limits of its EtcdUser",
			r.caller.name, field, rate)
	case wait > 0:
		return sleep(r.ctx, wait)
	default:
		return nil
	}
}
