//go:build page

package page

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/realetcd"
)

// TestUserLoad verifies that the list of users shows the limits and the load that a real member counts.
func TestUserLoad(t *testing.T) {
	const orders = "quorate-orders-5b1f0c0e-3f55-4c39-9d8e-0d6a3f1f7c11"
	a := startAgent(t, newestLine)
	admin, ctx := a.etcd, t.Context()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(admin.UserAdd(ctx, orders, realetcd.Password))
	for _, role := range append(etcd.UserLimits{RequestsPerSecond: 100, WrittenBytesPerSecond: 4 << 10, SpaceBytes: 1 << 20}.RoleNames(), orders) {
		must(admin.RoleAdd(ctx, role))
		must(admin.UserGrantRole(ctx, orders, role))
	}
	must(admin.RoleGrantPermission(ctx, orders, "/orders/", "/orders0", clientv3.PermissionType(clientv3.PermReadWrite)))
	must(admin.MemberAddAsLearner(ctx, []string{"http://127.0.0.1:1"})) // This member never reports.
	realetcd.EnableAuthWithReader(t, admin, "idle", "/prices/")

	client, err := clientv3.New(clientv3.Config{Endpoints: a.plaintextEndpoints(), Username: orders, Password: realetcd.Password, Logger: zap.NewNop()})
	must(nil, err)
	var writer sync.WaitGroup
	t.Cleanup(func() {
		writer.Wait()
		_ = client.Close()
	})
	client.Watch(ctx, "/orders/a")
	client.Watch(ctx, "/orders/b")
	writer.Go(func() {
		for ticks := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-ticks {
			_, _ = client.Put(ctx, "/orders/1", strings.Repeat("x", 16<<10)) // The limit refuses most of these.
		}
	})

	password := filepath.Join(t.TempDir(), "password")
	must(nil, os.WriteFile(password, []byte(realetcd.Password), 0o600))
	b := browsePlugin(t, "--endpoints", a.plaintextEndpoints()[0], "--etcd-user", "root", "--etcd-password-file", password)
	b.Click("Users")
	b.WaitForText("100 requests and 4.0 KiB of writes per second on each member; 1.0 MiB of space", "The load is incomplete")
	const firstRowJS = `document.querySelector('.users tbody tr').innerText`
	b.WaitUntil("the first user has no load", `/^idle.*\s0 ms\/s\s+0\/s\s+0 B\/s\s+0 B\/s\s+0\s+0$/s.test(`+firstRowJS+`)`)
	b.Click("Written")
	b.WaitUntil("the busiest user is first", `/^orders.* ms\/s\s+[1-9][\d.]*\/s\s+0 B\/s\s+[\d.]+ KiB\/s\s+2\s+[1-9][\d,]*$/s.test(`+firstRowJS+`)`)
	b.WaitUntil("the limits are not shown as a role", `!`+firstRowJS+`.includes('Roles')`)
	b.checkScreen("users-load")
}
