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

// openFakeEtcd returns a Client of a gRPC server that a hostile tenant could run instead of etcd. Its status response
// has no header.
func openFakeEtcd(t *testing.T, handler func(grpc.ServerStream) error) *Client {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, call grpc.ServerStream) error {
		if method, _ := grpc.MethodFromServerStream(call); strings.HasSuffix(method, "/Status") {
			return call.SendMsg(&pb.StatusResponse{Leader: 1})
		}
		return handler(call)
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

// TestResponsesWithoutFields verifies that missing fields cause no panic. Watch and Members run in their own
// goroutines, where a panic would crash the process.
func TestResponsesWithoutFields(t *testing.T) {
	t.Parallel()
	c := openFakeEtcd(t, func(call grpc.ServerStream) error {
		if method, _ := grpc.MethodFromServerStream(call); strings.HasSuffix(method, "/Range") {
			return call.SendMsg(&pb.RangeResponse{})
		}
		for _, resp := range []*pb.WatchResponse{{Created: true}, {Events: []*mvccpb.Event{{}}}, {Canceled: true}, {Canceled: true}} {
			_ = call.SendMsg(resp)
		}
		return nil
	})
	if err := c.Watch(t.Context(), "", 1, func([]Event) {}); err == nil {
		t.Error("a cancelled watch ends without an error")
	}
}

func TestResponsesWithManyElements(t *testing.T) {
	t.Parallel()
	oversized := &pb.RangeResponse{Kvs: slices.Repeat([]*mvccpb.KeyValue{{}}, maxElements+1)}
	c := openFakeEtcd(t, func(call grpc.ServerStream) error {
		return call.SendMsg(&pb.TxnResponse{Succeeded: true, Header: &pb.ResponseHeader{},
			Responses: []*pb.ResponseOp{{Response: &pb.ResponseOp_ResponseRange{ResponseRange: oversized}}}})
	})
	if _, err := c.Create(t.Context(), "a", "", 0); err == nil || !strings.Contains(err.Error(), "elements") {
		t.Errorf("got %v, want an error about too many elements", err)
	}
	value, _ := proto.Marshal(oversized)
	c = openFakeEtcd(t, func(call grpc.ServerStream) error {
		return call.SendMsg(&pb.RangeResponse{Kvs: []*mvccpb.KeyValue{{Value: value}}})
	})
	if _, err := c.Get(t.Context(), "a", 0); err != nil {
		t.Errorf("the same bytes in a value: %v", err)
	}
}

// TestWatchResumes verifies that a watch resumes at the first revision that it has not received completely. The fake
// member disconnects after each response.
func TestWatchResumes(t *testing.T) {
	t.Parallel()
	eventsAt := func(revision int64) []*mvccpb.Event {
		return []*mvccpb.Event{{Kv: &mvccpb.KeyValue{ModRevision: revision}}}
	}
	responseByStartRevision := map[int64]*pb.WatchResponse{
		0:  {Created: true, Header: &pb.ResponseHeader{Revision: 10}},
		11: {Events: eventsAt(20), Header: &pb.ResponseHeader{Revision: 99}},
		21: {Events: eventsAt(30), Fragment: true},
		30: {Header: &pb.ResponseHeader{Revision: 40}},
		41: {Canceled: true, CompactRevision: 50},
	}
	c := openFakeEtcd(t, func(call grpc.ServerStream) error {
		request := &pb.WatchRequest{}
		_ = call.RecvMsg(request)
		resp := responseByStartRevision[request.GetCreateRequest().GetStartRevision()]
		if resp == nil {
			return status.Errorf(codes.InvalidArgument, "asked for %v", request)
		}
		_ = call.SendMsg(resp)
		return status.Error(codes.Unavailable, "stopped")
	})
	ctx, cancel := context.WithTimeout(t.Context(), 12*requestTimeout)
	defer cancel()
	if err := c.Watch(ctx, "", 0, func([]Event) {}); !errors.Is(err, ErrCompacted) {
		t.Error(err)
	}
}
