package server

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// errStopping sends a client to another member.
var errStopping = status.Error(codes.Unavailable, "etcdserver: member is stopping")

func (s *Server) refusesLateRequests() grpc.ServerOption {
	return grpc.ChainUnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (answer any, err error) {
		err = s.unlessLate(func() error {
			answer, err = next(ctx, request)
			return err
		})
		return answer, err
	})
}

func (s *Server) refusesLateStreams() grpc.ServerOption {
	return grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, next grpc.StreamHandler) error {
		return s.unlessLate(func() error { return next(srv, stream) })
	})
}

// unlessLate keeps a client from an etcd that is removed or ends by itself. It would panic: first because
// its member list lacks it, then because its database is closed. Any other panic still ends the process.
func (s *Server) unlessLate(serve func() error) (err error) {
	if s.removedOrStopping() {
		return errStopping
	}
	defer func() {
		if s.removedOrStopping() && recover() != nil {
			err = errStopping
		}
	}()
	return serve()
}

func (s *Server) removedOrStopping() bool {
	select {
	case <-s.Server.StoppingNotify():
		return true
	default:
		return s.Server.IsIDRemoved(uint64(s.ID()))
	}
}
