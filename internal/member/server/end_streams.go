package server

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
)

// endStreams ends every stream of a client once ending is done. A watch never
// leaves by itself, and etcd waits seven seconds for it before it closes. The
// client is told Unavailable, as by a broken connection: it then resumes at
// another member, where Canceled would end its watch for good.
func endStreams(ending context.Context) grpc.ServerOption {
	return grpc.ChainStreamInterceptor(func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, next grpc.StreamHandler) error {
		if info.FullMethod == keepAlive && fromHere(stream.Context()) {
			return next(srv, stream)
		}
		ctx, cancel := context.WithCancel(stream.Context())
		defer cancel()
		defer context.AfterFunc(ending, cancel)()
		stream = boundStream{ServerStream: stream, ctx: ctx}
		if info.FullMethod == watch {
			stream = watchStream{stream}
		}
		err := next(srv, stream)
		if err != nil && ending.Err() != nil { // one that had come to its end did so well
			return errStopping
		}
		return err
	})
}

// keepAlive is a stream in gRPC. In JSON it is one request with one answer, which a client must get: without it Patroni
// gives up the leadership of PostgreSQL.
const keepAlive = "/etcdserverpb.Lease/LeaseKeepAlive"

// fromHere reports whether the caller is this very process, which speaks for clients of the API in JSON.
func fromHere(ctx context.Context) bool {
	caller, known := peer.FromContext(ctx)
	return known && caller.Addr.Network() == "pipe"
}

// boundStream is a stream with another context.
type boundStream struct {
	grpc.ServerStream
	ctx context.Context
}

func (s boundStream) Context() context.Context { return s.ctx }

const watch = "/etcdserverpb.Watch/Watch"

// watchStream sends nothing once its context is done. etcd takes such a stream for broken, and refuses a watch that
// comes on it as invalid: a client that heard this would never resume.
type watchStream struct{ grpc.ServerStream }

func (s watchStream) SendMsg(message any) error {
	if err := s.Context().Err(); err != nil {
		return err
	}
	return s.ServerStream.SendMsg(message)
}
