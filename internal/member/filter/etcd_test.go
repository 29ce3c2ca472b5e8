package filter

import (
	"context"
	"errors"
	"net"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.uber.org/zap/zaptest/observer"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/test/bareetcd"
)

// healthyMember is a Member that serves everybody and has room for everything.
type healthyMember struct{}

func (healthyMember) IsRemovedOrStopping() bool                          { return false }
func (healthyMember) AwaitsCheck() bool                                  { return false }
func (healthyMember) AwaitAdmission(context.Context) bool                { return true }
func (healthyMember) WithholdsKeys() bool                                { return false }
func (healthyMember) IsGated(string) bool                                { return false }
func (healthyMember) IsFenced(bool) bool                                 { return false }
func (healthyMember) FindFullVolume() (etcd.MemberName, bool)            { return "", false }
func (healthyMember) FindNearlyFullVolume(int64) (etcd.MemberName, bool) { return "", false }
func (healthyMember) FindFullLog() (etcd.MemberName, bool)               { return "", false }
func (healthyMember) RecordLargeWrite(int64)                             {}

func (healthyMember) NoteDefragmentation() {}

func (healthyMember) ReadKey([]byte, int64) (*mvccpb.KeyValue, error) {
	return nil, errors.ErrUnsupported
}

func (healthyMember) VisitRecords(int64, int64, func(records.Record) bool) error { return nil }

// filteredEtcd is a real etcd with one member behind the filter.
type filteredEtcd struct {
	*embed.Etcd
	conn   *grpc.ClientConn
	errors *observer.ObservedLogs // the log entries of level error or higher
}

// plaintextListener adds its connections to a table, as the client port does.
type plaintextListener struct {
	net.Listener
	conns *clientconn.Table
}

func (l plaintextListener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	conn := l.conns.Wrap(accepted)
	l.conns.Establish(conn, nil)
	return clientconn.FollowFrames(conn), nil
}

// runEtcd starts etcd on dir, calls use, and stops etcd.
func runEtcd(t testing.TB, dir string, use func(filteredEtcd)) {
	t.Helper()
	e, logs := bareetcd.Start(t, dir)
	defer e.Close()

	conns := clientconn.NewTable(func(bool) clientconn.Admission { return clientconn.AdmitAll }, 0)
	f := New(e.Server, Config{Member: healthyMember{}, TokenKey: []byte("key")})
	server := v3rpc.Server(e.Server, nil, func(ctx context.Context, message any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
		return f.ServeUnary(ctx, info.FullMethod, message, next)
	}, append(f.ServerOptions(), grpc.ChainStreamInterceptor(f.ServeStream), grpc.WaitForHandlers(true))...)
	f.RegisterLockServices(server)
	listener := bufconn.Listen(64 << 10)
	go func() { _ = server.Serve(plaintextListener{listener, conns}) }()
	defer server.Stop()
	conn, err := grpc.NewClient("passthrough:///etcd", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))
	must(t, err)
	defer func() { _ = conn.Close() }()
	use(filteredEtcd{e, conn, logs})
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
