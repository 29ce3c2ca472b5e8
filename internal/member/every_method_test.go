package member

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/test/tier"
)

// jsonPaths lists every method that a member serves, with its path in the JSON API if it has one. Before you add a method, decide in
// filter/permissions.go who may call it.
var jsonPaths = map[string]string{
	"/etcdserverpb.KV/Range":                  "/v3/kv/range",
	"/etcdserverpb.KV/RangeStream":            "",
	"/etcdserverpb.KV/Put":                    "/v3/kv/put",
	"/etcdserverpb.KV/DeleteRange":            "/v3/kv/deleterange",
	"/etcdserverpb.KV/Txn":                    "/v3/kv/txn",
	"/etcdserverpb.KV/Compact":                "/v3/kv/compaction",
	"/etcdserverpb.Watch/Watch":               "/v3/watch",
	"/etcdserverpb.Lease/LeaseGrant":          "/v3/lease/grant",
	"/etcdserverpb.Lease/LeaseRevoke":         "/v3/lease/revoke",
	"/etcdserverpb.Lease/LeaseKeepAlive":      "/v3/lease/keepalive",
	"/etcdserverpb.Lease/LeaseTimeToLive":     "/v3/lease/timetolive",
	"/etcdserverpb.Lease/LeaseLeases":         "/v3/lease/leases",
	"/etcdserverpb.Cluster/MemberAdd":         "/v3/cluster/member/add",
	"/etcdserverpb.Cluster/MemberRemove":      "/v3/cluster/member/remove",
	"/etcdserverpb.Cluster/MemberUpdate":      "/v3/cluster/member/update",
	"/etcdserverpb.Cluster/MemberList":        "/v3/cluster/member/list",
	"/etcdserverpb.Cluster/MemberPromote":     "/v3/cluster/member/promote",
	"/etcdserverpb.Maintenance/Alarm":         "/v3/maintenance/alarm",
	"/etcdserverpb.Maintenance/Status":        "/v3/maintenance/status",
	"/etcdserverpb.Maintenance/Defragment":    "/v3/maintenance/defragment",
	"/etcdserverpb.Maintenance/Hash":          "/v3/maintenance/hash",
	"/etcdserverpb.Maintenance/HashKV":        "/v3/maintenance/hashkv",
	"/etcdserverpb.Maintenance/Snapshot":      "/v3/maintenance/snapshot",
	"/etcdserverpb.Maintenance/MoveLeader":    "/v3/maintenance/transfer-leadership",
	"/etcdserverpb.Maintenance/Downgrade":     "/v3/maintenance/downgrade",
	"/etcdserverpb.Auth/AuthEnable":           "/v3/auth/enable",
	"/etcdserverpb.Auth/AuthDisable":          "/v3/auth/disable",
	"/etcdserverpb.Auth/AuthStatus":           "/v3/auth/status",
	"/etcdserverpb.Auth/Authenticate":         "/v3/auth/authenticate",
	"/etcdserverpb.Auth/UserAdd":              "/v3/auth/user/add",
	"/etcdserverpb.Auth/UserGet":              "/v3/auth/user/get",
	"/etcdserverpb.Auth/UserList":             "/v3/auth/user/list",
	"/etcdserverpb.Auth/UserDelete":           "/v3/auth/user/delete",
	"/etcdserverpb.Auth/UserChangePassword":   "/v3/auth/user/changepw",
	"/etcdserverpb.Auth/UserGrantRole":        "/v3/auth/user/grant",
	"/etcdserverpb.Auth/UserRevokeRole":       "/v3/auth/user/revoke",
	"/etcdserverpb.Auth/RoleAdd":              "/v3/auth/role/add",
	"/etcdserverpb.Auth/RoleGet":              "/v3/auth/role/get",
	"/etcdserverpb.Auth/RoleList":             "/v3/auth/role/list",
	"/etcdserverpb.Auth/RoleDelete":           "/v3/auth/role/delete",
	"/etcdserverpb.Auth/RoleGrantPermission":  "/v3/auth/role/grant",
	"/etcdserverpb.Auth/RoleRevokePermission": "/v3/auth/role/revoke",
	"/v3lockpb.Lock/Lock":                     "/v3/lock/lock",
	"/v3lockpb.Lock/Unlock":                   "/v3/lock/unlock",
	"/v3electionpb.Election/Campaign":         "/v3/election/campaign",
	"/v3electionpb.Election/Proclaim":         "/v3/election/proclaim",
	"/v3electionpb.Election/Leader":           "/v3/election/leader",
	"/v3electionpb.Election/Observe":          "/v3/election/observe",
	"/v3electionpb.Election/Resign":           "/v3/election/resign",
	"/grpc.health.v1.Health/Check":            "",
	"/grpc.health.v1.Health/List":             "",
	"/grpc.health.v1.Health/Watch":            "",
	history.Method:                            "",
	load.Method:                               "",
	history.WritersMethod:                     "",
}

