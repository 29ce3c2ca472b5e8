package member

import (
	"context"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestSimpleTokenAfterRestore verifies that a running client logs in again after a restore, which lowers the raft index
// below the one in its token.
func TestSimpleTokenAfterRestore(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	p.enablePasswords()
	for range 30 {
		putKey(t, p.etcd(), "k", "v")
	}
	web := p.httpClients()["HTTP/1.1"]
	web.logIn("root")
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{p.config.ClientURL}, TLS: p.cas.client.clientTLS(""), Username: "root", Password: "secret",
		Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithNoProxy()}})
	must(t, err)
	defer func() { _ = c.Close() }()

	snapshot, restored := takeSnapshot(t, p), []*pod{newPod(t, p.cas, "demo-0")}
	restored[0].start()
	restored[0].awaitState(memberapi.StateWaiting)
	restoreInto(t, restored, restored, snapshot, snapshot.restoreOptions())
	must(t, p.stop())
	c.SetEndpoints(restored[0].config.ClientURL)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // With the race detector, each login takes seconds.
	defer cancel()
	_, err = c.Get(ctx, "k")
	must(t, err)
	moved := restored[0].httpClients()["HTTP/1.1"]
	moved.token = web.token
	moved.requireRefusal("/v3/kv/put", `{"key":"aw=="}`, "invalid auth token")
	moved.requireRefusal("/v3/watch", `{"create_request":{"key":"aw=="}}`, "invalid auth token")
}

// TestLongAuthNames verifies that a name which etcd's database cannot store does not reach the log.
func TestLongAuthNames(t *testing.T) {
	t.Parallel()
	c := newSingleMember(t).httpClients()["HTTP/1.1"]
	for _, path := range []string{"/v3/auth/user/add", "/v3/auth/role/add"} {
		c.requireRefusal(path, `{"name":"`+strings.Repeat("n", 32<<10+1)+`"}`, "too large")
		c.requireOK(path, `{"name":"`+strings.Repeat("n", 32<<10)+`"}`, "revision")
	}
}
