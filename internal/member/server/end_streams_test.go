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
)

// follower renews a lease as a member does that must ask the leader.
type follower struct{ pb.UnimplementedLeaseServer }

func (follower) LeaseKeepAlive(stream pb.Lease_LeaseKeepAliveServer) error {
	asked, err := stream.Recv()
	if err != nil {
		return err
	}
	select {
	case <-stream.Context().Done():
		return stream.Context().Err()
	case <-time.After(100 * time.Millisecond): // the leader's answer
		return stream.Send(&pb.LeaseKeepAliveResponse{ID: asked.ID, TTL: 60})
	}
}

// TestEndStreams: while clients leave, a stream is ended. A lease that is renewed in JSON is a request, and is answered.
func TestEndStreams(t *testing.T) {
	ended, end := context.WithCancel(t.Context())
	end()
	server := grpc.NewServer(endStreams(ended))
	pb.RegisterLeaseServer(server, &follower{})
	direct, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	json := newHandover()
	go func() { _ = server.Serve(json) }()
	go func() { _ = server.Serve(direct) }()
	defer server.Stop()

	for want, dial := range map[codes.Code]func(context.Context, string) (net.Conn, error){
		codes.OK: json.dial,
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

// lateWatch answers as etcd does when it reads a new watch just after it has closed the stream.
type lateWatch struct{ pb.UnimplementedWatchServer }

func (lateWatch) Watch(stream pb.Watch_WatchServer) error {
	<-stream.Context().Done()
	_ = stream.Send(&pb.WatchResponse{WatchId: -1, Created: true, Canceled: true, CancelReason: "mvcc: watcher range is empty"})
	return stream.Context().Err()
}

// TestLateWatchCanResume: a watch that comes while clients leave is told Unavailable, and not that it is canceled.
// etcd itself reads about one in a thousand that late.
func TestLateWatchCanResume(t *testing.T) {
	t.Parallel()
	ended, end := context.WithCancel(t.Context())
	end()
	always := grpc.NewServer(endStreams(ended))
	pb.RegisterWatchServer(always, &lateWatch{})
	watchUntilUnavailable(t, always, 1)

	s := alone(t)
	watchUntilUnavailable(t, s.grpcServer(ended), 500)
}

// watchUntilUnavailable lets eight clients begin so many watches each.
func watchUntilUnavailable(t *testing.T, server *grpc.Server, watches int) {
	listener := newHandover()
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()
	conn, err := grpc.NewClient("passthrough:///etcd", grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithContextDialer(listener.dial))
	must(t, err)
	defer func() { _ = conn.Close() }()
	create := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("k")}}}
	var clients sync.WaitGroup
	for range 8 {
		clients.Go(func() {
			for range watches {
				var answer *pb.WatchResponse
				stream, err := pb.NewWatchClient(conn).Watch(t.Context())
				if err == nil {
					_ = stream.Send(create) // Recv tells how the stream has ended
				}
				for err == nil && !answer.GetCanceled() {
					answer, err = stream.Recv()
				}
				if status.Code(err) != codes.Unavailable {
					t.Errorf("a client is told %v, %v; want Unavailable", answer, err)
					return
				}
			}
		})
	}
	clients.Wait()
}