func isPublicMethod(method string) bool {
	return strings.HasSuffix(method, "/Authenticate") || strings.HasPrefix(method, "/grpc.health.")
}

// listMethods returns the methods that are registered with the client port's gRPC server.
func (p *pod) listMethods() map[string]grpc.MethodInfo {
	servers := reflect.ValueOf(p.member.View().Server.Clients).Elem().FieldByName("current").Elem()
	methods := map[string]grpc.MethodInfo{}
	for name, service := range (*grpc.Server)(servers.FieldByName("grpc").UnsafePointer()).GetServiceInfo() {
		for _, method := range service.Methods {
			methods["/"+name+"/"+method.Name] = method
		}
	}
	return methods
}

// TestEveryMethodIsBounded sends each method messages that are too large, calls that never end, and streams that are never read.
// It does not run in parallel, because it measures the heap of the process.
func TestEveryMethodIsBounded(t *testing.T) {
	tier.Declare(t, 11*tier.Seconds)
	m := newSharedMemberOver(t, false, withSettings("max-request-bytes=65536"), func(c *server.Config) { c.CallerMemory = 4 * testShare })
	methods := m.listMethods()
	for method := range methods {
		if _, isKnown := jsonPaths[method]; !isKnown {
			t.Fatalf("%s is new", method)
		}
	}
	for _, name := range []string{"gRPC", "gRPC behind HTTP", "JSON", "JSON over HTTP2", "WebSocket"} {
		path := clientPaths[name]
		t.Run(name+"/large messages", func(t *testing.T) {
			m := m.viewFor(t)
			stranger, user := m.connect(path, "deleted", ""), m.connectAs(path, "blue")
			for method := range methods {
				if path.protocol == "grpc" {
					m.testLargeCalls(stranger, user, method)
				} else if jsonPaths[method] != "" {
					m.testLargeJSON(stranger, user, method)
				}
			}
		})
		if path.protocol == "grpc" {
			t.Run(name+"/unfinished calls", func(t *testing.T) { m.viewFor(t).testUnfinishedCalls(path, methods) })
		}
		t.Run(name+"/unread streams", func(t *testing.T) { m.viewFor(t).testUnreadStreams(path, methods) })
	}
}

func (m *sharedMember) requireText(method, got, want string) {
	m.t.Helper()
	if !strings.Contains(got, want) {
		m.t.Errorf("%s: got %.300s, want %s", method, got, want)
	}
}

func (c *pathClient) callRaw(method string, message []byte) string {
	r, err := c.post(c.m.ctx, method, bytes.NewReader(message))
	must(c.m.t, err)
	text, _ := io.ReadAll(r.Body)
	return fmt.Sprint(string(text), r.Header, r.Trailer, r.Body.Close())
}

func (m *sharedMember) testLargeCalls(stranger, user *pathClient, method string) {
	stranger.header, user.header = gzipHeader, gzipHeader
	want := "permission denied"
	if isPublicMethod(method) {
		want = "request is too large"
	}
	m.requireText(method, stranger.callRaw(method, compressedMessage(5<<10)), want)
	switch got := user.callRaw(method, compressedMessage(600<<10)); {
	case strings.HasSuffix(method, "/Authenticate"):
		m.requireText(method, got, "request is too large")
	case strings.HasSuffix(method, "/Snapshot"): // A stream is refused at its opening.
		m.requireText(method, got, "permission denied")
	default:
		m.requireText(method, got, "after decompression larger than max")
	}
}

