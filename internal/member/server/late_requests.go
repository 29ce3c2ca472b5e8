package server

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// errStopping sends a client to another member.
var errStopping = status.Error(codes.Unavailable, "etcdserver: member is stopping")

// refusesLateRequests keeps requests from an etcd that is removed or ends by itself. It would panic: first because
// its member list lacks it, then because its database is closed. Any other panic still ends the process.
func (s *Server) refusesLateRequests() grpc.ServerOption {
	return grpc.ChainUnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (answer any, err error) {
		if s.removedOrStopping() {
			return nil, errStopping
		}
		defer func() {
			if s.removedOrStopping() && recover() != nil {
				answer, err = nil, errStopping
			}
		}()
		return next(ctx, request)
	})
}

func (s *Server) removedOrStopping() bool {
	select {
	case <-s.Server.StoppingNotify():
		return true
	default:
		return s.Server.IsIDRemoved(uint64(s.ID()))
	}
}
