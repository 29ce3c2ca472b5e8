package filter

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/member/clientconn"
)

const (
	// MaxHeaderBytes limits the headers of a request. gRPC's default is 16 MiB.
	MaxHeaderBytes = 64 << 10
	// MaxAnonymousBytes limits a message of a caller without a user. It fits a user name and a password.
	MaxAnonymousBytes = 4 << 10

	// maxTxnDepth limits nesting, because each level costs stack, and another pass over the levels below it.
	maxTxnDepth = 16
	// minElementLimit is the number of comparisons and operations that any message may have. Each can take two bytes on the
	// wire and 200 in memory.
	minElementLimit = 1 << 17
)

// ServerOptions returns the options that bound a gRPC request before it is decoded. They must follow etcd's own options,
// which limit the bytes of a message.
func (f *Filter) ServerOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.MaxHeaderListSize(MaxHeaderBytes),
		grpc.StaticStreamWindowSize(StreamWindow), grpc.StaticConnWindowSize(ConnWindow),
		grpc.ReadBufferSize(0), // for clientconn.FollowFrames
		grpc.InTapHandle(f.screenCall),
		grpc.ForceServerCodec(codec{maxElements: f.maxElements()}),
	}
}

// screenCall sees the headers of a call, on the goroutine that reads its connection.
func (f *Filter) screenCall(ctx context.Context, info *tap.Info) (context.Context, error) {
	if slices.ContainsFunc(info.Header[rpctypes.MetadataClientAPIVersionKey], isUnknownAPIVersion) {
		delete(info.Header, rpctypes.MetadataClientAPIVersionKey)
	}
	caller, _ := peer.FromContext(ctx)
	conn := clientconn.FromAddr(caller.Addr)
	if conn == nil {
		return f.joinHTTPCall(ctx, info.Header), nil
	}
	token, _ := tokenOf(ctx)
	if conn.IsLimited() {
		end, err := f.screen(conn, info.FullMethodName, token)
		if err != nil {
			return ctx, err
		}
		context.AfterFunc(ctx, end)
	}
	c, err := f.beginCall(ctx, conn, info.Header, token, grpcCallCost, info.FullMethodName == keepAliveMethod)
	if c == nil {
		return ctx, err
	}
	conn.TrackCall(c)
	return c, nil
}

// isUnknownAPIVersion selects the values of a header that must be dropped, because etcd keeps a metric for each value.
//
// Affects: 3.5, 3.6 and 3.7.
func isUnknownAPIVersion(version string) bool {
	minor, ok := strings.CutPrefix(version, "3.")
	return !ok || len(minor) > 2 || strings.Trim(minor, "0123456789") != ""
}

// maxElements admits every transaction without nesting that max-txn-ops does.
func (f *Filter) maxElements() int { return max(minElementLimit, 3*int(f.etcd.Cfg.MaxTxnOps)) }

// codec is etcd's codec, except that it does not decode a transaction that is too deep or has too many elements.
type codec struct{ maxElements int }

var (
	sentBytes     = findEtcdCounter("etcd_network_client_grpc_sent_bytes_total", "The total number of bytes sent to grpc clients.")
	receivedBytes = findEtcdCounter("etcd_network_client_grpc_received_bytes_total", "The total number of bytes received from grpc clients.")
)

// findEtcdCounter returns a counter that etcd's codec would increment, and that package v3rpc does not export.
func findEtcdCounter(name, help string) prometheus.Counter {
	counter := prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	if registered, ok := errors.AsType[prometheus.AlreadyRegisteredError](prometheus.Register(counter)); ok {
		return registered.ExistingCollector.(prometheus.Counter)
	}
	return counter
}

// gogoMessage is a message of etcd before 3.7.
type gogoMessage interface {
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

func (codec) Name() string { return "proto" }

func (codec) Marshal(message any) (encoded []byte, err error) {
	if m, ok := message.(gogoMessage); ok {
		encoded, err = m.Marshal()
	} else {
		encoded, err = proto.Marshal(message.(proto.Message))
	}
	sentBytes.Add(float64(len(encoded)))
	return encoded, err
}

// undecoded marks a transaction for checkSize. gRPC would report an error of the codec as an internal one.
var undecoded = &pb.Compare{}

func (c codec) Unmarshal(encoded []byte, message any) error {
	receivedBytes.Add(float64(len(encoded)))
	if txn, ok := message.(*pb.TxnRequest); ok {
		switch err := scanTxn(encoded, 1, &c.maxElements); {
		case errors.Is(err, rpctypes.ErrGRPCTooManyOps):
			txn.Compare = []*pb.Compare{undecoded}
			return nil
		case err != nil:
			return err
		}
	}
	return unmarshal(encoded, message)
}

func unmarshal(encoded []byte, message any) error {
	if m, ok := message.(gogoMessage); ok {
		return m.Unmarshal(encoded)
	}
	return proto.Unmarshal(encoded, message.(proto.Message))
}

// scanTxn checks the depth of an encoded transaction, and subtracts its elements from the budget.
func scanTxn(encoded []byte, depth int, budget *int) error {
	const successField, failureField, requestTxnField = 2, 3, 4 // in etcd's rpc.proto
	if depth > maxTxnDepth {
		return rpctypes.ErrGRPCTooManyOps
	}
	return scanFields(encoded, func(number protowire.Number, element []byte) error {
		if *budget--; *budget < 0 {
			return rpctypes.ErrGRPCTooManyOps
		}
		if number != successField && number != failureField {
			return nil
		}
		return scanFields(element, func(number protowire.Number, nested []byte) error {
			if number != requestTxnField {
				return nil
			}
			return scanTxn(nested, depth+1, budget)
		})
	})
}

// scanFields visits the length-delimited fields of an encoded message.
func scanFields(encoded []byte, visit func(protowire.Number, []byte) error) error {
	for len(encoded) > 0 {
		number, wireType, length := protowire.ConsumeField(encoded)
		if length < 0 {
			return protowire.ParseError(length)
		}
		if wireType == protowire.BytesType {
			_, _, tagLength := protowire.ConsumeTag(encoded)
			value, _ := protowire.ConsumeBytes(encoded[tagLength:])
			if err := visit(number, value); err != nil {
				return err
			}
		}
		encoded = encoded[length:]
	}
	return nil
}

// checkSize refuses a transaction that the codec has not decoded, a write that etcd would refuse only after the other
// checks have charged for it, and a large login or other message without a user.
func (f *Filter) checkSize(r *request) error {
	switch txn, _ := r.message.(*pb.TxnRequest); {
	case len(txn.GetCompare()) == 1 && txn.Compare[0] == undecoded:
		return rpctypes.ErrGRPCTooManyOps
	case r.proposal.bytes > int64(f.etcd.Cfg.MaxRequestBytes):
		return rpctypes.ErrGRPCRequestTooLarge
	case (r.caller.refusal != nil || r.method == loginMethod) && encodedSize(r.message) > MaxAnonymousBytes:
		return rpctypes.ErrGRPCRequestTooLarge
	default:
		return nil
	}
}
