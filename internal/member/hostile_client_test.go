package member

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/server"
)

// TestHostileClient verifies that a client can neither harm a member nor reach beyond its prefix.
func TestHostileClient(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T, *sharedMember){
		"requests that etcd mishandles": testMishandledRequests,
		"expensive transactions":        testExpensiveTransactions,
		"rewritten values":              testRewrittenValues,
		"large messages":                testLargeMessages,
		"other prefixes":                testOtherPrefixes,
		"deleted user":                  testDeletedUser,
		"changed password":              testChangedPassword,
		"locks":                         testLocksOfNeighbours,
		"leases":                        testLeasesOfNeighbours,
	} {
		for transport, plaintext := range map[string]bool{"mtls": false, "plaintext": true} {
			t.Run(name+"/"+transport, func(t *testing.T) {
				t.Parallel()
				m := newSharedMemberOver(t, plaintext)
				test(t, m)
				putKey(t, m.green, "/green/last", "still served")
			})
		}
	}
}

// sharedMember has authentication, and two users with the prefixes /blue/ and /green/. They have certificates, or tokens over plaintext.
type sharedMember struct {
	*pod
	ctx               context.Context
	root, blue, green *clientv3.Client
}

func newSharedMember(t *testing.T) *sharedMember { return newSharedMemberOver(t, false) }

func newSharedMemberOver(t *testing.T, plaintext bool, change ...func(*server.Config)) *sharedMember {
	p := newSingleMember(t, append(change, withCheapPasswords)...)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	m := &sharedMember{pod: p, ctx: ctx, root: p.etcd()}
	waitFor(t, "etcd's last own proposal", func() bool {
		return fmt.Sprint(p.member.View().Server.Server.ClusterVersion()) == etcdline.BinaryVersion().Line()+".0"
	})
	p.enablePasswords()
	p.plaintext = plaintext
	m.blue, m.green = m.addUser("blue"), m.addUser("green")
	return m
}

func (m *sharedMember) addUser(name string) *clientv3.Client {
	m.succeed(m.root.UserAdd(m.ctx, name, "secret"))
	m.succeed(m.root.RoleAdd(m.ctx, name))
	m.succeed(m.root.UserGrantRole(m.ctx, name, name))
	m.succeed(m.root.RoleGrantPermission(m.ctx, name, "/"+name+"/", "/"+name+"0", clientv3.PermissionType(clientv3.PermReadWrite)))
	config := clientv3.Config{TLS: m.tlsOf(name)}
	if m.plaintext {
		config.DialOptions = []grpc.DialOption{grpc.WithPerRPCCredentials(defaultToken(m.logInOnce(name)))}
	}
	return newEtcdClient(m.t, config, m.pod)
}

// defaultToken is sent with each call that has no token of its own.
type defaultToken string

func (defaultToken) RequireTransportSecurity() bool { return false }

func (d defaultToken) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	if own, _ := metadata.FromOutgoingContext(ctx); len(own["token"]) > 0 {
		return map[string]string{}, nil
	}
	return map[string]string{"token": string(d)}, nil
}

// tlsOf returns the configuration with a user's certificate, or nil for plaintext.
func (m *sharedMember) tlsOf(name string) *tls.Config {
	if m.plaintext {
		return nil
	}
	return m.cas.client.clientTLS(name)
}

// overPlaintext returns the first text for plaintext, and the second for TLS.
func (m *sharedMember) overPlaintext(plaintext, withTLS string) string {
	if m.plaintext {
		return plaintext
	}
	return withTLS
}

// webClient returns an HTTP client that has not logged in. With TLS, it has the certificate of a user.
func (m *sharedMember) webClient(name string) *httpClient {
	if m.plaintext {
		return m.httpClients()["HTTP/1.1"]
	}
	c := m.httpClients()["HTTP/2.0"]
	c.http.Transport.(*http.Transport).TLSClientConfig.Certificates = m.cas.client.clientTLS(name).Certificates
	return c
}

