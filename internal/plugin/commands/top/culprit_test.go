package top

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realmember"
	"github.com/quorate/quorate/test/tier"
)

// application is one pod with a user and a prefix of its name.
type application struct {
	name string
	// start runs once, and step in a loop with a pause. Either may be nil.
	start, step func(context.Context, *clientv3.Client) error
	pause       time.Duration
}

func newOrdinaryApplication(name string) application {
	key := "/" + name + "/state"
	return application{
		name: name, pause: 100 * time.Millisecond,
		start: func(ctx context.Context, c *clientv3.Client) error {
			c.Watch(ctx, key)
			_, err := c.Grant(ctx, 600)
			return err
		},
		step: func(ctx context.Context, c *clientv3.Client) error {
			_, err := c.Txn(ctx).Then(clientv3.OpPut(key, "v"), clientv3.OpGet(key)).Commit()
			return err
		},
	}
}

var culprits = []application{
	{name: "lists", start: fillLists, step: func(ctx context.Context, c *clientv3.Client) error {
		return errorOf(c.Get(ctx, "/lists/", clientv3.WithPrefix()))
	}},
	{name: "hot", pause: time.Millisecond, step: func(ctx context.Context, c *clientv3.Client) error {
		return errorOf(c.Get(ctx, "/hot/counter", clientv3.WithSerializable()))
	}},
	{name: "watches", start: func(ctx context.Context, c *clientv3.Client) error {
		for i := range 400 {
			c.Watch(ctx, fmt.Sprint("/watches/", i))
		}
		return nil
	}},
	{name: "leases", pause: 100 * time.Millisecond, step: func(ctx context.Context, c *clientv3.Client) error { return errorOf(c.Grant(ctx, 600)) }},
}

func errorOf[T any](_ T, err error) error { return err }

func fillLists(ctx context.Context, c *clientv3.Client) error {
	puts := make([]clientv3.Op, 5000)
	for i := range puts {
		puts[i] = clientv3.OpPut(fmt.Sprint("/lists/", i), strings.Repeat("x", 1<<10))
	}
	for batch := range slices.Chunk(puts, 100) {
		if _, err := c.Txn(ctx).Then(batch...).Commit(); err != nil {
			return err
		}
	}
	return nil
}

// connect returns the client of an application, which sends from the address of its pod.
func (a application) connect(t *testing.T, cluster *realmember.Cluster, address string) *clientv3.Client {
	config, err := cluster.ClientTLS(a.name)
	plugintest.Must(t, err)
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
	dial := func(ctx context.Context, to string) (net.Conn, error) { return dialer.DialContext(ctx, "tcp", to) }

	c, err := clientv3.New(clientv3.Config{
		Endpoints: cluster.Endpoints, TLS: config, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithContextDialer(dial)},
	})
	plugintest.Must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func (a application) run(ctx context.Context, t *testing.T, c *clientv3.Client) {
	for ; a.step != nil && ctx.Err() == nil; time.Sleep(a.pause) {
		if err := a.step(ctx, c); err != nil && ctx.Err() == nil {
			t.Errorf("%s: %v", a.name, err)
			return
		}
	}
}

func enableAuthentication(t *testing.T, root *clientv3.Client, applications []application) {
	must := func(_ any, err error) { plugintest.Must(t, err) }
	for _, a := range append(applications, application{name: "root"}) {
		prefix := "/" + a.name + "/"
		must(root.UserAddWithOptions(t.Context(), a.name, "", &clientv3.UserAddOptions{NoPassword: true}))
		must(root.RoleAdd(t.Context(), a.name))
		must(root.RoleGrantPermission(t.Context(), a.name, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite)))
		must(root.UserGrantRole(t.Context(), a.name, a.name))
	}
	must(root.AuthEnable(t.Context()))
}

// TestTopNamesTheCulprit runs four heavy clients among ten ordinary ones, all at once and over three members.
func TestTopNamesTheCulprit(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds)
	applications := slices.Clone(culprits)
	for i := range 10 {
		applications = append(applications, newOrdinaryApplication(fmt.Sprint("ordinary-", i)))
	}

	for name, isAuthenticated := range map[string]bool{"without authentication": false, "with authentication": true} {
		t.Run(name, func(t *testing.T) {
			cluster, err := realmember.Start(t.Context(), t.TempDir(), 3)
			t.Cleanup(cluster.Close)
			if plugintest.Must(t, err); isAuthenticated {
				enableAuthentication(t, cluster.Etcd, applications)
			}

			var pods []client.Object
			var running sync.WaitGroup
			ctx, stop := context.WithCancel(t.Context())
			defer running.Wait()
			defer stop()
			for i, a := range applications {
				address := fmt.Sprint("127.0.7.", i+1)
				pods = append(pods, &corev1.Pod{Namespace: "apps", Name: a.name + "-pod", Status: corev1.PodStatus{PodIP: address}})
				c := a.connect(t, cluster, address)
				if a.start != nil {
					plugintest.Must(t, a.start(ctx, c))
				}
				running.Go(func() { a.run(ctx, t, c) })
			}

			etcd, err := keyspace.Open(ctx, keyspace.Target{Endpoints: cluster.Endpoints, TLS: cluster.Target.TLS})
			plugintest.Must(t, err)
			defer etcd.Close()
			awaitCulprits(t, newReader(newSession(t, nil, pods...), newCluster(), etcd))
		})
	}
}

// awaitCulprits waits until each culprit is first in its column, which the first requests of the others can delay.
func awaitCulprits(t *testing.T, r *reader) {
	const want = `time: lists, apps/lists-pod, /lists/
read: lists, apps/lists-pod, /lists/
requests: hot, apps/hot-pod, /hot/counter
watches: watches, apps/watches-pod, /watches/
leases: leases, apps/leases-pod
`
	var got string
	for deadline := time.Now().Add(time.Minute); got != want; time.Sleep(200 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("got:\n%swant:\n%s", got, want)
		}

		got = ""
		for _, name := range []string{"time", "read", "requests", "watches", "leases"} {
			sortBy, _ := findColumn(name)
			report, err := r.read(t.Context(), sortBy, 1)
			plugintest.Must(t, err)
			if got += fmt.Sprintf("%s: %s, %s", name, report.Users[0].User, report.Clients[0].Pod); name != "leases" {
				got += ", " + report.Prefixes[0].Prefix
			}
			if got += "\n"; name == "watches" && report.Users[0].Watches != 400 {
				got += fmt.Sprintln(report.Users[0].Watches, "watches")
			}
		}
	}

	var out strings.Builder
	plugintest.Must(t, show(t.Context(), &out, r, options{sort: "time", rows: 5}))
	t.Log(out.String())
}
