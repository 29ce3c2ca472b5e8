package filter

import (
	"context"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/oldwatch"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

// listInTurn returns next, limited to one call of history.Method or history.WritersMethod for the user.
func (r *request) listInTurn(next grpc.UnaryHandler) grpc.UnaryHandler {
	if r.method != history.Method && r.method != history.WritersMethod {
		return next
	}
	return func(ctx context.Context, message any) (any, error) {
		if err := pace.Acquire(ctx, r.load.listing, 1); err != nil {
			return nil, err
		}
		defer r.load.listing.Release(1)
		return next(ctx, message)
	}
}

// ListWriters serves history.WritersMethod. It names a writer only if the revision has changed a key that the caller may read.
func (f *Filter) ListWriters(ctx context.Context, query history.WritersQuery) ([]*history.Writer, error) {
	c := f.identify(ctx, history.WritersMethod)
	if c.Refusal != nil {
		return nil, c.Refusal
	}

	requireRead := func(keys etcdrpc.KeyRange) error {
		if c.IsRoot {
			return nil
		}
		return f.Auth.RequireRead(c.Name, keys)
	}
	if err := f.Auth.ConfirmDenial(ctx, func() error { return requireRead(etcdrpc.KeyRange{Key: query.Key, End: query.End}) }); err != nil {
		return nil, err
	}
	return f.writers.List(ctx, query, func(keys etcdrpc.KeyRange) bool { return requireRead(keys) == nil })
}

// advanceWatch moves the start of a new watch to its first event, and charges the user for the scans that remain.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestOldWatch/quiet_prefix.
func (f *Filter) advanceWatch(r *request) (err error) {
	watch, _ := r.message.(*pb.WatchRequest)
	create := watch.GetCreateRequest()
	if create == nil || create.StartRevision <= 0 || r.caller.Refusal != nil {
		return nil
	}

	keys := etcdrpc.KeyRange{Key: create.Key, End: create.RangeEnd}
	if len(keys.Key) == 0 {
		keys.Key = []byte{0} // as in etcd
	}
	mayRead := func() bool { return f.Auth.RequireRead(r.caller.Name, keys) == nil }
	create.StartRevision, err = f.oldWatches.Advance(r.describeWatch(keys), create.StartRevision, mayRead)
	return err
}

func (r *request) describeWatch(keys etcdrpc.KeyRange) oldwatch.Request {
	return oldwatch.Request{Context: r.ctx, User: r.caller.Name, Account: r.load.oldWatches, HasShare: r.hasShare(), Keys: keys}
}

// sendAndCharge sends a response of a watch. etcd suspends the watches of a stream that is not read, and scans for them as soon as
// it can send again. So sendAndCharge returns only once the user has paid for that.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestOldWatch/slow_reader.
func (s *stream) sendAndCharge(response *pb.WatchResponse) error {
	start := time.Now()
	if err := s.send(response); err != nil || !s.backlog.AddSend(start, time.Now()) {
		return err
	}

	r := &request{ctx: s.Context(), caller: s.verify(), load: s.opening.load}
	if !r.hasShare() {
		return nil
	}

	s.mu.Lock()
	keys, watches := s.reads[response.WatchId].keys, len(s.reads)
	s.mu.Unlock()
	return s.filter.oldWatches.ChargeBacklog(r.describeWatch(keys), &s.backlog, response.GetHeader().GetRevision(), watches)
}
