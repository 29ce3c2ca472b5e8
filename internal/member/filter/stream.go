package filter

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// errRevoked makes a client open its stream again, with its current credentials. etcd then rejects the watches that are
// not permitted, and the others resume where they were.
var errRevoked = status.Error(codes.Unavailable, "etcdserver: the user of this stream, or the permissions of a watch, have changed")

// ServeStream is a grpc.StreamServerInterceptor. It checks the opening of a stream and each message from the client, and
// ends the stream once its user has lost access. etcd checks permissions only when a watch or a download begins.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestRevokedWatches.
func (f *Filter) ServeStream(srv any, inner grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) (err error) {
	defer f.recoverIfStopping(&err)
	ctx, cancel := context.WithCancelCause(inner.Context())
	defer cancel(nil)
	if info.FullMethod == observeMethod {
		ctx = context.WithValue(ctx, endObserverKey{}, sync.OnceFunc(func() {
			f.etcd.Logger().Warn("ended the stream of an observer that does not read the updates of its election")
			cancel(errObserverBehind)
		}))
	}
	if body, ok := ctx.Value(pacedBodyKey{}).(*pacedBody); ok {
		inner = pacedStream{inner, body}
	}
	opening := f.newRequest(ctx, info.FullMethod, nil)
	opening.opensStream = true
	if err := f.runChecks(opening); err != nil {
		opening.load.requests.Inc()
		return f.refuseStream(inner, opening, err)
	}
	s := &stream{
		ServerStream: inner, filter: f, opening: opening, call: membudget.CallOf(ctx), cancel: cancel, caller: opening.caller,
		reads: map[int64]openRead{},
	}
	f.streams.Store(s, nil)
	defer s.close()
	s.verify() // Sweep may have run before the stream was stored.
	err = f.catchUpWatches(opening, next)(srv, s)
	for errors.Is(err, rpctypes.ErrGRPCAuthOldRevision) && s.renewal.retry() { // See maxAttempts.
		err = next(srv, s)
	}
	if cause := context.Cause(ctx); errors.Is(cause, errRevoked) || errors.Is(cause, errObserverBehind) {
		return cause
	}
	return err
}

// renewal is the last request on a stream of lease renewals. etcd ends its handler if a renewal fails, so a new one receives it again.
type renewal struct {
	lease    int64
	attempts int
	isDue    bool
}

func (r *renewal) retry() bool {
	r.isDue = r.attempts > 0 && r.attempts < maxAttempts
	return r.isDue
}

// openRead is a watch, or what another stream delivers.
type openRead struct {
	keys      etcdrpc.KeyRange
	cost      int64 // in the caller's share of the memory
	isRefused bool  // because that share is full
}

// stream tracks what a client reads through one stream. It outlives the expiry of its token.
type stream struct {
	grpc.ServerStream
	filter  *Filter
	opening *request
	call    *membudget.Call
	cancel  context.CancelCauseFunc

	mu      sync.Mutex
	caller  authn.Caller       // its state permits reads
	pending []openRead         // etcd answers each request to create a watch, in order
	reads   map[int64]openRead // by watch ID; other streams have at most one

	renewal renewal

	// firstChunk is the memory for which a RangeStream has waited, until its first message.
	firstChunk     *membudget.Reservation
	lastChunkBytes int64
	// chunkRequestedAt is when etcd began to read the next message of a RangeStream.
	chunkRequestedAt time.Time
}

func (s *stream) Context() context.Context { return s.opening.ctx }

func (s *stream) close() {
	s.filter.streams.Delete(s)
	s.firstChunk.Release()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.opening.method == etcdrpc.WatchMethod {
		s.opening.load.watches.Sub(float64(len(s.reads)))
	}
}

func (s *stream) RecvMsg(message any) error {
	if s.renewal.isDue {
		message.(*pb.LeaseKeepAliveRequest).ID = s.renewal.lease
		s.renewal.isDue, s.renewal.attempts = false, s.renewal.attempts+1
		s.verify()
		return s.Context().Err()
	}
	if err := s.ServerStream.RecvMsg(message); err != nil {
		return err
	}
	r := &request{ctx: s.Context(), method: s.opening.method, message: message, undecoded: takeUndecoded(message), caller: s.verify(), load: s.opening.load}
	if s.call.IsLimited() {
		s.call.Consume(messagePrefixBytes + int64(len(r.undecoded)) + etcdrpc.EncodedSize(message))
	}
	if err := r.ctx.Err(); err != nil {
		return err
	}
	defer s.filter.countRequest(r)
	if err := s.filter.admit(r); err != nil {
		r.reservation.Release()
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch m := message.(type) {
	case *pb.WatchRequest:
		if m.GetCreateRequest() != nil {
			s.pending = append(s.pending, s.chargeWatch(m))
		}
	case *pb.LeaseKeepAliveRequest:
		s.renewal = renewal{lease: m.ID, attempts: 1}
	case *pb.RangeRequest:
		s.reads[0], s.firstChunk = openRead{keys: etcdrpc.KeyRange{Key: m.Key, End: m.RangeEnd}}, r.reservation
		s.chunkRequestedAt = time.Now()
	case *v3electionpb.LeaderRequest:
		s.reads[0] = openRead{keys: candidatesOf(m.Name)}
	}
	return nil
}

// chargeWatch replaces a watch for which the caller has no room by one for an empty range. etcd rejects that in the order of its other
// responses, and the open watches continue.
func (s *stream) chargeWatch(request *pb.WatchRequest) openRead {
	create := request.GetCreateRequest()
	if len(create.Key) == 0 {
		create.Key = []byte{0} // as in etcd
	}
	read := openRead{keys: etcdrpc.KeyRange{Key: create.Key, End: create.RangeEnd}}
	if !s.call.IsLimited() {
		return read
	}
	if read.cost = membudget.WatchCost + 2*etcdrpc.EncodedSize(request); s.call.Hold(read.cost) { // etcd copies the key.
		return read
	}
	s.call.CountRefusal()
	request.RequestUnion = &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte{1}, RangeEnd: []byte{1}}}
	return openRead{isRefused: true}
}