// requireRefused checks that a request fails with text, and adds nothing to the log.
func (m *sharedMember) requireRefused(text string, send func() error) {
	m.t.Helper()
	e := m.member.View().Server.Server
	before := e.CommittedIndex()
	if err := send(); err == nil || !strings.Contains(err.Error(), text) {
		m.t.Errorf("got %v, want %q", err, text)
	}
	if e.CommittedIndex() != before {
		m.t.Errorf("a request that should fail with %q was proposed", text)
	}
}

func (m *sharedMember) do(c *clientv3.Client, op clientv3.Op) func() error {
	return func() error { return tryOp(m.ctx, c, op) }
}

func (m *sharedMember) invoke(c *clientv3.Client, method string, request any) func() error {
	return func() error { return c.ActiveConnection().Invoke(m.ctx, method, request, &emptypb.Empty{}) }
}

func txnOf(operations ...clientv3.Op) clientv3.Op { return clientv3.OpTxn(nil, operations, nil) }

func repeated[T any](count int, element T) []T { return slices.Repeat([]T{element}, count) }

// rawMessage has an encoding that no client library would produce.
func rawMessage(fields ...[]byte) *emptypb.Empty {
	message := &emptypb.Empty{}
	message.ProtoReflect().SetUnknown(slices.Concat(fields...))
	return message
}

func rawField(number protowire.Number, content ...[]byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), slices.Concat(content...))
}

func testMishandledRequests(t *testing.T, m *sharedMember) {
	revision := putKey(t, m.root, "k", "v")
	put, deleteAll := clientv3.OpPut("k", "v", clientv3.WithIgnoreLease()), clientv3.OpDelete("", clientv3.WithPrefix())
	for _, txn := range []clientv3.Op{
		txnOf(deleteAll, put), txnOf(deleteAll, clientv3.OpPut("k", "v")), txnOf(txnOf(deleteAll), put), txnOf(txnOf(put), txnOf(clientv3.OpDelete("k"))),
	} {
		m.requireRefused("duplicate key given in txn request", m.do(m.root, txn))
	}
	must(t, m.do(m.root, txnOf(clientv3.OpTxn(nil, []clientv3.Op{put}, []clientv3.Op{deleteAll}), clientv3.OpDelete("l", clientv3.WithFromKey())))())
	web := m.webClient("root")
	web.logIn("root")
	web.requireRefusal("/v3/kv/txn", `{"success": [{"request_delete_range": {"key": "aw==", "range_end": "AA=="}}, {"request_put": {"key": "aw=="}}]}`,
		"duplicate key")

	m.requireRefused("invalid sort option", m.invoke(m.blue, "/etcdserverpb.KV/Range", &pb.RangeRequest{Key: []byte("/blue/"), SortTarget: 99}))
	m.requireRefused("unknown", m.invoke(m.root, "/etcdserverpb.Maintenance/Alarm", &pb.AlarmRequest{Action: 99}))
	m.requireRefused("UTF-8", m.invoke(m.blue, "/etcdserverpb.Auth/UserGet", rawMessage(rawField(1, []byte{0xff}))))
	m.requireRefused("invalid downgrade target",
		m.invoke(m.root, "/etcdserverpb.Maintenance/Downgrade", &pb.DowngradeRequest{Action: pb.DowngradeRequest_ENABLE, Version: "3.4"}))
	if send := m.do(m.root, txnOf(put, clientv3.OpGet("k", clientv3.WithRev(revision)))); etcdline.BinaryVersion().Minor < 7 {
		m.requireRefused("read in a separate request", send)
	} else {
		must(t, send())
	}
}

