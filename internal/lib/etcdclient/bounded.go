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

// bounded are the options of a connection to a member that may be hostile. Nothing
// but its own address is dialed, whatever it answers.
func bounded(endpoint string) []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			at, err := url.Parse(endpoint)
			if err != nil {
				return nil, err
			}
			return bounds.Dial(ctx, at.Host)
		}),
		grpc.WithMaxHeaderListSize(bounds.MaxHeader),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(bounds.MaxAnswer), grpc.ForceCodecV2(codec{encoding.GetCodecV2(proto.Name)})),
		grpc.WithChainUnaryInterceptor(clean),
	}
}

// clean bounds what an error says. Its details are left out: nobody reads them.
func clean(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	err := invoke(ctx, method, req, reply, cc, opts...)
	if err == nil {
		return nil
	}
	said := status.Convert(err)
	return status.Error(said.Code(), bounds.Text(said.Message()))
}

// codec counts the parts of a message before it makes them.
type codec struct{ encoding.CodecV2 }

// Unmarshal implements encoding.CodecV2.
func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	parts := 0
	for rest := data.Materialize(); len(rest) > 0; parts++ {
		_, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			return protowire.ParseError(n)
		}
		rest = rest[n:]
	}
	if err := bounds.Parts(parts); err != nil {
		return err
	}
	return c.CodecV2.Unmarshal(data, v)
}
