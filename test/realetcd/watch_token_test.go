package realetcd_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/test/realetcd"
)

// TestRestartEndsWatchAfterLogin shows what docs/move.md says about plain etcd. clientv3 logs in before it opens a watch stream.
// If etcd restarts between the two, it has forgotten the token, and ends the watch. A restart at another time ends no watch.
func TestRestartEndsWatchAfterLogin(t *testing.T) {
	for name, isAfterLogin := range map[string]bool{"between login and stream": true, "while the stream is open": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, dir := realetcd.New(t, "plain"), t.TempDir()
			m.BcryptCost = 4
			restart := func() {
				m.Close()
				m.Start(t, dir, embed.ClusterStateFlagNew, m.Name+"="+m.PeerURL)
			}
			restart()
			realetcd.EnableAuthWithReader(t, connect(t, m, ""), "reader", "k")

			// This interceptor runs after that of clientv3, which logs in.
			loggedIn, proceed := make(chan struct{}, 100), make(chan struct{})
			pause := grpc.WithChainStreamInterceptor(
				func(ctx context.Context, d *grpc.StreamDesc, cc *grpc.ClientConn, method string, next grpc.Streamer, o ...grpc.CallOption) (grpc.ClientStream, error) {
					loggedIn <- struct{}{}
					<-proceed
					return next(ctx, d, cc, method, o...)
				})
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			reader, opened := connect(t, m, "reader", pause), make(chan clientv3.WatchChan, 1)
			go func() { opened <- reader.Watch(ctx, "k", clientv3.WithRev(1)) }()

			<-loggedIn
			if isAfterLogin {
				put(t, m, "other") // etcd replays the log after its last write, and would learn the token again.
				restart()
			}
			close(proceed)
			events := <-opened
			if !isAfterLogin {
				put(t, m, "other")
				restart()
			}

			put(t, m, "k")
			response := <-events
			hasEnded := strings.Contains(fmt.Sprint(response.Err()), "invalid auth token")
			if hasEnded != isAfterLogin || !hasEnded && len(response.Events) != 1 {
				t.Errorf("the watch has %d events, and the error %v", len(response.Events), response.Err())
			}
		})
	}
}

// connect returns a client that has logged in, unless user is empty.
func connect(t *testing.T, m *realetcd.Member, user string, options ...grpc.DialOption) *clientv3.Client {
	t.Helper()
	config := clientv3.Config{Endpoints: []string{m.ClientURL}, Logger: zap.NewNop(), DialOptions: options}
	if user != "" {
		config.Username, config.Password = user, realetcd.Password
	}
	c, err := clientv3.New(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func put(t *testing.T, m *realetcd.Member, key string) {
	t.Helper()
	if _, err := connect(t, m, "root").Put(t.Context(), key, ""); err != nil {
		t.Fatal(err)
	}
}
