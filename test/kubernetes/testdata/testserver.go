// Package testserver replaces Kubernetes' package of this name. It starts a member with authentication on.
package testserver

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"

	"github.com/quorate/quorate/test/realmember"
)

// NewTestConfig returns the defaults. RunEtcd reads only WatchProgressNotifyInterval, because the tests change nothing else.
func NewTestConfig(testing.TB) *embed.Config { return embed.NewConfig() }

// RunEtcd returns a client of a new member, with the certificate of $QUORATE_TEST_USER. config may be nil.
func RunEtcd(t testing.TB, config *embed.Config) *kubernetes.Client {
	t.Helper()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var settings []string
	if config != nil && config.WatchProgressNotifyInterval > 0 {
		settings = append(settings, "watch-progress-notify-interval="+config.WatchProgressNotifyInterval.String())
	}
	ctx := t.Context()
	cluster, err := realmember.StartWithTinyReads(ctx, t.TempDir(), 1, settings...)
	t.Cleanup(cluster.Close)
	t.Cleanup(func() { logCounters(t) })
	must(nil, err)
	root := cluster.Etcd
	must(root.RoleAdd(ctx, "user"))
	must(root.RoleGrantPermission(ctx, "user", "\x00", "\x00", clientv3.PermissionType(clientv3.PermReadWrite)))
	for _, name := range []string{"root", "user"} {
		must(root.UserAddWithOptions(ctx, name, "", &clientv3.UserAddOptions{NoPassword: true}))
		must(root.UserGrantRole(ctx, name, name))
	}
	must(root.AuthEnable(ctx))

	certificate, err := cluster.ClientTLS(os.Getenv("QUORATE_TEST_USER"))
	must(nil, err)
	client, err := kubernetes.New(clientv3.Config{
		Endpoints: cluster.Endpoints, TLS: certificate, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithNoProxy()},
	})
	must(nil, err)
	t.Cleanup(func() { _ = client.Close() })
	lists := storagetesting.NewKubernetesRecorder(client.Kubernetes)
	client.KV, client.Kubernetes = storagetesting.NewKVRecorder(rootCompactor{client.KV, root}, lists), lists
	return client
}

// logCounters names each counter of the member that is not zero, so that TestKubernetesStorage sees which paths a test has taken.
func logCounters(t testing.TB) {
	families, err := prometheus.DefaultGatherer.Gather()
	if err != nil {
		t.Error(err)
	}
	for _, family := range families {
		if strings.HasPrefix(family.GetName(), "quorate_member_") && family.GetMetric()[0].GetCounter().GetValue() > 0 {
			t.Log("counted", family.GetName())
		}
	}
}

// rootCompactor compacts as root, because etcd allows that to no other user.
type rootCompactor struct {
	clientv3.KV
	root clientv3.KV
}

func (c rootCompactor) Compact(ctx context.Context, revision int64, options ...clientv3.CompactOption) (*clientv3.CompactResponse, error) {
	return c.root.Compact(ctx, revision, options...)
}
