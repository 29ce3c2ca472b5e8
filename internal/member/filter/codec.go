package filter

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"reflect"

	"github.com/prometheus/client_golang/prometheus"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// gRPC decompresses and decodes a message, and then waits for the end of the call before any interceptor runs. Decoded, a message
// can be a thousand times as large. So the server only stores the bytes, and the check decode follows those of the caller.

const (
	// MaxStrangerBytes limits a message of a stranger, and a login. It fits a user name and a password.
	MaxStrangerBytes = 4 << 10
	// maxTxnDepth limits nesting, because each level costs stack, and another pass over the levels below it.
	maxTxnDepth = 16
	// minElementLimit is the number of comparisons and operations that any message may have.
	minElementLimit = 1 << 17
)

// maxMessageBytes is the limit of etcd's gRPC server.
func (f *Filter) maxMessageBytes() int { return int(f.etcd.Cfg.MaxRequestBytes) + 512<<10 }

// maxElements admits every transaction without nesting that max-txn-ops does.
func (f *Filter) maxElements() int { return max(minElementLimit, 3*int(f.etcd.Cfg.MaxTxnOps)) }

// gzipMagic starts each compressed message. It is no valid start of a protobuf message.
var gzipMagic = []byte{0x1f, 0x8b}

// keepCompressed is a grpc.Decompressor that leaves its work to decode.
type keepCompressed struct{}

func (keepCompressed) Type() string { return "gzip" }

func (keepCompressed) Do(r io.Reader) ([]byte, error) {
	compressed, err := io.ReadAll(r)
	if err == nil && !bytes.HasPrefix(compressed, gzipMagic) {
		err = gzip.ErrHeader
	}
	return compressed, err
}

// codec is etcd's codec, except that it decodes only the messages that the cost of a call covers.
type codec struct{}

var (
	sentBytes     = findEtcdCounter("etcd_network_client_grpc_sent_bytes_total", "The total number of bytes sent to grpc clients.")
	receivedBytes = findEtcdCounter("etcd_network_client_grpc_received_bytes_total", "The total number of bytes received from grpc clients.")
)

// findEtcdCounter returns a counter that etcd's codec would increment.
func findEtcdCounter(name, help string) prometheus.Counter {
	return etcdline.FindMetric(prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help}))
}

func (codec) Name() string { return "proto" }

// maxPooledBytes limits the responses that reuse a buffer. The pool would keep a larger one after the ReadGate has freed its memory.
const maxPooledBytes = 4 << 20

func (codec) Marshal(message any) (mem.BufferSlice, error) {
	if m, ok := message.(proto.Message); ok { // since etcd 3.7
		if size := proto.Size(m); !mem.IsBelowBufferPoolingThreshold(size) && size <= maxPooledBytes {
			pool := mem.DefaultBufferPool()
			buffer := pool.Get(size)
			_, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend((*buffer)[:0], m)
			sentBytes.Add(float64(size))
			return mem.BufferSlice{mem.NewBuffer(buffer, pool)}, err
		}
	}

	encoded, err := etcdrpc.Marshal(message)
	sentBytes.Add(float64(len(encoded)))
	return mem.BufferSlice{mem.SliceBuffer(encoded)}, err
}

// undecodedTag starts the unknown field in which a message carries its own encoding. A client that sends it gains nothing.
var undecodedTag = protowire.AppendTag(nil, protowire.MaxValidNumber, protowire.BytesType)

func (codec) Unmarshal(data mem.BufferSlice, message any) error {
	field := make([]byte, 0, len(undecodedTag)+binary.MaxVarintLen32+data.Len())
	field = protowire.AppendVarint(append(field, undecodedTag...), uint64(data.Len()))
	encoded := field[len(field) : len(field)+data.Len()]
	data.CopyTo(encoded)
	if _, isTxn := message.(*pb.TxnRequest); !isTxn && len(encoded) <= min(membudget.FreeRequestBytes, MaxStrangerBytes) && !bytes.HasPrefix(encoded, gzipMagic) {
		receivedBytes.Add(float64(len(encoded)))
		return etcdrpc.Unmarshal(encoded, message)
	}
	swapUnknownFields(message, field[:len(field)+len(encoded)])
	return nil
}

