package keyspace

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// forged is a tenant's program in place of etcd. Its status has no header.
func forged(t *testing.T, answer func(grpc.ServerStream) error) *Client {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, call grpc.ServerStream) error {
		if method, _ := grpc.MethodFromServerStream(call); strings.HasSuffix(method, "/Status") {
			return call.SendMsg(&pb.StatusResponse{Leader: 1})
		}
		return answer(call)
	}))
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	c, err := Open(WithMeter(t.Context(), func(int) error { return nil }), Target{Endpoints: []string{"http://" + listener.Addr().String()}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// Watches and Members run in goroutines of their own, where a panic ends the process.
func TestAnswersWithoutFields(t *testing.T) {
	t.Parallel()
	c := forged(t, func(call grpc.ServerStream) error {
		if method, _ := grpc.MethodFromServerStream(call); strings.HasSuffix(method, "/Range") {
			return call.SendMsg(&pb.RangeResponse{})
		}
		for _, answer := range []*pb.WatchResponse{{Created: true}, {Events: []*mvccpb.Event{{}}}, {Canceled: true}, {Canceled: true}} {
			_ = call.SendMsg(answer)
		}
		return nil
	})
	if err := c.Watch(t.Context(), "", 1, func([]Event) {}); err == nil {
		t.Error("a cancelled watch ends without an error")
	}
}

func TestAnswersWithManyElements(t *testing.T) {
	t.Parallel()
	many := &pb.RangeResponse{Kvs: slices.Repeat([]*mvccpb.KeyValue{{}}, maxElements+1)}
	c := forged(t, func(call grpc.ServerStream) error {
		return call.SendMsg(&pb.TxnResponse{Succeeded: true, Header: &pb.ResponseHeader{}, Responses: []*pb.ResponseOp{{Response: &pb.ResponseOp_ResponseRange{ResponseRange: many}}}})
	})
	if _, err := c.Create(t.Context(), "a", "", 0); err == nil || !strings.Contains(err.Error(), "elements") {
		t.Errorf("the answer is decoded: %v", err)
	}
	value, _ := proto.Marshal(many)
	c = forged(t, func(call grpc.ServerStream) error {
		return call.SendMsg(&pb.RangeResponse{Kvs: []*mvccpb.KeyValue{{Value: value}}})
	})
	if _, err := c.Get(t.Context(), "a", 0); err != nil {
		t.Errorf("the same bytes in a value: %v", err)
	}
}

// The member goes away after each answer. The next one is asked for all that was not seen whole.
func TestWatchResumes(t *testing.T) {
	t.Parallel()
	at := func(revision int64) []*mvccpb.Event {
		return []*mvccpb.Event{{Kv: &mvccpb.KeyValue{ModRevision: revision}}}
	}
	byStart := map[int64]*pb.WatchResponse{
		0:  {Created: true, Header: &pb.ResponseHeader{Revision: 10}},
		11: {Events: at(20), Header: &pb.ResponseHeader{Revision: 99}},
		21: {Events: at(30), Fragment: true},
		30: {Header: &pb.ResponseHeader{Revision: 40}},
		41: {Canceled: true, CompactRevision: 50},
	}
	c := forged(t, func(call grpc.ServerStream) error {
		request := &pb.WatchRequest{}
		_ = call.RecvMsg(request)
		answer := byStart[request.GetCreateRequest().GetStartRevision()]
		if answer == nil {
			return status.Errorf(codes.InvalidArgument, "asked for %v", request)
		}
		_ = call.SendMsg(answer)
		return status.Error(codes.Unavailable, "stopped")
	})
	ctx, cancel := context.WithTimeout(t.Context(), 12*requestTimeout)
	defer cancel()
	if err := c.Watch(ctx, "", 0, func([]Event) {}); !errors.Is(err, ErrCompacted) {
		t.Error(err)
	}
}
