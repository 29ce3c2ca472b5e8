//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/test/promise"
)

// person is a user of etcd; without a name it is nobody.
type person struct{ name, password string }

// login returns a client with etcd's own user.
func (s *space) login(address string, config *tls.Config, who person) *clientv3.Client {
	s.t.Helper()
	var client *clientv3.Client
	eventually(s.t, medium, who.name+" logs in", func(context.Context) (err error) {
		client, err = tryLogin(address, config, who)
		return err
	})
	s.t.Cleanup(func() { _ = client.Close() })
	return client
}

func tryLogin(address string, config *tls.Config, who person) (*clientv3.Client, error) {
	c := clientv3.Config{Endpoints: []string{"http://" + address}, TLS: config, Username: who.name, Password: who.password, DialTimeout: callTimeout, Logger: zap.NewNop()}
	if config != nil {
		c.Endpoints, c.DialOptions = []string{"https://" + address}, []grpc.DialOption{grpc.WithAuthority(config.ServerName)}
	}
	return clientv3.New(c)
}

// movers write without end, to the etcd that they are told, and remember what was acknowledged.
type movers struct {
	t    *testing.T
	etcd atomic.Pointer[clientv3.Client]
	mu   sync.Mutex
	keys map[string]string
	stop func()
}

func startMovers(t *testing.T, etcd *clientv3.Client) *movers {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	var writers sync.WaitGroup
	m := &movers{t: t, keys: map[string]string{}, stop: func() { cancel(); writers.Wait() }}
	m.etcd.Store(etcd)
	for w := range 4 {
		writers.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				m.write(ctx, fmt.Sprintf("/app/%d/%06d", w, n))
			}
		})
	}
	t.Cleanup(m.stop)
	return m
}

// write tries once. What is refused may be there all the same, and no one relies on it.
func (m *movers) write(ctx context.Context, key string) {
	value := fmt.Sprint(time.Now().UnixNano())
	once, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if _, err := m.etcd.Load().Put(once, key, value); err == nil {
		m.mu.Lock()
		m.keys[key] = value
		m.mu.Unlock()
	}
	select {
	case <-time.After(10 * time.Millisecond): // others use this machine too
	case <-ctx.Done():
	}
}

func (m *movers) turnTo(etcd *clientv3.Client) { m.etcd.Store(etcd) }

func (m *movers) acked() map[string]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.keys)
}

// progress waits for that many more acknowledged writes.
func (m *movers) progress(more int) {
	m.t.Helper()
	from := len(m.acked())
	eventually(m.t, medium, fmt.Sprintf("%d more writes are acknowledged", more), func(context.Context) error {
		if n := len(m.acked()) - from; n < more {
			return fmt.Errorf("%d are", n)
		}
		return nil
	})
}

// verify ends the writing. Each acknowledged write is there.
func (m *movers) verify(etcd *clientv3.Client) {
	m.t.Helper()
	m.stop()
	got, err := etcd.Get(bounded(m.t), "/app/", clientv3.WithPrefix())
	must(m.t, err)
	found := map[string]string{}
	for _, kv := range got.Kvs {
		found[string(kv.Key)] = string(kv.Value)
	}
	acked, lost := m.acked(), 0
	for key, value := range acked {
		if found[key] != value {
			lost++
		}
	}
	if lost > 0 {
		promise.Broken(m.t, "%d of %d acknowledged writes are missing", lost, len(acked))
	}
}
