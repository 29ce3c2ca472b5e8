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

// etcdUser holds etcd credentials. The zero value means no authentication.
type etcdUser struct{ name, password string }

// login returns a client that is authenticated as the etcd user.
func (ns *namespace) login(address string, config *tls.Config, user etcdUser) *clientv3.Client {
	ns.t.Helper()
	var client *clientv3.Client
	eventually(ns.t, mediumTimeout, user.name+" logs in", func(context.Context) (err error) {
		client, err = tryLogin(address, config, user)
		return err
	})
	ns.t.Cleanup(func() { _ = client.Close() })
	return client
}

func tryLogin(address string, config *tls.Config, user etcdUser) (*clientv3.Client, error) {
	c := clientv3.Config{
		Endpoints: []string{"http://" + address}, TLS: config, Username: user.name, Password: user.password, DialTimeout: callTimeout, Logger: zap.NewNop(),
	}
	if config != nil {
		c.Endpoints, c.DialOptions = []string{"https://" + address}, []grpc.DialOption{grpc.WithAuthority(config.ServerName)}
	}
	return clientv3.New(c)
}

// migrationWriters write continuously through a client that can be switched, and record the acknowledged writes.
type migrationWriters struct {
	t    *testing.T
	etcd atomic.Pointer[clientv3.Client]
	mu   sync.Mutex
	keys map[string]string
	stop func()
}

func startMigrationWriters(t *testing.T, etcd *clientv3.Client) *migrationWriters {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	var writers sync.WaitGroup
	m := &migrationWriters{t: t, keys: map[string]string{}, stop: func() { cancel(); writers.Wait() }}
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

// write attempts one put. A failed put may still have been applied, so its key is not checked later.
func (m *migrationWriters) write(ctx context.Context, key string) {
	value := fmt.Sprint(time.Now().UnixNano())
	putCtx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if _, err := m.etcd.Load().Put(putCtx, key, value); err == nil {
		m.mu.Lock()
		m.keys[key] = value
		m.mu.Unlock()
	}
	select {
	case <-time.After(10 * time.Millisecond): // leave CPU time for other tests
	case <-ctx.Done():
	}
}

func (m *migrationWriters) switchClient(etcd *clientv3.Client) { m.etcd.Store(etcd) }

func (m *migrationWriters) ackedKeys() map[string]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.keys)
}

// waitForWrites waits until count more writes are acknowledged.
func (m *migrationWriters) waitForWrites(count int) {
	m.t.Helper()
	before := len(m.ackedKeys())
	eventually(m.t, mediumTimeout, fmt.Sprintf("%d more writes are acknowledged", count), func(context.Context) error {
		if n := len(m.ackedKeys()) - before; n < count {
			return fmt.Errorf("only %d are acknowledged", n)
		}
		return nil
	})
}

// verify stops the writers and checks that etcd has every acknowledged write.
func (m *migrationWriters) verify(etcd *clientv3.Client) {
	m.t.Helper()
	m.stop()
	got, err := etcd.Get(callContext(m.t), "/app/", clientv3.WithPrefix())
	must(m.t, err)
	found := map[string]string{}
	for _, kv := range got.Kvs {
		found[string(kv.Key)] = string(kv.Value)
	}
	acked, lost := m.ackedKeys(), 0
	for key, value := range acked {
		if found[key] != value {
			lost++
		}
	}
	if lost > 0 {
		promise.Broken(m.t, "%d of %d acknowledged writes are missing", lost, len(acked))
	}
}