func testExpensiveTransactions(t *testing.T, m *sharedMember) {
	var puts, gets, lists []clientv3.Op
	var comparisons []clientv3.Cmp
	for i := range 128 {
		key := fmt.Sprintf("/blue/%03d", i)
		puts, gets = append(puts, clientv3.OpPut(key, "v")), append(gets, clientv3.OpGet(key))
		lists, comparisons = append(lists, clientv3.OpGet(key, clientv3.WithPrefix())), append(comparisons, clientv3.Compare(clientv3.Version(key), "=", 0))
	}
	for _, honest := range []clientv3.Op{clientv3.OpTxn(comparisons, puts, gets), txnOf(lists...), txnOf(puts[0], txnOf(lists[:4]...))} {
		must(t, m.do(m.blue, honest)())
	}
	compareAll := clientv3.Compare(clientv3.Version("/blue/"), ">", 0).WithPrefix()
	for _, c := range []struct {
		refusal string
		txn     clientv3.Op
	}{
		{"too many operations", txnOf(repeated(40, txnOf(repeated(40, txnOf())...))...)},
		{"too many operations", txnOf(repeated(40, clientv3.OpTxn(comparisons[:40], nil, nil))...)},
		{"at most 8 times", clientv3.OpTxn(repeated(9, compareAll), puts[:1], nil)},
		{"at most 8 times", txnOf(repeated(9, clientv3.OpGet("/blue/", clientv3.WithPrefix()))...)},
		{"at most 8 times", txnOf(repeated(9, gets[0])...)},
	} {
		m.requireRefused(c.refusal, m.do(m.blue, c.txn))
		must(t, m.do(m.root, c.txn)())
	}
	deep := puts[0]
	for range 16 {
		deep = txnOf(deep)
	}
	must(t, m.do(m.blue, deep)())
	m.requireRefused("too many operations", m.do(m.root, txnOf(deep)))
	wide := txnOf(repeated(30, txnOf(repeated(30, txnOf(repeated(30, txnOf(repeated(5, txnOf())...))...))...))...)
	m.requireRefused("too many operations", m.do(m.root, wide))
}

func testRewrittenValues(t *testing.T, m *sharedMember) {
	var rewrites []clientv3.Op
	for _, key := range []string{"/blue/a", "/blue/b"} {
		putKey(t, m.blue, key, largeValue)
		rewrites = append(rewrites, clientv3.OpPut(key, "", clientv3.WithIgnoreValue()))
	}
	m.requireRefused("request is too large", m.do(m.blue, txnOf(rewrites...)))
	must(t, m.do(m.blue, txnOf(rewrites[0]))())
}

// endlessValue is the content of a JSON string. It ends only long after the member should have refused it.
type endlessValue struct {
	t    *testing.T
	sent int
}

func (v *endlessValue) Read(b []byte) (int, error) {
	if v.sent += len(b); v.sent > 64<<20 {
		v.t.Error("the member has read 64 MiB of one message")
		return 0, io.EOF
	}
	return copy(b, strings.Repeat("A", len(b))), nil
}

