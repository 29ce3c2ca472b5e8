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

// Meter is told how many bytes have arrived from a member. It may wait. An error closes the connection.
type Meter func(bytes int) error

type meterKey struct{}

// WithMeter is a context for Open, in a process that several clusters share.
func WithMeter(ctx context.Context, meter Meter) context.Context {
	return context.WithValue(ctx, meterKey{}, meter)
}

const (
	// maxMeteredAnswer has room for the largest value of an EtcdCluster. It is copied twice after the Meter has seen it.
	maxMeteredAnswer = 12 << 20
	// maxElements bounds the messages and texts of an answer. An empty one has two bytes on the wire, and elementSize in memory.
	maxElements = 250_000
	elementSize = 128
	maxDepth    = 8
)

func (m Meter) dialOptions() []grpc.DialOption {
	return []grpc.DialOption{grpc.WithMaxHeaderListSize(bounds.MaxHeader), grpc.WithDefaultCallOptions(grpc.ForceCodecV2(meteredCodec{encoding.GetCodecV2("proto"), m}))}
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
func (c meteredCodec) Unmarshal(data mem.BufferSlice, into any) error {
	wire, answer := data.Materialize(), into.(proto.Message)
	n := elements(wire, answer.ProtoReflect().Descriptor(), maxDepth)
	if n > maxElements {
		return fmt.Errorf("the response has more than %d elements, too many for the shared explorer: use kubectl quorate ui", maxElements)
	}
	if err := c.meter(max(0, n-2*most) * elementSize); err != nil { // an ordinary search must not look costly
		return err
	}
	return proto.UnmarshalOptions{RecursionLimit: maxDepth, DiscardUnknown: true}.Unmarshal(wire, answer)
}

// elements stops counting where Unmarshal fails.
func elements(wire []byte, of protoreflect.MessageDescriptor, depth int) (n int) {
	for len(wire) > 0 && depth > 0 {
		number, kind, size := protowire.ConsumeField(wire)
		if size < 0 {
			break
		}
		if field := of.Fields().ByNumber(number); field != nil && kind == protowire.BytesType {
			if n++; field.Message() != nil {
				_, _, tag := protowire.ConsumeTag(wire)
				inner, _ := protowire.ConsumeBytes(wire[tag:])
				n += elements(inner, field.Message(), depth-1)
			}
		}
		wire = wire[size:]
	}
	return n
}
