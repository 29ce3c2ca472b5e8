package member

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// TestRevokedWatches verifies that a watch delivers nothing that was written after it lost its permission, that it ends even
// without an event, and that the permitted watches of its stream miss nothing.
func TestRevokedWatches(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withSettings("bcrypt-cost=4"))
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	root, app := p.etcd(), etcdClientWithTLS(t, p.cas.client.clientTLS("app"), p)
	succeed := func(_ any, err error) { t.Helper(); must(t, err) }
	watch := func(c *clientv3.Client, prefix string) clientv3.WatchChan {
		w := c.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
		created := <-w
		must(t, created.Err())
		return w
	}
	requireDenied := func(w clientv3.WatchChan) {
		t.Helper()
		if response := <-w; len(response.Events) > 0 || !strings.Contains(fmt.Sprint(response.Err()), "permission denied") {
			t.Fatalf("a revoked watch has the events %v and the error %v", response.Events, response.Err())
		}
	}
	for _, name := range []string{"root", "app"} {
		succeed(root.RoleAdd(ctx, name))
		succeed(root.UserAdd(ctx, name, "password"))
		succeed(root.UserGrantRole(ctx, name, name))
	}
	for _, name := range []string{"a", "b"} {
		succeed(root.RoleGrantPermission(ctx, "app", name+"/", name+"0", clientv3.PermissionType(clientv3.PermRead)))
	}
	everything, kept, narrowed, neverAllowed := watch(root, ""), watch(app, "a/"), watch(app, "b/"), watch(app, "c/")
	succeed(root.AuthEnable(ctx))
	requireDenied(neverAllowed)

	login, err := root.Authenticate(ctx, "app", "password")
	must(t, err)
	web := p.httpClients()["HTTP/1.1"]
	web.token = login.Token
	jsonWatch, err := web.send(ctx, "/v3/watch", `{"create_request": {"key": "Yi8x"}}`) // b/1
	must(t, err)
	defer func() { _ = jsonWatch.Body.Close() }()
	succeed(root.RoleRevokePermission(ctx, "app", "b/", "b0"))
	putKey(t, root, "b/1", "secret")
	putKey(t, root, "a/1", "allowed")
	requireDenied(narrowed)
	if body, err := io.ReadAll(jsonWatch.Body); err != nil || strings.Contains(string(body), "events") || strings.Contains(string(body), "error") {
		t.Errorf("the JSON watch has %s, %v", body, err)
	}
	if len((<-kept).Events) != 1 || len((<-everything).Events) == 0 {
		t.Fatal("a permitted watch missed an event")
	}

	election, err := v3electionpb.NewElectionClient(app.ActiveConnection()).Observe(ctx, &v3electionpb.LeaderRequest{Name: []byte("a")})
	must(t, err)
	succeed(election.Recv())
	succeed(root.UserDelete(ctx, "app"))
	putKey(t, root, "a/1", "secret")
	requireDenied(kept)
	if leader, err := election.Recv(); err == nil {
		t.Errorf("a deleted user observes %v", leader)
	}

	status, err := root.AuthStatus(ctx)
	must(t, err)
	waitFor(t, "the auth revision is reported", func() bool {
		return p.report().Etcd.Auth == etcd.AuthVersion{Enabled: true, Revision: status.AuthRevision}
	})
}
