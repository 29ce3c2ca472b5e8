package keysource

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// slowMember is at revision 7. It calls delay before each read, and returns its error.
type slowMember struct {
	etcdserverpb.UnimplementedKVServer
	delay func(context.Context) error
}

func (m *slowMember) Range(ctx context.Context, _ *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	return &etcdserverpb.RangeResponse{Header: &etcdserverpb.ResponseHeader{Revision: 7}}, m.delay(ctx)
}

// TestSlowMember verifies that the reads of history and revert are repeated visibly, and that the last error says how often.
func TestSlowMember(t *testing.T) {
	t.Parallel()
	var reads atomic.Int32
	var recovers atomic.Bool
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	plugintest.Must(t, err)
	server := grpc.NewServer()
	etcdserverpb.RegisterKVServer(server, &slowMember{delay: func(ctx context.Context) error {
		if recovers.Load() {
			return nil
		}
		if reads.Add(1) == 1 && !testing.Short() {
			<-ctx.Done()
		}
		return rpctypes.ErrGRPCTimeout
	}})
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)

	sess, options := plugintest.NewSession(t, nil), PastOptions{Etcd: Options{endpoints: []string{listener.Addr().String()}}}
	if !testing.Short() {
		sess.GracePeriod = 5 * time.Second // The first read takes as long.
	}
	sess.ErrOut = plugintest.WriterFunc(func(line string) { recovers.Store(strings.Contains(line, "Trying again (attempt 2 of 5)")) })
	source, err := options.Connect(t.Context(), sess, nil)
	plugintest.Must(t, err)
	if source.Close(); source.Current != 7 || reads.Load() == 0 {
		t.Errorf("got revision %d after %d slow reads", source.Current, reads.Load())
	}

	recovers.Store(false)
	sess.ErrOut = plugintest.WriterFunc(func(string) {})
	_, err = options.Connect(t.Context(), sess, nil)
	plugintest.RequireExitCode(t, err, exit.Failed, "etcd did not answer", " attempts in ")
}
