package server

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// etcd checks permissions only when a watch is created, so a deleted user would keep receiving values. The agent checks them
// again after each change of authentication, users or roles.

// errRevoked makes a client create the watches of its stream again. etcd rejects those that are not permitted, and the
// others resume where they were.
var errRevoked = status.Error(codes.Unavailable, "etcdserver: the permissions of a watch have changed")

const (
	// observeMethod watches the keys of an election.
	observeMethod = "/v3electionpb.Election/Observe"
	// revocationInterval is how soon a revoked watch ends if it has no event.
	revocationInterval = time.Second
)

// watchRegistry holds the open streams of watches.
type watchRegistry struct {
	streams sync.Map // the keys have the type *authorizedStream
	// verified is a version that permits all open watches. While it is current, responses need no check.
	verified    atomic.Pointer[etcd.AuthVersion]
	lastChecked etcd.AuthVersion
}

func (r *watchRegistry) isVerified(version etcd.AuthVersion) bool {
	verified := r.verified.Load()
	return !version.Enabled || verified != nil && *verified == version
}

func (s *Server) authVersion() etcd.AuthVersion {
	store := s.Server.AuthStore()
	return etcd.AuthVersion{Enabled: store.IsAuthEnabled(), Revision: store.Revision()}
}

// endRevokedWatches checks all watches twice for each version, because etcd raises the revision before the change is visible.
func (s *Server) endRevokedWatches() {
	version := s.authVersion()
	if s.watches.isVerified(version) {
		return
	}
	for stream := range s.watches.streams.Range {
		stream.(*authorizedStream).checkAll()
	}
	if version == s.watches.lastChecked {
		s.watches.verified.Store(&version)
	}
	s.watches.lastChecked = version
}

// serveWatches serves a stream until one of its watches is no longer permitted.
func (s *Server) serveWatches(srv any, stream grpc.ServerStream, next grpc.StreamHandler) error {
	ctx, cancel := context.WithCancelCause(stream.Context())
	defer cancel(nil)
	authorized := &authorizedStream{ServerStream: watchStream{contextStream{stream, ctx}}, server: s, cancel: cancel, open: map[int64]watchedRange{}}
	s.watches.streams.Store(authorized, nil)
	defer s.watches.streams.Delete(authorized)
	err := next(srv, authorized)
	if errors.Is(context.Cause(ctx), errRevoked) {
		return errRevoked
	}
	return err
}

// watchedRange has the name of the user instead of its token, because a watch may outlive a token.
type watchedRange struct {
	user     string
	key, end []byte
}

// authorizedStream tracks the watches of one stream.
type authorizedStream struct {
	grpc.ServerStream
	server *Server
	cancel context.CancelCauseFunc

	mu        sync.Mutex
	requested []watchedRange         // etcd answers each request to create a watch, in order
	open      map[int64]watchedRange // by watch ID
}

func (s *authorizedStream) RecvMsg(message any) error {
	if err := s.ServerStream.RecvMsg(message); err != nil {
		return err
	}
	switch request := message.(type) {
	case *etcdserverpb.WatchRequest:
		if create := request.GetCreateRequest(); create != nil {
			r := s.newRange(create.Key, create.RangeEnd)
			s.mu.Lock()
			defer s.mu.Unlock()
			s.requested = append(s.requested, r)
		}
	case *v3electionpb.LeaderRequest:
		r := s.newRange(slices.Concat(request.Name, []byte{'/'}), slices.Concat(request.Name, []byte{'/' + 1}))
		s.mu.Lock()
		defer s.mu.Unlock()
		s.open[0] = r
	}
	return nil
}

// newRange must be called without the lock, because etcd waits for the raft index in a token, which the client chooses.
func (s *authorizedStream) newRange(key, end []byte) watchedRange {
	if len(key) == 0 {
		key = []byte{0} // as in etcd
	}
	r := watchedRange{key: key, end: end}
	if caller, err := s.server.Server.AuthInfoFromCtx(s.Context()); err == nil && caller != nil {
		r.user = caller.Username
	}
	return r
}

func (s *authorizedStream) SendMsg(message any) error {
	response, _ := message.(*etcdserverpb.WatchResponse) // nil for an election, which has the ID 0
	if r, isOpen := s.trackResponse(response); isOpen && (response.GetCreated() || !s.server.watches.isVerified(s.server.authVersion())) {
		s.check(r)
	}
	return s.ServerStream.SendMsg(message)
}

// trackResponse records that a watch was created or canceled, and returns its range.
func (s *authorizedStream) trackResponse(response *etcdserverpb.WatchResponse) (r watchedRange, isOpen bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id := response.GetWatchId()
	switch {
	case response.GetCreated() && len(s.requested) > 0:
		if !response.GetCanceled() { // A rejected request may have the ID of an open watch.
			s.open[id] = s.requested[0]
		}
		s.requested = s.requested[1:]
	case response.GetCanceled():
		delete(s.open, id)
	}
	r, isOpen = s.open[id]
	return r, isOpen
}

func (s *authorizedStream) checkAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.open {
		s.check(r)
	}
}

// check ends the stream unless the range is permitted now. It does the same if etcd panics because its database is closed.
func (s *authorizedStream) check(r watchedRange) {
	permitted := false
	defer func() {
		if recover() != nil || !permitted {
			s.cancel(errRevoked)
		}
	}()
	permitted = s.server.Server.AuthStore().IsRangePermitted(&auth.AuthInfo{Username: r.user, Revision: math.MaxUint64}, r.key, r.end) == nil
}
