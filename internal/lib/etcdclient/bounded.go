package etcdclient

import (
	"context"
	"net"
	"net/url"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// boundedDialOptions returns the options for a connection to a member that may be hostile. They limit the size of
// responses, and ensure that only endpoint is dialed, regardless of the member's responses.
func boundedDialOptions(endpoint string) []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			endpointURL, err := url.Parse(endpoint)
			if err != nil {
				return nil, err
			}
			return bounds.Dial(ctx, endpointURL.Host)
		}),
		grpc.WithMaxHeaderListSize(bounds.MaxHeaderBytes),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(bounds.MaxResponseBytes), grpc.ForceCodecV2(boundedCodec{encoding.GetCodecV2(proto.Name)})),
		grpc.WithChainUnaryInterceptor(sanitizeErrors),
	}
}

// sanitizeErrors is an interceptor that sanitizes the message of a gRPC error. It drops the status details, which no
// caller uses.
func sanitizeErrors(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	err := invoke(ctx, method, req, reply, cc, opts...)
	if err == nil {
		return nil
	}
	grpcStatus := status.Convert(err)
	return status.Error(grpcStatus.Code(), bounds.SanitizeText(grpcStatus.Message()))
}

// boundedCodec rejects a message with too many fields before it allocates memory for them.
type boundedCodec struct{ encoding.CodecV2 }

// Unmarshal implements encoding.CodecV2.
func (c boundedCodec) Unmarshal(data mem.BufferSlice, v any) error {
	fieldCount := 0
	for rest := data.Materialize(); len(rest) > 0; fieldCount++ {
		_, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			return protowire.ParseError(n)
		}
		rest = rest[n:]
	}
	if err := bounds.CheckValueCount(fieldCount); err != nil {
		return err
	}
	return c.CodecV2.Unmarshal(data, v)
}
