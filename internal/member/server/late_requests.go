package server

import (
	"context"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// errStopping sends a client to another member.
var errStopping = status.Error(codes.Unavailable, "etcdserver: member is stopping")

// interceptRequest refuses a request that comes too late, and answers HashKV. One interceptor does both,
// because a second one made each get a tenth slower: make bench BENCH_ONLY=gateway.
func (s *Server) interceptRequest(ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (_ any, err error) {
	if s.removedOrStopping() {
		return nil, errStopping
	}
	defer s.recoverIfLate(&err)
	if r, ok := request.(*etcdserverpb.HashKVRequest); ok {
		return s.answerHash(ctx, r, next)
	}
	return next(ctx, request)
}

func (s *Server) refuseLateStream(srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, next grpc.StreamHandler) (err error) {
	if s.removedOrStopping() {
		return errStopping
	}
	defer s.recoverIfLate(&err)
	return next(srv, stream)
}

// recoverIfLate must be deferred. Any other panic still ends the process.
func (s *Server) recoverIfLate(err *error) {
	if s.removedOrStopping() && recover() != nil {
		*err = errStopping
	}
}

// removedOrStopping reports whether a request comes too late. etcd would panic: first because its member list
// lacks it, then because its database is closed.
func (s *Server) removedOrStopping() bool {
	select {
	case <-s.Server.StoppingNotify():
		return true
	default:
		return s.Server.IsIDRemoved(uint64(s.ID()))
	}
}
