package filter

import (
	"context"
	"errors"
	"net"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// TestAuthTurnedOffAfterRead verifies that a request does not become root's if authentication is turned off after it was read.
func TestAuthTurnedOffAfterRead(t *testing.T) {
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		admission := clientconn.AdmitUsers
		conns := clientconn.NewTable(func(bool) clientconn.Admission { return admission }, 0)
		accepted, _ := net.Pipe()
		conn := conns.Wrap(accepted)
		conns.Establish(conn, nil)
		admission = clientconn.AdmitNone

		f := New(e.Server, Config{Member: healthyMember{}})
		caller := authn.Caller{Identity: authn.Identity{Conn: conn}, State: authn.State{AuthVersion: etcd.AuthVersion{Enabled: true}}}
		ctx := &membudget.Call{Context: t.Context(), Caller: caller}
		for method, message := range map[string]any{"/etcdserverpb.KV/Put": &pb.PutRequest{Key: []byte("k")}, etcdrpc.WatchMethod: &pb.WatchRequest{}} {
			if _, err := f.ServeUnary(ctx, method, message, func(context.Context, any) (any, error) { return message, nil }); !errors.Is(err, authn.ErrAuthOff) {
				t.Errorf("%s has %v", method, err)
			}
		}
	})
}
