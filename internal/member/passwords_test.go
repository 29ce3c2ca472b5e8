package member

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

func withOptionalCerts(c *server.Config) { c.OptionalClientCerts = true }

func withJWT(c *server.Config) { c.JWT = true }

// enablePasswords turns authentication on, with the users root and app.
func (p *pod) enablePasswords() {
	c := p.httpClients()["HTTP/1.1"]
	c.requireOK("/v3/auth/user/add", `{"name":"root","password":"secret"}`, "revision")
	c.requireOK("/v3/auth/user/add", `{"name":"app","password":"secret"}`, "revision")
	c.requireOK("/v3/auth/user/grant", `{"user":"root","role":"root"}`, "revision")
	c.requireOK("/v3/auth/enable", `{}`, "revision")
}

func (p *pod) tlsWithoutCert() *tls.Config {
	return &tls.Config{RootCAs: p.cas.client.clientTLS("unused").RootCAs}
}

func (p *pod) httpClientsWithoutCert() map[string]*httpClient {
	clients := p.httpClients()
	for _, c := range clients {
		c.http.Transport.(*http.Transport).TLSClientConfig.Certificates = nil
	}
	return clients
}

func (c *httpClient) logIn(user string) {
	var response struct{ Token string }
	must(c.t, json.Unmarshal([]byte(c.requireOK("/v3/auth/authenticate", `{"name":"`+user+`","password":"secret"}`, "token")), &response))
	c.token = response.Token
}

func (c *httpClient) requireRefusal(path, body, text string) {
	c.t.Helper()
	if status, _, got, err := c.fetch(path, body); err != nil || status < http.StatusBadRequest || !strings.Contains(got, text) {
		c.t.Errorf("%s: got %d %.200s %v, want %s", path, status, got, err, text)
	}
}

// requireAllRefused calls every RPC of this etcd release and the HTTP endpoints without a certificate, except logins and /version.
func (p *pod) requireAllRefused(token, text string) {
	p.t.Helper()
	methods := []string{"/v3lockpb.Lock/Lock", "/v3electionpb.Election/Observe"}
	for name, service := range v3rpc.Server(p.member.View().Server.Server, nil, nil).GetServiceInfo() {
		for _, m := range service.Methods {
			if m.Name != "Authenticate" {
				methods = append(methods, "/"+name+"/"+m.Name)
			}
		}
	}
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(p.t.Context(), "token", token), 20*time.Second)
	defer cancel()
	conn := etcdClientWithTLS(p.t, p.tlsWithoutCert(), p).ActiveConnection()
	for _, method := range methods {
		stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
		must(p.t, err)
		if err := stream.RecvMsg(&pb.StatusResponse{}); err == nil || !strings.Contains(err.Error(), text) {
			p.t.Fatalf("%s: got %v, want %s", method, err, text)
		}
	}
	for _, c := range p.httpClientsWithoutCert() {
		c.token = token
		for _, path := range []string{"/metrics", "/health", "/debug/vars", "/version/../metrics", "/v3/auth/authenticate"} {
			c.requireRefusal(path, "", text)
		}
		for _, path := range []string{"/v3/kv/range", "/v3beta/lease/grant", "/v3/watch", "/v3/auth/status", "/v3/auth/authenticate/../status"} {
			c.requireRefusal(path, "{}", text)
		}
	}
}

