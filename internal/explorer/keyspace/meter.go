package keyspace

import (
	"context"
	"fmt"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// Meter is called with the number of bytes received from a member. It may block. An error closes the connection.
type Meter func(bytes int) error

type meterKey struct{}

// WithMeter returns a context that makes Open meter the Client's traffic and limit its responses. It is for processes
// that several clusters share.
func WithMeter(ctx context.Context, meter Meter) context.Context {
	return context.WithValue(ctx, meterKey{}, meter)
}

const (
	// maxMeteredResponseBytes fits the largest value that etcd advises. A response is copied twice after the Meter has
	// counted it.
	maxMeteredResponseBytes = 12 << 20
	// maxElements limits the nested messages and strings of a response. An empty element takes two bytes on the wire,
	// but elementSize bytes in memory.
	maxElements = 250_000
	elementSize = 128
	maxDepth    = 8
)

func (m Meter) dialOptions() []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithMaxHeaderListSize(bounds.MaxHeaderBytes),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(meteredCodec{encoding.GetCodecV2("proto"), m})),
	}
}

func (t Target) dial(ctx context.Context, address string) (conn net.Conn, err error) {
	if t.Dial != nil {
		conn, err = t.Dial(ctx, address)
	} else {
		conn, err = (&net.Dialer{}).DialContext(ctx, "tcp", address)
	}
	if err != nil || t.meter == nil {
		return conn, err
	}
	return meteredConn{conn, t.meter}, nil
}

type meteredConn struct {
	net.Conn
	meter Meter
}

// Read implements io.Reader.
func (c meteredConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err := c.meter(n); err != nil {
		return 0, err
	}
	return n, err
}

type meteredCodec struct {
	encoding.CodecV2
	meter Meter
}

// Unmarshal implements encoding.CodecV2.
func (c meteredCodec) Unmarshal(data mem.BufferSlice, dst any) error {
	wire, message := data.Materialize(), dst.(proto.Message)
	n := countElements(wire, message.ProtoReflect().Descriptor(), maxDepth)
	if n > maxElements {
		return fmt.Errorf("the response has more than %d elements, too many for the shared explorer: use kubectl quorate ui", maxElements)
	}
	if err := c.meter(max(0, n-2*maxBatchKeys) * elementSize); err != nil { // The elements of an ordinary search batch are not charged.
		return err
	}
	return proto.UnmarshalOptions{RecursionLimit: maxDepth, DiscardUnknown: true}.Unmarshal(wire, message)
}

// countElements counts the nested messages and strings in wire. It stops at malformed input, where Unmarshal fails too.
func countElements(wire []byte, descriptor protoreflect.MessageDescriptor, depth int) (n int) {
	for len(wire) > 0 && depth > 0 {
		number, kind, size := protowire.ConsumeField(wire)
		if size < 0 {
			break
		}
		if field := descriptor.Fields().ByNumber(number); field != nil && kind == protowire.BytesType {
			if n++; field.Message() != nil {
				_, _, tagSize := protowire.ConsumeTag(wire)
				inner, _ := protowire.ConsumeBytes(wire[tagSize:])
				n += countElements(inner, field.Message(), depth-1)
			}
		}
		wire = wire[size:]
	}
	return n
}
