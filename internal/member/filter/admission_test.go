package filter

import (
	"context"
	"errors"
	"net"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/internal/member/clientconn"
)

// TestAuthTurnedOffAfterRead verifies that a request does not become root's if authentication is turned off after it was read.
// By then, a client of the JSON API may also have lost its connection.
func TestAuthTurnedOffAfterRead(t *testing.T) {
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		admission := clientconn.AdmitUsers
		conns := clientconn.NewTable(func(bool) clientconn.Admission { return admission }, 0)
		accepted, _ := net.Pipe()
		conn := conns.Wrap(accepted)
		conns.Establish(conn, nil)
		admission = clientconn.AdmitNone

		f := New(e.Server, Config{Member: healthyMember{}, Conns: conns})
		for name, address := range map[string]net.Addr{"open": conn.RemoteAddr(), "closed": accepted.RemoteAddr()} {
			for method, message := range map[string]any{"/etcdserverpb.KV/Put": &pb.PutRequest{Key: []byte("k")}, watchMethod: &pb.WatchRequest{}} {
				ctx := peer.NewContext(t.Context(), &peer.Peer{Addr: address})
				if _, err := f.ServeUnary(ctx, method, message, func(context.Context, any) (any, error) { return message, nil }); !errors.Is(err, errAuthOff) {
					t.Errorf("%s connection: %s has %v", name, method, err)
				}
			}
		}
	})
}
