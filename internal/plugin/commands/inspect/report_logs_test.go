package inspect

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/test/realetcd"
)

// logOfSlowEtcd returns the debug log of an etcd for which each request is slow. All its keys and values contain "private".
func logOfSlowEtcd(t *testing.T) string {
	dir, m := t.TempDir(), realetcd.New(t, "demo-0")
	file := filepath.Join(dir, "log")
	m.Configure = func(c *embed.Config) {
		c.LogLevel, c.LogOutputs, c.WarningApplyDuration = "debug", []string{file}, time.Nanosecond
	}
	m.Start(t, dir, embed.ClusterStateFlagNew, m.Name+"="+m.PeerURL)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{m.ClientURL}, Logger: zap.NewNop()})
	must(c, err)
	defer func() { _ = c.Close() }()
	for m.Server.ClusterVersion() == nil { // While etcd stores the version, a request would wait before its trace begins.
		time.Sleep(10 * time.Millisecond)
	}
	ctx, tx := t.Context(), m.Server.Backend().BatchTx()
	tx.LockOutsideApply()
	time.AfterFunc(time.Second, tx.Unlock) // etcd logs a trace only for a request that takes 100 ms.
	must(c.Put(ctx, "/private/\"a\"", "private"))
	must(c.Get(ctx, "/private/", clientv3.WithPrefix()))
	must(c.Txn(ctx).If(clientv3.Compare(clientv3.Value("/private/b"), "=", "private")).Else(clientv3.OpPut("/private/b", "private")).Commit())
	must(c.Delete(ctx, "/private/b", clientv3.WithPrevKV()))
	must(c.RoleAdd(ctx, "app"))
	must(c.RoleGrantPermission(ctx, "app", "/private/", "/private0", clientv3.PermissionType(clientv3.PermRead)))
	must(c.RoleRevokePermission(ctx, "app", "/private/", "/private0"))
	if _, err := c.Put(ctx, "/private/c", "private", clientv3.WithLease(1)); err == nil {
		t.Fatal("a put with an unknown lease succeeds")
	}
	m.Close()
	log, err := os.ReadFile(file)
	must(log, err)
	return string(log)
}

// TestRedactLog verifies that the log of a real etcd loses its keys, also where it is cut, and still tells what happened.
func TestRedactLog(t *testing.T) {
	t.Parallel()
	log := logOfSlowEtcd(t)
	for _, field := range []string{`"request":"`, `"detail":"{key:/private`, `"request content":"key:`, `"key":"/private`} {
		if !strings.Contains(log, field) {
			t.Fatalf("etcd's log has no %s", field)
		}
	}
	var input strings.Builder
	for line := range strings.Lines(log) {
		input.WriteString("2026-12-22T20:00:01.5Z " + line)
		if i := strings.Index(line, "private"); i >= 0 {
			input.WriteString(line[i:] + line[:i+len("private")] + "\n")
		}
	}
	input.WriteString(`{"msg":"new","unknown":"private","nested":{"name":"private"},"error":"no \"private\" at \"https://demo-1:2380\""}
panic: bad key "private" or [112 114 105 118 97 116 101]
go.etcd.io/bbolt.(*node).put(0xc000123456, {0x1, 0x2})
`)
	got := string(redactLog([]byte(input.String())))
	for line := range strings.Lines(got) {
		if strings.Contains(line, "private") || strings.Contains(line, "112 114") {
			t.Errorf("a key is left in %s", line)
		}
	}
	for _, part := range []string{
		`2026-12-22T20:00:01.5Z {"level":"warn","ts":"20`, `"msg":"apply request took too long","took":"`, `"expected-duration":"1ns"`, `"error":"lease not found"`,
		`"response type":"/etcdserverpb.KV/Txn"`, "became leader at term", `"local-member-id":"`, `"listen-peer-urls":["http://`, "https://demo-1:2380",
		"panic: bad key", "bbolt.(*node).put(0xc000123456, {0x1, 0x2})",
	} {
		if !strings.Contains(got, part) {
			t.Errorf("the log has lost %s", part)
		}
	}
}
