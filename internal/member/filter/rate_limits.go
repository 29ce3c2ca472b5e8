package filter

import (
	"math"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/pace"
	"github.com/quorate/quorate/internal/member/filter/timeshare"
)

const (
	// maxRateWait is how long a request waits for its turn.
	maxRateWait = time.Second
	// refusalDelay keeps a client that retries at once from using the member's CPU. It is an average.
	refusalDelay = 250 * time.Millisecond
)

// limitRequestRate exempts lease renewals, because a user must not lose its locks when it is busy.
func (f *Filter) limitRequestRate(r *request) error {
	if r.method == etcdrpc.KeepAliveMethod || r.opensStream {
		return nil
	}
	return awaitRate(r, &r.load.requestRate, r.caller.Limits.RequestsPerSecond, 1, "requestsPerSecond")
}

// limitWriteRate exempts small requests that store no key, so that a user in debt can still release its locks and leases.
func (f *Filter) limitWriteRate(r *request) error {
	const maxReleaseBytes = 1 << 10
	if !r.proposal.storesKey && r.proposal.bytes <= maxReleaseBytes {
		return nil
	}
	return awaitRate(r, &r.load.writeRate, r.caller.Limits.WrittenBytesPerSecond, r.proposal.bytes, "writtenBytesPerSecond")
}

func awaitRate(r *request, b *pace.Bucket, rate, cost int64, field string) error {
	if rate == 0 || r.caller.Name == etcd.Root { // the operator and its Jobs
		return nil
	}
	longestWait := pace.WaitBudget(r.ctx, maxRateWait)
	if r.method == etcdrpc.WatchMethod { // A refusal would end all watches of the stream.
		longestWait = math.MaxInt64
	}
	switch wait, reserved := b.Reserve(rate, cost, longestWait); {
	case !reserved:
		_ = pace.Sleep(r.ctx, pace.WaitBudget(r.ctx, refusalDelay/2+rand.N(refusalDelay))) // Without jitter, the retries would arrive in waves.
		return status.Errorf(codes.ResourceExhausted, "etcdserver: user %s exceeds its limit %s=%d; retry later, or raise spec.limits of its EtcdUser",
			r.caller.Name, field, rate)
	case wait > 0:
		return pace.Sleep(r.ctx, wait)
	default:
		return nil
	}
}

// hasShare reports whether the time of a request is limited.
func (r *request) hasShare() bool { return r.caller.Authenticated && !r.caller.IsRoot }

// chargeBlockingTime lets a costly proposal wait for its user's share of the apply loop.
func (f *Filter) chargeBlockingTime(r *request) error {
	if !r.hasShare() || r.proposal.bytes == 0 || timeshare.IsSimple(r.message) {
		return nil
	}

	proposal := timeshare.Proposal{Etcd: f.etcd, Auth: f.Auth, User: r.caller.Name, Share: r.load.share, Message: r.message}
	blocking, release, err := proposal.Charge(r.ctx)
	if r.blocking = blocking; release != nil {
		r.releases = append(r.releases, release)
	}
	return err
}