func (m *sharedMember) testLargeJSON(stranger, user *pathClient, method string) {
	for _, c := range []*pathClient{stranger, user} {
		size, want := 256<<10, "request is too large"
		if c == stranger {
			if size = 5 << 10; !isPublicMethod(method) {
				want = "user name is empty"
			}
		}
		ctx, cancel := context.WithCancel(m.ctx)
		got, _ := c.open(ctx, "", jsonPaths[method], nil, nil, `{"key":"`+strings.Repeat("A", size))()
		if cancel(); !strings.Contains(got, `"Not Found"`) || !strings.HasSuffix(method, "/HashKV") { // 3.5 has no path for HashKV.
			m.requireText(method, got, want)
		}
	}
}

// testUnfinishedCalls sends unary calls whose messages would take 200 MiB if they were decoded. A stream does not wait for its end.
func (m *sharedMember) testUnfinishedCalls(path clientPath, methods map[string]grpc.MethodInfo) {
	user, stranger, message := m.connectAs(path, "blue"), m.connect(path, "deleted", ""), compressedMessage(500<<10)
	user.header, stranger.header = gzipHeader, gzipHeader
	stranger.callRaw("/etcdserverpb.Maintenance/Status", message)
	user.callRaw("/etcdserverpb.Maintenance/Status", message)
	m.requireHeapBound(64, func() {
		for method, info := range methods {
			for i := 0; i < 4 && !info.IsClientStream; i++ {
				user.startUnfinished(method, bytes.NewReader(message))
				stranger.startUnfinished(method, bytes.NewReader(message))
			}
		}
		waitFor(m.t, "room for a compressed call", func() bool { // A gRPC that does not wait for the end of a call serves them all at once.
			return strings.Contains(user.callRaw("/etcdserverpb.Maintenance/Status", message), "Grpc-Status:[0]")
		})
	})
}

// testUnreadStreams sends requests and reads no response, until the member stops reading too. TestCallerMemory covers large responses.
func (m *sharedMember) testUnreadStreams(path clientPath, methods map[string]grpc.MethodInfo) {
	requests := map[string]struct{ encoded, text string }{
		"/etcdserverpb.Watch/Watch":          {"\x0a\x06\x0a\x01z\x12\x01a", `{"create_request":{"key":"eg==","range_end":"YQ=="}}`},
		"/etcdserverpb.Lease/LeaseKeepAlive": {"\x08\x01", `{"ID":1}`},
	}
	for method, info := range methods {
		if !info.IsClientStream {
			continue
		}
		request, isKnown := requests[method]
		if !isKnown {
			m.t.Fatalf("%s needs a request", method)
		}
		user, target, message := m.connectAs(path, "blue"), jsonPaths[method], request.text+"\n"
		if path.protocol == "grpc" {
			target, message = method, "\x00\x00\x00\x00"+string(rune(len(request.encoded)))+request.encoded
		}
		m.requireHeapBound(40, func() { user.sendWithoutReading(target, []byte(strings.Repeat(message, 500))) })
	}
}

// sendWithoutReading repeats a part of a body until it stalls, or for at most a second.
func (c *pathClient) sendWithoutReading(path string, part []byte) {
	var send func() error
	if c.path.protocol == "websocket" {
		socket := c.m.openWebSocket(c.tls, path, c.token)
		send = func() error { return socket.WriteMessage(websocket.TextMessage, part) }
	} else {
		body, w := io.Pipe()
		context.AfterFunc(c.m.ctx, func() { _ = body.Close() })
		go func() { _, _ = c.post(c.m.ctx, path, body) }() //nolint:bodyclose // The end of the context closes it.
		send = func() error { _, err := w.Write(part); return err }
	}
	var sent atomic.Int64
	go func() {
		for send() == nil {
			sent.Add(1)
		}
	}()
	waitFor(c.m.t, "the first request", func() bool { return sent.Load() > 0 })
	for previous, end := int64(0), time.Now().Add(time.Second); sent.Load() > previous && time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		previous = sent.Load()
	}
}
