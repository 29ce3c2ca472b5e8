package filter

import (
	"math"
	"math/rand/v2"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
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

func (f *Filter) limitWriteRate(r *request) error {
	rate := r.caller.limits.WrittenBytesPerSecond
	if rate == 0 || r.proposal.bytes == 0 {
		return nil
	}
	cost := r.proposal.bytes
	walk(r.message, func(part any) {
		if put, ok := part.(*pb.PutRequest); ok && put.IgnoreValue { // etcd stores the current value again.
			cost += etcdline.ValueSize(r.ctx, f.etcd, put.Key)
		}
	})
	return awaitRate(r, &r.load.writeRate, rate, cost, "writtenBytesPerSecond")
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