func testLargeMessages(t *testing.T, m *sharedMember) {
	user := m.webClient("blue")
	user.logIn("blue")
	user.requireOK("/v3/kv/put", `{"key": "L2JsdWUv", "value": "`+strings.Repeat("A", 2_090_000)+`"}`, "revision")
	user.requireRefusal("/v3/kv/txn", strings.Repeat(`{"success":[{"request_txn":`, 1000), "too many operations")
	endless := func() io.Reader { return io.MultiReader(strings.NewReader(`{"key": "`), &endlessValue{t: t}) }
	for token, want := range map[string]string{user.token: "request is too large", "": "user name is empty", "expired": "invalid auth token"} {
		for _, path := range []string{"/v3/kv/put", "/v3beta/watch", "/v3/lease/keepalive"} {
			request, err := http.NewRequestWithContext(m.ctx, http.MethodPost, user.url+path, endless())
			must(t, err)
			if token != "" {
				request.Header.Set("Authorization", token)
			}
			response, err := user.http.Do(request)
			must(t, err)
			if text, _ := io.ReadAll(response.Body); !strings.Contains(string(text), want) {
				t.Errorf("%s: got %s %s, want %s", path, response.Status, text, want)
			}
			_ = response.Body.Close()
		}
	}

	socket := m.openWebSocket(m.tlsOf("blue"), "/v3/lease/keepalive", user.token)
	for range 5 { // The limit applies to each message.
		must(t, socket.WriteMessage(websocket.TextMessage, []byte(`{"ID": 1`+strings.Repeat(" ", 1<<20)+`}`)))
		if _, text, err := socket.ReadMessage(); !strings.Contains(string(text), "result") {
			t.Fatalf("the WebSocket has %s, %v", text, err)
		}
	}
	message, err := socket.NextWriter(websocket.TextMessage)
	must(t, err)
	_, _ = io.Copy(message, endless())
	if _, text, err := socket.ReadMessage(); !strings.Contains(string(text), "request is too large") {
		t.Errorf("the WebSocket has %s, %v", text, err)
	}

	for _, protocols := range [][]string{{"h2"}, {"h2", "http/1.1"}} {
		config, transport := m.tlsOf("blue"), insecure.NewCredentials()
		if config != nil {
			config.NextProtos = protocols
			transport = credentials.NewTLS(config)
		}
		conn, loggedIn := etcdClientWithTLS(t, config, m.pod).ActiveConnection(), m.logIn("blue")
		stream, err := conn.NewStream(metadata.AppendToOutgoingContext(loggedIn, "padding", strings.Repeat("x", 1<<20)), &grpc.StreamDesc{},
			"/etcdserverpb.Maintenance/Status")
		if err == nil && stream.SendMsg(&pb.StatusRequest{}) == nil && stream.RecvMsg(&pb.StatusResponse{}) == nil {
			t.Errorf("%v: a header of 1 MiB is accepted", protocols)
		}
		raw, err := grpc.NewClient(m.host+":2379", grpc.WithNoProxy(), grpc.WithTransportCredentials(transport))
		must(t, err)
		m.succeed(pb.NewMaintenanceClient(raw).Status(metadata.AppendToOutgoingContext(loggedIn, "client-api-version", "chosen-label"), &pb.StatusRequest{}))
		must(t, raw.Close())
	}
	if strings.Contains(user.requireOK("/metrics", "", "client_api_version"), "chosen-label") {
		t.Error("a client can add metrics")
	}
}

func testOtherPrefixes(t *testing.T, m *sharedMember) {
	putKey(t, m.green, "/green/k", "secret")
	key, response := rawField(1, []byte("/blue/")), &pb.TxnResponse{}
	compareAbsent := rawField(1, rawField(3, []byte("/blue/")), rawField(64))
	must(t, m.blue.ActiveConnection().Invoke(m.ctx, "/etcdserverpb.KV/Txn", rawMessage(compareAbsent, rawField(2, rawField(1, key, rawField(2)))), response))
	read := &pb.RangeResponse{}
	must(t, m.blue.ActiveConnection().Invoke(m.ctx, "/etcdserverpb.KV/Range", rawMessage(key, rawField(2)), read))
	if !response.Succeeded || strings.Contains(fmt.Sprint(response, read), "green") {
		t.Errorf("an empty range end reveals other keys: %v, %v", response, read)
	}
	for _, op := range []clientv3.Op{
		clientv3.OpPut("/green/k", "v"), clientv3.OpDelete("/blue/", clientv3.WithFromKey()), txnOf(txnOf(clientv3.OpDelete("/green/k"))),
		txnOf(clientv3.OpPut("/blue/k", "v"), clientv3.OpGet("/green/k")),
	} {
		m.requireRefused("permission denied", m.do(m.blue, op))
	}
	for _, method := range []string{"/v3lockpb.Lock/Lock", "/v3lockpb.Lock/Unlock", "/v3electionpb.Election/Campaign", "/etcdserverpb.Auth/UserAdd"} {
		m.requireRefused("permission denied", m.invoke(m.blue, method, rawMessage(rawField(1, []byte("/green/k")))))
	}
	web := m.webClient("blue")
	web.requireRefusal("/debug/vars", "", m.overPlaintext("user name is empty", "permission denied"))
	web.logIn("blue")
	web.requireRefusal("/debug/vars", "", "permission denied")
}
