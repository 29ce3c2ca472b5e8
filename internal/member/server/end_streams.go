package server

import (
	"context"
	"errors"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter"
)

// endStreams returns an option that ends all client streams once streamCtx is done. A watch never ends by itself, and
// etcd would wait seven seconds for it before closing. The client receives Unavailable, as for a broken connection,
// and resumes on another member. Canceled would end its watch permanently.
func endStreams(streamCtx context.Context) grpc.ServerOption {
	return grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
		if info.FullMethod == keepAliveMethod && clientconn.IsFromGateway(stream.Context()) {
			return next(srv, stream)
		}
		original := stream.Context()
		ctx, cancel := context.WithCancel(original)
		defer cancel()
		defer context.AfterFunc(streamCtx, cancel)()
		stream = contextStream{ServerStream: stream, ctx: ctx}
		watch := &watchStream{ServerStream: stream}
		if info.FullMethod == watchMethod {
			stream = watch
		}
		err := next(srv, stream)
		switch {
		case err == nil: // a stream that completed normally keeps its result
		case streamCtx.Err() != nil:
			err = filter.ErrStopping
		case errors.Is(original.Err(), rpctypes.ErrGRPCNoLeader): // A derived context reports only that it is canceled.
			return rpctypes.ErrGRPCNoLeader
		}
		if watch.hasResponded.Load() && status.Code(err) == codes.Unavailable && clientconn.IsFromGateway(original) {
			return nil // JSON clients resume a watch that ends. A line with an error crashes the watch thread of lua-resty-etcd.
		}
		return err
	})
}

// refuseLateLogins makes a fenced member hand out no token once it has ended its streams. clientv3 logs in to reopen a watch, often before
// it learns that the connection closes. If a move is being undone, its next connection leads to the old etcd, which would end the watch
// for that token. Without a fence, the next connection leads to a member, and every member accepts the token.
func (s *Server) refuseLateLogins(streamCtx context.Context) grpc.UnaryServerInterceptor {
	return func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
		response, err := next(ctx, request)

		// The check comes last, because the streams may end while a password is hashed.
		_, isLogin := request.(*etcdserverpb.AuthenticateRequest)
		if isLogin && streamCtx.Err() != nil && s.IsFenced(false) {
			return nil, filter.ErrStopping
		}
		return response, err
	}
}

// keepAliveMethod is a stream in gRPC, but a single request in the JSON API. A JSON client must get its response:
// without it, Patroni gives up the leadership of PostgreSQL.
const keepAliveMethod = "/etcdserverpb.Lease/LeaseKeepAlive"

// contextStream overrides the context of a stream.
type contextStream struct {
	grpc.ServerStream
	ctx context.Context
}

func (s contextStream) Context() context.Context { return s.ctx }

const watchMethod = "/etcdserverpb.Watch/Watch"

// watchStream sends nothing once its context is done. etcd treats such a stream as broken and rejects a new watch on
// it as invalid. A client that received this rejection would never resume.
type watchStream struct {
	grpc.ServerStream
	hasResponded atomic.Bool
}

func (s *watchStream) SendMsg(message any) error {
	if err := s.Context().Err(); err != nil {
		return err
	}
	s.hasResponded.Store(true)
	return s.ServerStream.SendMsg(message)
}
