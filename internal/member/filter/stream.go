package filter

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// errRevoked makes a client open its stream again, with its current credentials. etcd then rejects the watches that are
// not permitted, and the others resume where they were.
var errRevoked = status.Error(codes.Unavailable, "etcdserver: the user of this stream, or the permissions of a watch, have changed")

// ServeStream is a grpc.StreamServerInterceptor. It checks the opening of a stream and each message from the client, and
// ends the stream once its user has lost access. etcd checks permissions only when a watch or a download begins.
//
// Affects: 3.5, 3.6 and 3.7.
func (f *Filter) ServeStream(srv any, inner grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) (err error) {
	defer f.recoverIfStopping(&err)
	ctx, cancel := context.WithCancelCause(inner.Context())
	defer cancel(nil)
	version := f.AuthVersion()
	opening := f.newRequest(ctx, info.FullMethod, nil, f.identify(ctx, info.FullMethod))
	opening.opensStream = true
	if err := f.runChecks(opening); err != nil {
		opening.load.requests.Inc()
		return f.refuseStream(inner, opening, err)
	}
	s := &stream{ServerStream: inner, filter: f, opening: opening, cancel: cancel, caller: opening.caller, verified: version, reads: map[int64]access{}}
	f.streams.Store(s, nil)
	defer s.close()
	s.verify() // Sweep may have run before the stream was stored.
	if err = next(srv, s); errors.Is(context.Cause(ctx), errRevoked) {
		return errRevoked
	}
	return err
}

// stream tracks what a client reads through one stream. It keeps the user instead of the token, because a watch may
// outlive a token.
type stream struct {
	grpc.ServerStream
	filter  *Filter
	opening *request
	cancel  context.CancelCauseFunc

	mu       sync.Mutex
	caller   caller
	verified etcd.AuthVersion // permits caller and reads
	pending  []access         // etcd answers each request to create a watch, in order
	reads    map[int64]access // by watch ID; other streams have at most one

	backlog backlog
}

func (s *stream) Context() context.Context { return s.opening.ctx }

func (s *stream) close() {
	s.filter.streams.Delete(s)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.opening.method == watchMethod {
		s.opening.load.watches.Sub(float64(len(s.reads)))
	}
}

func (s *stream) RecvMsg(message any) error {
	if err := s.ServerStream.RecvMsg(message); err != nil {
		return err
	}
	r := &request{ctx: s.Context(), method: s.opening.method, message: message, caller: s.verify(), load: s.opening.load}
	if err := r.ctx.Err(); err != nil {
		return err
	}
	if err := s.filter.admit(r); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch m := message.(type) {
	case *pb.WatchRequest:
		if create := m.GetCreateRequest(); create != nil {
			if len(create.Key) == 0 {
				create.Key = []byte{0} // as in etcd
			}
			s.pending = append(s.pending, access{key: create.Key, end: create.RangeEnd})
		}
	case *pb.RangeRequest:
		s.reads[0] = access{key: m.Key, end: m.RangeEnd}
	case *v3electionpb.LeaderRequest:
		s.reads[0] = readCandidates(m.Name)
	}
	return nil
}

func (s *stream) SendMsg(message any) error {
	s.verify()
	if response, ok := message.(*pb.WatchResponse); ok && !s.trackWatch(response) {
		s.cancel(errRevoked)
	}
	if errors.Is(context.Cause(s.Context()), errRevoked) {
		return s.Context().Err()
	}
	if response, ok := message.(*pb.WatchResponse); ok {
		return s.sendAndCharge(response)
	}
	return s.ServerStream.SendMsg(message)
}

// trackWatch records that a watch was created or canceled. It returns false if the response must not be sent.
func (s *stream) trackWatch(response *pb.WatchResponse) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, isOpen := s.reads[response.WatchId]
	switch {
	case response.Created && len(s.pending) > 0:
		read := s.pending[0]
		s.pending = slices.Delete(s.pending, 0, 1)
		if response.Canceled { // A rejected request may have the ID of an open watch.
			return true
		}
		if s.reads[response.WatchId] = read; !isOpen {
			s.opening.load.watches.Inc()
		}
		return s.caller.refusal == nil && s.filter.requireAccess(s.caller.name, read) == nil
	case response.Canceled && response.CompactRevision == 0 && isOpen:
		// Only the answer to a cancellation is in order with those to creations. A compaction may concern an earlier watch
		// with the same ID.
		delete(s.reads, response.WatchId)
		s.opening.load.watches.Dec()
	}
	return isOpen || len(response.Events) == 0
}

// reverify is verify without its shortcut. While etcd applies a snapshot, the version can be newer than the permissions.
func (s *stream) reverify() {
	s.mu.Lock()
	s.verified = etcd.AuthVersion{}
	s.mu.Unlock()
	s.verify()
}

// verify ends the stream if the users have changed so that it is no longer permitted. It returns the caller with its
// current account.
func (s *stream) verify() caller {
	s.mu.Lock()
	defer s.mu.Unlock()
	version := s.filter.AuthVersion()
	switch {
	case version == s.verified:
	case !version.Enabled:
		s.caller.limits = etcd.UserLimits{}
	case s.caller.refusal != nil || audiences[s.opening.method] == everybody: // These streams deliver no data.
	case !s.refreshAccount():
		s.cancel(errRevoked)
	}
	s.verified = version
	return s.caller
}

// refreshAccount returns false if the user was deleted, has lost a permission that the stream needs, or has logged in with
// a password that is no longer its own.
func (s *stream) refreshAccount() bool {
	current, err := s.filter.findAccount(s.caller.name)
	if err != nil || s.caller.hasToken && current.password != s.caller.password {
		return false
	}
	s.caller.account = current
	return current.isRoot || audiences[s.opening.method] != onlyRoot && s.filter.requireAccess(s.caller.name, slices.Collect(maps.Values(s.reads))...) == nil
}
