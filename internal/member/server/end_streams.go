package server

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/internal/member/filter"
)

// endStreams returns an option that ends all client streams once streamCtx is done. A watch never ends by itself, and
// etcd would wait seven seconds for it before closing. The client receives Unavailable, as for a broken connection,
// and resumes on another member. Canceled would end its watch permanently.
func endStreams(streamCtx context.Context) grpc.ServerOption {
	return grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
		if info.FullMethod == keepAliveMethod && isFromGateway(stream.Context()) {
			return next(srv, stream)
		}
		original := stream.Context()
		ctx, cancel := context.WithCancel(original)
		defer cancel()
		defer context.AfterFunc(streamCtx, cancel)()
		stream = contextStream{ServerStream: stream, ctx: ctx}
		if info.FullMethod == watchMethod {
			stream = watchStream{stream}
		}
		err := next(srv, stream)
		if err != nil && streamCtx.Err() != nil { // a stream that completed normally keeps its result
			return filter.ErrStopping
		}
		if err != nil && errors.Is(original.Err(), rpctypes.ErrGRPCNoLeader) { // A derived context reports only that it is canceled.
			return rpctypes.ErrGRPCNoLeader
		}
		return err
	})
}

// keepAliveMethod is a stream in gRPC, but a single request in the JSON API. A JSON client must get its response:
// without it, Patroni gives up the leadership of PostgreSQL.
const keepAliveMethod = "/etcdserverpb.Lease/LeaseKeepAlive"

// isFromGateway reports whether the caller is the in-process JSON gateway.
func isFromGateway(ctx context.Context) bool {
	caller, known := peer.FromContext(ctx)
	return known && caller.Addr.Network() == "pipe"
}

// contextStream overrides the context of a stream.
type contextStream struct {
	grpc.ServerStream
	ctx context.Context
}

func (s contextStream) Context() context.Context { return s.ctx }

const watchMethod = "/etcdserverpb.Watch/Watch"

// watchStream sends nothing once its context is done. etcd treats such a stream as broken and rejects a new watch on
// it as invalid. A client that received this rejection would never resume.
type watchStream struct{ grpc.ServerStream }

func (s watchStream) SendMsg(message any) error {
	if err := s.Context().Err(); err != nil {
		return err
	}
	return s.ServerStream.SendMsg(message)
}