func (s *stream) SendMsg(message any) error {
	if err := s.paceSent(s.countSent(message)); err != nil {
		return err
	}

	s.verify()
	response, isWatch := message.(*pb.WatchResponse)
	if isWatch && !s.trackWatch(response) {
		s.cancel(errRevoked)
	}
	if errors.Is(context.Cause(s.Context()), errRevoked) {
		return s.Context().Err()
	}
	if chunk, ok := message.(rangeChunk); ok {
		s.holdChunk(chunk.GetRangeResponse())
		defer func() { s.chunkRequestedAt = time.Now() }()
	}
	if err := s.call.ChargeMessage(s.Context(), message); err != nil {
		return err
	}
	return s.ServerStream.SendMsg(message)
}

// trackWatch records that a watch was created or canceled. It returns false if the response must not be sent.
func (s *stream) trackWatch(response *pb.WatchResponse) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	open, isOpen := s.reads[response.WatchId]
	switch {
	case response.Created && len(s.pending) > 0:
		read := s.pending[0]
		if s.pending = slices.Delete(s.pending, 0, 1); read.isRefused {
			response.CancelReason = membudget.ErrShareFull.Error()
		}
		if response.Canceled { // A rejected request may have the ID of an open watch.
			s.call.Release(read.cost)
			return true
		}
		read.cost += open.cost
		if s.reads[response.WatchId] = read; !isOpen {
			s.opening.load.watches.Inc()
		}
		return s.caller.Refusal == nil && s.filter.Auth.RequireRead(s.caller.Name, read.keys) == nil
	case response.Canceled && response.CompactRevision == 0 && isOpen:
		// Only the answer to a cancellation is in order with those to creations. A compaction may concern an earlier watch
		// with the same ID, and etcd keeps a compacted watch until its client cancels it.
		s.call.Release(open.cost)
		delete(s.reads, response.WatchId)
		s.opening.load.watches.Dec()
	}
	return isOpen || len(response.Events) == 0
}

// reverify is verify without its shortcut. While etcd applies a snapshot, the version can be newer than the permissions.
func (s *stream) reverify() {
	s.mu.Lock()
	s.caller.State = authn.State{}
	s.mu.Unlock()
	s.verify()
}

// verify ends the stream if the users have changed so that it is no longer permitted. It returns the current caller.
func (s *stream) verify() authn.Caller {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := s.filter.Auth.State()
	switch {
	case state == s.caller.State:
	case !state.Enabled:
		s.caller.Limits = etcd.UserLimits{}
	case audiences[s.opening.method] == everybody: // These streams deliver no data.
	case !s.refreshCaller():
		s.cancel(errRevoked)
	}
	s.caller.State = state
	return s.caller
}

// refreshCaller returns false if the user was deleted, has lost a permission that the stream needs, or its token is no longer valid.
func (s *stream) refreshCaller() bool {
	current := s.filter.Auth.FindCaller(s.caller.Identity)
	if current.Refusal != nil || current.Name != s.caller.Name {
		return false
	}
	if s.caller = current; current.IsRoot {
		return true
	}
	for _, read := range s.reads {
		if s.filter.Auth.RequireRead(current.Name, read.keys) != nil {
			return false
		}
	}
	return audiences[s.opening.method] >= anyUser
}

// firstWatchTimeout is how long a stranger may take to request a watch on its stream.
const firstWatchTimeout = 5 * time.Second

// refuseStream returns the status that ends a stream whose opening is refused. For a stranger, it first rejects one watch
// as etcd does, because clients look there for the reason to log in again.
func (f *Filter) refuseStream(inner grpc.ServerStream, opening *request, refusal error) error {
	hasNoUser := errors.Is(refusal, opening.caller.Refusal) && status.Code(refusal) != codes.Unavailable && !errors.Is(refusal, authn.ErrAuthOff)
	if opening.method != etcdrpc.WatchMethod || !hasNoUser {
		return refusal
	}
	requested := make(chan bool, 1)
	go func() { // RecvMsg returns when the stream ends.
		request := &pb.WatchRequest{}
		requested <- inner.RecvMsg(request) == nil && (request.GetCreateRequest() != nil || takeUndecoded(request) != nil)
	}()
	select {
	case isCreate := <-requested:
		if !isCreate {
			return refusal
		}
	case <-time.After(firstWatchTimeout):
		return refusal
	}
	const noWatchID = -1 // clientv3.InvalidWatchID
	rejection := &pb.WatchResponse{Header: f.newHeader(), WatchId: noWatchID, Created: true, Canceled: true, CancelReason: refusal.Error()}
	if err := inner.SendMsg(rejection); err != nil {
		return err
	}
	// Any other code can deadlock etcd's Go client directly after a rejection. A client opens a new stream only for its remaining watches.
	return status.Error(codes.Unavailable, status.Convert(refusal).Message())
}