// TestPasswordAlone verifies that a client without a certificate is served only with a valid token.
func TestPasswordAlone(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withOptionalCerts)
	p.requireAllRefused("", "authentication is off")
	p.enablePasswords()
	p.requireAllRefused("", "user name is empty")
	p.requireAllRefused("forged.1", "invalid auth token")
	p.requireAllRefused("forged.1000000", "invalid auth token")
	for _, c := range p.httpClientsWithoutCert() {
		c.requireOK("/version", "", "etcdserver")
		c.requireRefusal("/v3/auth/authenticate", `{"name":"root","password":"wrong"}`, "authentication failed")
		c.requireRefusal("/v3/auth/authenticate", strings.Repeat(" ", 5000), "too large")
		c.logIn("app")
		c.requireRefusal("/v3/kv/put", `{"key":"aw=="}`, "permission denied")
		c.logIn("root")
		c.requireOK("/v3/kv/put", `{"key":"aw=="}`, "revision")
	}

	c, err := clientv3.New(clientv3.Config{Endpoints: []string{p.config.ClientURL}, TLS: p.tlsWithoutCert(), Username: "root", Password: "secret",
		Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithNoProxy()}})
	must(t, err)
	defer func() { _ = c.Close() }()
	events := c.Watch(t.Context(), "watched", clientv3.WithCreatedNotify())
	<-events
	for _, interrupt := range []func(){
		func() { _, err = p.control().Drain(t.Context(), drainRequest(p, "drain")); must(t, err) },
		func() { p.restart(); awaitReady(p) }, // The client must log in again.
	} {
		interrupt()
		putKey(t, c, "watched", strings.Repeat("v", 1<<20))
		if r := <-events; len(r.Events) != 1 {
			t.Errorf("the watch did not resume: %d events, %v", len(r.Events), r.Err())
		}
	}

	putKey(t, p.etcd(), "k", "a certificate still names its user")
	if _, err := etcdClientWithTLS(t, p.cas.client.clientTLS("app"), p).Put(t.Context(), "k", "v"); !strings.Contains(fmt.Sprint(err), "permission denied") {
		t.Errorf("with the certificate of app: %v", err)
	}
	forged := p.httpClients()["HTTP/1.1"]
	forged.http.Transport.(*http.Transport).TLSClientConfig.Certificates = newTestCA(t, "clients").clientTLS("root").Certificates
	if _, _, _, err := forged.fetch("/version", ""); err == nil {
		t.Error("a certificate of another CA is accepted")
	}
}

// TestPasswordAloneEndsWithAuth verifies that open streams deliver nothing after authentication is turned off, and
// that a cluster which is restored without authentication refuses these clients.
func TestPasswordAloneEndsWithAuth(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withOptionalCerts, withJWT)
	snapshot := takeSnapshot(t, p)
	p.enablePasswords()
	var token string
	receivers := map[string]func() error{}
	for name, c := range p.httpClientsWithoutCert() {
		c.logIn("root")
		lines := c.watch(t.Context())
		token, receivers[name] = c.token, func() error { return lines.Decode(&struct{}{}) }
	}
	stream, err := pb.NewWatchClient(etcdClientWithTLS(t, p.tlsWithoutCert(), p).ActiveConnection()).
		Watch(metadata.AppendToOutgoingContext(t.Context(), "token", token))
	must(t, err)
	must(t, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("k")}}}))
	receivers["gRPC"] = func() error { _, err := stream.Recv(); return err }
	dialer := websocket.Dialer{TLSClientConfig: p.tlsWithoutCert(), Subprotocols: []string{"Bearer", token}}
	socket, _, err := dialer.DialContext(t.Context(), "wss://"+p.host+":2379/v3/watch", nil)
	must(t, err)
	defer func() { _ = socket.Close() }()
	must(t, socket.WriteMessage(websocket.TextMessage, []byte(`{"create_request":{"key":"aw=="}}`)))
	receivers["WebSocket"] = func() error { return socket.ReadJSON(&struct{}{}) }
	must(t, errors.Join(receivers["gRPC"](), receivers["WebSocket"]()))

	_, err = p.etcd().AuthDisable(t.Context())
	must(t, err)
	putKey(t, p.etcd(), "k", "v")
	for name, receive := range receivers {
		if receive() == nil {
			t.Errorf("%s: the watch goes on", name)
		}
	}
	p.requireAllRefused(token, "authentication is off")

	restored := newCluster(t, 1, withOptionalCerts, withJWT)
	restoreInto(t, restored, restored, snapshot, snapshot.restoreOptions())
	restored[0].requireAllRefused(token, "authentication is off")
}

