package server

import (
	"context"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// errStopping makes a client retry on another member.
var errStopping = status.Error(codes.Unavailable, "etcdserver: member is stopping")

// interceptRequest rejects requests to a removed or stopping member, serves HashKV, and admits writes. It is one interceptor,
// because a second one made each get 10% slower (make bench BENCH_ONLY=gateway).
func (s *Server) interceptRequest(ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (_ any, err error) {
	if s.isRemovedOrStopping() || s.isCallerGated(ctx) {
		return nil, errStopping
	}
	if _, isLogin := request.(*etcdserverpb.AuthenticateRequest); !isLogin { // A login may carry the token that it replaces.
		if err := s.screenToken(ctx); err != nil {
			return nil, err
		}
	}
	defer s.recoverIfStopping(&err)
	if r, ok := request.(*etcdserverpb.HashKVRequest); ok {
		return s.serveHashKV(ctx, r, next)
	}
	return s.admitRequest(ctx, request, next)
}

func (s *Server) interceptStream(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) (err error) {
	if s.isRemovedOrStopping() || s.isCallerGated(stream.Context()) {
		return errStopping
	}
	if err := s.screenToken(stream.Context()); err != nil {
		return err
	}
	defer s.recoverIfStopping(&err)
	if info.FullMethod == watchMethod || info.FullMethod == observeMethod {
		return s.serveWatches(srv, stream, next)
	}
	return next(srv, stream)
}

// recoverIfStopping turns a panic of a removed or stopping member into errStopping. It must be deferred. Any other
// panic still exits the process.
func (s *Server) recoverIfStopping(err *error) {
	if s.isRemovedOrStopping() && recover() != nil {
		*err = errStopping
	}
}

// isRemovedOrStopping reports whether etcd would panic on a request: first because the member is missing from its own
// member list, and later because the database is closed.
func (s *Server) isRemovedOrStopping() bool {
	select {
	case <-s.Server.StoppingNotify():
		return true
	default:
		return s.Server.IsIDRemoved(uint64(s.ID()))
	}
}

func (s *Server) isCallerGated(ctx context.Context) bool {
	if caller, ok := peer.FromContext(ctx); ok {
		if info, ok := caller.AuthInfo.(credentials.TLSInfo); ok && len(info.State.VerifiedChains) > 0 {
			return s.IsGated(info.State.VerifiedChains[0][0].Subject.CommonName)
		}
	}
	return s.IsGated("")
}
