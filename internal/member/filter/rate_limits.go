package filter

import (
	"math"
	"math/rand/v2"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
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

// maxLimitedLists is how many lists of a user with a limit on its reads run at once. Their size is known only afterwards, so this bounds
// both the burst and the pause that follows it.
const maxLimitedLists = 2

// limitReadRate lets a read wait until the user's earlier responses of its kind are within its limit. Writes pass unless they list
// keys. The messages of a stream wait in paceSent.
func (f *Filter) limitReadRate(r *request) error {
	if r.readRate() == 0 || !returnsKeys(r.method) || r.opensStream {
		return nil
	}

	listsKeys := r.listsKeys()
	if !listsKeys && r.proposal.bytes > 0 {
		return nil
	}

	awaitEarlierReads := func() error { return awaitRate(r, r.readBucket(), r.readRate(), 0, "readBytesPerSecond") }
	if err := awaitEarlierReads(); err != nil || !listsKeys || r.method == etcdrpc.RangeStreamMethod {
		return err
	}
	if err := r.acquire(r.load.limitedLists, 1); err != nil {
		return err
	}
	return awaitEarlierReads()
}

// listsKeys reports whether a request can return several keys of a range.
func (r *request) listsKeys() bool {
	lists := r.method == etcdrpc.RangeStreamMethod
	etcdrpc.Walk(r.message, func(part any) {
		read, isRead := part.(*pb.RangeRequest)
		lists = lists || isRead && membudget.IsList(read) && read.Limit != 1
	})
	return lists
}

// readBucket returns the allowance that the responses to a request count against.
func (r *request) readBucket() *pace.Bucket {
	switch {
	case r.listsKeys():
		return &r.load.listRate
	case r.opensStream:
		return &r.load.watchRate
	default:
		return &r.load.getRate
	}
}

// readRate returns the caller's limit on its reads, or 0.
func (r *request) readRate() int64 { return readRateOf(&r.caller) }

func readRateOf(c *authn.Caller) int64 {
	if c.Name == etcd.Root {
		return 0
	}
	return c.Limits.ReadBytesPerSecond
}

// chargeRead counts the response to a unary call against the later reads of its user.
func (r *request) chargeRead() {
	if rate := r.readRate(); rate > 0 {
		r.readBucket().Reserve(rate, int64(r.cost.ReadBytes), math.MaxInt64)
	}
}

// paceSent lets a message with keys wait for the limit of its user. A refusal would end all watches of the stream. A change of the limit
// ends the wait, which can take minutes.
func (s *stream) paceSent(bytes int64) error {
	if bytes == 0 {
		return nil
	}
	currentRate := func() int64 { return readRateOf(new(s.verify())) }
	rate := currentRate()
	if rate == 0 {
		return nil
	}

	wait, _ := s.opening.readBucket().Reserve(rate, bytes, math.MaxInt64)
	for ; wait > 0 && currentRate() == rate; wait -= maxRateWait {
		if err := pace.Sleep(s.Context(), min(wait, maxRateWait)); err != nil {
			return err
		}
	}
	return nil
}

// delayRefusal waits for refusalDelay. Without jitter, the retries would arrive in waves.
func delayRefusal(r *request) {
	_ = pace.Sleep(r.ctx, pace.WaitBudget(r.ctx, refusalDelay/2+rand.N(refusalDelay)))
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
		delayRefusal(r)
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
