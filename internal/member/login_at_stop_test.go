package member

import (
	"context"
	"sync/atomic"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// TestFencedMemberStopsWithoutLogins verifies that the watches that a fenced member ends get no new token from it. clientv3 logs in before
// it reopens a watch. After the undo of a move, it would take that token to the old etcd, which ends the watch for good.
func TestFencedMemberStopsWithoutLogins(t *testing.T) {
	t.Parallel()
	const clients = 50
	p := newSingleMember(t, withCheapPasswords)
	p.enablePasswords()
	must(t, raiseFence(t, p.etcd(), foreignFence))
	waitFor(t, "the report of the fence", func() bool { return len(p.report().Etcd.Fences) > 0 })

	var logins atomic.Int64
	countLogins := grpc.WithChainUnaryInterceptor(
		func(ctx context.Context, method string, request, reply any, cc *grpc.ClientConn, next grpc.UnaryInvoker, options ...grpc.CallOption) error {
			err := next(ctx, method, request, reply, cc, options...)
			if _, isLogin := request.(*pb.AuthenticateRequest); isLogin && err == nil {
				logins.Add(1)
			}
			return err
		})
	for range clients {
		c := newEtcdClient(t, clientv3.Config{Username: "root", Password: "secret", DialOptions: []grpc.DialOption{countLogins}}, p)
		created := <-c.Watch(t.Context(), "k", clientv3.WithCreatedNotify())
		must(t, created.Err())
	}

	logins.Store(0)
	must(t, p.stop())
	if n := logins.Load(); n > 0 {
		t.Errorf("%d of %d clients have logged in after their watch ended", n, clients)
	}
}
