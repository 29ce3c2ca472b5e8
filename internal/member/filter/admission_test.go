package filter

import (
	"context"
	"errors"
	"net"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/clientconn"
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
		ctx := &call{Context: t.Context(), caller: caller{identity: identity{conn: conn}, state: authState{AuthVersion: etcd.AuthVersion{Enabled: true}}}}
		for method, message := range map[string]any{"/etcdserverpb.KV/Put": &pb.PutRequest{Key: []byte("k")}, watchMethod: &pb.WatchRequest{}} {
			if _, err := f.ServeUnary(ctx, method, message, func(context.Context, any) (any, error) { return message, nil }); !errors.Is(err, errAuthOff) {
				t.Errorf("%s has %v", method, err)
			}
		}
	})
}