// takeUndecoded returns the bytes that the codec has left in a message, or nil.
func takeUndecoded(message any) []byte {
	unknown := swapUnknownFields(message, nil)
	if field, ok := bytes.CutPrefix(unknown, undecodedTag); ok {
		encoded, _ := protowire.ConsumeBytes(field)
		return encoded
	}
	swapUnknownFields(message, unknown)
	return nil
}

func swapUnknownFields(message any, fields []byte) (previous []byte) {
	if m, ok := message.(proto.Message); ok {
		previous = m.ProtoReflect().GetUnknown()
		m.ProtoReflect().SetUnknown(fields)
		return previous
	}
	unknown := reflect.ValueOf(message).Elem().FieldByName("XXX_unrecognized")
	previous = unknown.Bytes()
	unknown.SetBytes(fields)
	return previous
}

// decode completes the message of a request, once its caller has paid for the result. Its errors are those of gRPC and etcd.
func (f *Filter) decode(r *request) (err error) {
	if r.undecoded == nil {
		return nil
	}
	encoded, size, c := r.undecoded, len(r.undecoded), membudget.CallOf(r.ctx)
	isCompressed := bytes.HasPrefix(encoded, gzipMagic) && size > 4
	if r.undecoded = nil; isCompressed { // The trailer has the size of the content. inflate does not read beyond it.
		size = int(binary.LittleEndian.Uint32(encoded[size-4:]))
	}
	switch {
	case max(size, len(encoded)) > MaxStrangerBytes && (r.caller.Refusal != nil || r.method == etcdrpc.LoginMethod):
		return rpctypes.ErrGRPCRequestTooLarge
	case size > f.maxMessageBytes():
		return status.Errorf(codes.ResourceExhausted, "grpc: received message after decompression larger than max %d", f.maxMessageBytes())
	case !c.ChargeDecoded(int64(size)):
		return membudget.ErrShareFull
	case isCompressed:
		if encoded, err = inflate(encoded, size); err != nil {
			return status.Errorf(codes.Internal, "grpc: failed to read decompressed data: %v", err)
		}
	}
	receivedBytes.Add(float64(size))
	if _, isTxn := r.message.(*pb.TxnRequest); isTxn {
		budget := f.maxElements()
		if err = scanTxn(encoded, 1, &budget); errors.Is(err, rpctypes.ErrGRPCTooManyOps) {
			return err
		}
		if !c.ChargeDecoded(int64(size + (f.maxElements()-budget)*membudget.ElementCost)) {
			return membudget.ErrShareFull
		}
	}
	if err == nil {
		err = etcdrpc.Unmarshal(encoded, r.message)
	}
	if err != nil {
		return status.Errorf(codes.Internal, "grpc: failed to unmarshal the received message: %v", err)
	}
	if r.proposal = describeProposal(r.message); r.proposal.bytes > int64(f.etcd.Cfg.MaxRequestBytes) {
		return rpctypes.ErrGRPCRequestTooLarge // etcd would refuse it only after the other checks have charged for it.
	}
	return nil
}

func inflate(compressed []byte, size int) ([]byte, error) {
	reader, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, err
	}
	content := make([]byte, size+1)
	if n, err := io.ReadFull(reader, content); n != size || !errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, io.EOF) {
		return nil, cmp.Or(err, gzip.ErrChecksum)
	}
	return content[:size], nil
}

// scanTxn checks the depth of an encoded transaction, and subtracts its elements from the budget.
func scanTxn(encoded []byte, depth int, budget *int) error {
	const successField, failureField, requestTxnField = 2, 3, 4 // in etcd's rpc.proto
	if depth > maxTxnDepth {
		return rpctypes.ErrGRPCTooManyOps
	}
	return etcdrpc.ScanFields(encoded, func(number protowire.Number, element []byte) error {
		if *budget--; *budget < 0 {
			return rpctypes.ErrGRPCTooManyOps
		}
		if number != successField && number != failureField {
			return nil
		}
		return etcdrpc.ScanFields(element, func(number protowire.Number, nested []byte) error {
			if number != requestTxnField {
				return nil
			}
			return scanTxn(nested, depth+1, budget)
		})
	})
}