// TestAnonymousClientsAreLimited verifies the limits on connections and requests before a login, which spare other clients.
func TestAnonymousClientsAreLimited(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withOptionalCerts)
	p.enablePasswords()
	c, config := p.httpClientsWithoutCert()["HTTP/2.0"], p.tlsWithoutCert()
	c.logIn("root")
	lines := c.watch(t.Context())
	ended := make(chan error, 200)
	conn := etcdClientWithTLS(t, config, p).ActiveConnection()
	for range 17 {
		stream, err := conn.NewStream(t.Context(), &grpc.StreamDesc{ClientStreams: true}, "/etcdserverpb.Auth/Authenticate")
		must(t, err)
		go func() { ended <- stream.RecvMsg(&pb.AuthenticateResponse{}) }()
	}
	waitFor(t, "the end of one unfinished login", func() bool { return len(ended) == 1 })
	for range 140 {
		conn, err := tls.Dial("tcp", p.host+":2379", config)
		must(t, err)
		defer func() { _ = conn.Close() }()
		go func() { _, err := io.ReadAll(conn); ended <- err }()
	}
	waitFor(t, "the end of the oldest connections", func() bool { return len(ended) >= 17+140-128 })
	putKey(t, p.etcd(), "k", "v1")
	requireLine(t, lines, `"value":"djE="`)
}

// TestJWT verifies that a token outlives a restart, but not its user, a restore, or the key.
func TestJWT(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withJWT, withOptionalCerts)
	p.enablePasswords()
	app, root := p.httpClientsWithoutCert()["HTTP/1.1"], p.httpClients()["HTTP/1.1"]
	app.logIn("app")
	_, err := p.etcd().UserDelete(t.Context(), "app")
	must(t, err)
	app.requireRefusal("/v3/lease/grant", `{"TTL":60}`, "invalid auth token")
	root.logIn("root")
	p.restart()
	awaitReady(p)
	root.requireOK("/v3/kv/put", `{"key":"aw=="}`, "revision")

	snapshot, restored := takeSnapshot(t, p), []*pod{newPod(t, p.cas, "demo-0", withJWT)}
	restored[0].start()
	restored[0].awaitState(memberapi.StateWaiting)
	restoreInto(t, restored, restored, snapshot, snapshot.restoreOptions())
	c := restored[0].httpClients()["HTTP/1.1"]
	c.token = root.token
	c.requireRefusal("/v3/kv/put", `{"key":"aw=="}`, "invalid auth token")

	must(t, os.WriteFile(p.config.TLSFile("token.key"), []byte(rand.Text()+rand.Text()), 0o600))
	waitFor(t, "the report of the new key", func() bool { return p.report().Trust.TokenKeyChanged })
	p.restart()
	awaitReady(p)
	root.requireRefusal("/v3/kv/put", `{"key":"aw=="}`, "invalid auth token")
	if p.report().Trust.TokenKeyChanged {
		t.Error("the member asks for another restart")
	}
}

// TestJWTRollout verifies that members with JWT accept each other's tokens, and that their logins give no access to a
// member that still has simple tokens.
func TestJWTRollout(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3, withOptionalCerts, func(c *server.Config) { c.JWT = !strings.HasSuffix(string(c.Name), "2") })
	pods[0].enablePasswords()
	first, second := pods[0].httpClients()["HTTP/1.1"], pods[1].httpClients()["HTTP/1.1"]
	first.logIn("root")
	for _, p := range pods {
		waitFor(t, "authentication", p.member.View().Server.Server.AuthStore().IsAuthEnabled)
	}
	second.token = first.token
	second.requireOK("/v3/kv/put", `{"key":"aw=="}`, "revision")
	for path, c := range map[string]*httpClient{"/v3/kv/range": pods[2].httpClients()["HTTP/1.1"], "/metrics": pods[2].httpClientsWithoutCert()["HTTP/1.1"]} {
		for index := range pods[1].member.View().Server.Server.CommittedIndex() {
			c.token = fmt.Sprintf(".%d", index)
			c.requireRefusal(path, `{"key":"aw=="}`, "invalid auth token")
		}
	}
}
