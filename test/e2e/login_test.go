//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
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

// addUsers enables authentication as the Bitnami chart and its users would: root has all permissions, and app can read
// and write under /app/.
func addUsers(t *testing.T, etcd *clientv3.Client, root, app etcdUser) {
	t.Helper()
	ctx := callContext(t)
	for _, step := range []func() error{
		func() error { _, err := etcd.UserAdd(ctx, root.name, root.password); return err },
		func() error { _, err := etcd.UserGrantRole(ctx, root.name, "root"); return err },
		func() error { _, err := etcd.RoleAdd(ctx, "app"); return err },
		func() error {
			_, err := etcd.RoleGrantPermission(ctx, "app", "/app/", clientv3.GetPrefixRangeEnd("/app/"), clientv3.PermissionType(clientv3.PermReadWrite))
			return err
		},
		func() error { _, err := etcd.UserAdd(ctx, app.name, app.password); return err },
		func() error { _, err := etcd.UserGrantRole(ctx, app.name, "app"); return err },
		func() error { _, err := etcd.AuthEnable(ctx); return err },
	} {
		if err := step(); err != nil && !strings.Contains(err.Error(), "already") {
			t.Fatal(err)
		}
	}
}
