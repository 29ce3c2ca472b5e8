package server

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/clientconn"
)

// followerLeaseServer renews a lease with the delay of a follower, which must ask the leader.
type followerLeaseServer struct{ pb.UnimplementedLeaseServer }

func (followerLeaseServer) LeaseKeepAlive(stream pb.Lease_LeaseKeepAliveServer) error {
	request, err := stream.Recv()
	if err != nil {
		return err
	}
	select {
	case <-stream.Context().Done():
		return stream.Context().Err()
	case <-time.After(100 * time.Millisecond): // the leader's answer
		return stream.Send(&pb.LeaseKeepAliveResponse{ID: request.ID, TTL: 60})
	}
}

// TestEndStreams verifies that a drain ends a gRPC keep-alive stream, but still answers a keep-alive request of the
// JSON API.
func TestEndStreams(t *testing.T) {
	canceledCtx, cancel := context.WithCancel(t.Context())
	cancel()
	server := grpc.NewServer(endStreams(canceledCtx))
	pb.RegisterLeaseServer(server, &followerLeaseServer{})
	direct, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	gateway := newChanListener()
	go func() { _ = server.Serve(gateway) }()
	go func() { _ = server.Serve(direct) }()
	defer server.Stop()

	for want, dial := range map[codes.Code]func(context.Context, string) (net.Conn, error){
		codes.OK: gateway.dial,
		codes.Unavailable: func(ctx context.Context, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "tcp", direct.Addr().String())
		},
	} {
		conn, err := grpc.NewClient("passthrough:///etcd", grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithContextDialer(dial))
		must(t, err)
		defer func() { _ = conn.Close() }()
		stream, err := pb.NewLeaseClient(conn).LeaseKeepAlive(t.Context())
		must(t, err)
		must(t, stream.Send(&pb.LeaseKeepAliveRequest{ID: 7}))
		if _, err := stream.Recv(); status.Code(err) != want {
			t.Errorf("a lease is renewed with %v, want %s", err, want)
		}
	}
}

// lateWatchServer responds as etcd does when it reads a new watch just after it has closed the stream.
type lateWatchServer struct{ pb.UnimplementedWatchServer }

func (lateWatchServer) Watch(stream pb.Watch_WatchServer) error {
	<-stream.Context().Done()
	_ = stream.Send(&pb.WatchResponse{WatchId: -1, Created: true, Canceled: true, CancelReason: "mvcc: watcher range is empty"})
	return stream.Context().Err()
}

// TestLateWatchCanResume verifies that a watch created during a drain gets Unavailable and is not canceled. A real
// etcd hits this race for about one watch in a thousand.
func TestLateWatchCanResume(t *testing.T) {
	t.Parallel()
	canceledCtx, cancel := context.WithCancel(t.Context())
	cancel()
	fakeServer := grpc.NewServer(endStreams(canceledCtx))
	pb.RegisterWatchServer(fakeServer, &lateWatchServer{})
	conns := clientconn.NewTable(func(bool) clientconn.Admission { return clientconn.AdmitAll }, 0)
	watchUntilUnavailable(t, fakeServer, conns, 1)

	s := startSingleMember(t)
	watchUntilUnavailable(t, s.newGRPCServer(canceledCtx, 0), conns, 500)
}

// watchUntilUnavailable starts the given number of watches from each of eight clients, and requires that all end with
// Unavailable.
func watchUntilUnavailable(t *testing.T, server *grpc.Server, conns *clientconn.Table, watches int) {
	listener := newChanListener()
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()
	direct, err := net.Listen("tcp", "127.0.0.1:0") // An in-process connection would count as the JSON gateway's.
	must(t, err)
	defer func() { _ = direct.Close() }()
	go func() {
		for accepted, err := direct.Accept(); err == nil; accepted, err = direct.Accept() {
			conn := conns.Wrap(accepted)
			conns.Establish(conn, nil)
			listener.deliver(conn)
		}
	}()
	conn, err := grpc.NewClient(direct.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	must(t, err)
	defer func() { _ = conn.Close() }()
	create := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("k")}}}
	var clients sync.WaitGroup
	for range 8 {
		clients.Go(func() {
			for range watches {
				var response *pb.WatchResponse
				stream, err := pb.NewWatchClient(conn).Watch(t.Context())
				if err == nil {
					_ = stream.Send(create) // Recv returns the stream's error
				}
				for err == nil && !response.GetCanceled() {
					response, err = stream.Recv()
				}
				if status.Code(err) != codes.Unavailable {
					t.Errorf("a client got %v, %v; want Unavailable", response, err)
					return
				}
			}
		})
	}
	clients.Wait()
}
