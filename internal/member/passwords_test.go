package member

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

func withOptionalCerts(c *server.Config) { c.OptionalClientCerts = true }

func withPlaintext(policy memberapi.Plaintext) func(*server.Config) {
	return func(c *server.Config) { c.Plaintext = policy }
}

// runWithoutCertificate runs a test for each way to connect with only a password. setUp makes another member like the first.
func runWithoutCertificate(t *testing.T, test func(t *testing.T, p *pod, setUp func(*server.Config))) {
	for name, setUp := range map[string]func(*server.Config){"tls": withOptionalCerts, "plaintext": withPlaintext(memberapi.PlaintextWithPassword)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newSingleMember(t, setUp, withSettings("bcrypt-cost=4")), setUp)
		})
	}
}

// enablePasswords turns authentication on, with the users root and app.
func (p *pod) enablePasswords() {
	c, ctx := etcdClientWithTLS(p.t, p.cas.client.clientTLS("root"), p), p.t.Context()
	p.succeed(c.UserAdd(ctx, "root", "secret"))
	p.succeed(c.UserAdd(ctx, "app", "secret"))
	p.succeed(c.UserGrantRole(ctx, "root", "root"))
	p.succeed(c.AuthEnable(ctx))
}

// Without commitUserChange, etcd 3.5 finds the first record of root, which has no role, behind the end of its buffer.
func TestUserChangeIsNeverStale(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withCheapPasswords, withSettings("backend-batch-interval=10m"))
	c, ctx := etcdClientWithTLS(t, p.cas.client.clientTLS("root"), p), t.Context()
	p.succeed(c.UserAdd(ctx, "root", "secret"))
	p.succeed(c.UserAdd(ctx, "app", "secret"))
	p.member.View().Server.Server.Backend().ForceCommit() // as this member's timer could
	p.succeed(c.UserGrantRole(ctx, "root", "root"))
	p.succeed(c.AuthEnable(ctx))
	p.succeed(c.UserChangePassword(ctx, "app", "another"))

	written, err := c.Put(ctx, "key", "value")
	must(t, err)
	leases, err := c.Leases(ctx)
	must(t, err)
	if written.Header.Revision != 2 || len(leases.Leases) != 0 {
		t.Errorf("the first write has revision %d, and there are %d leases; want 2 and none", written.Header.Revision, len(leases.Leases))
	}
}

func (p *pod) succeed(_ any, err error) { p.t.Helper(); must(p.t, err) }

// tlsWithoutCert returns nil if the member serves plaintext.
func (p *pod) tlsWithoutCert() *tls.Config {
	if p.config.Plaintext != "" {
		return nil
	}
	return &tls.Config{RootCAs: p.cas.client.clientTLS("unused").RootCAs}
}

// httpClientsWithoutCert use plaintext if the member serves it.
func (p *pod) httpClientsWithoutCert() map[string]*httpClient {
	view := *p
	view.plaintext = p.config.Plaintext != ""
	clients := view.httpClients()
	for _, c := range clients {
		if config := c.http.Transport.(*http.Transport).TLSClientConfig; config != nil {
			config.Certificates = nil
		}
	}
	return clients
}

// openWebSocket connects without TLS if config is nil.
func (p *pod) openWebSocket(config *tls.Config, path, token string) *websocket.Conn {
	p.t.Helper()
	dialer, scheme := websocket.Dialer{TLSClientConfig: config, Subprotocols: []string{"Bearer", token}}, "wss://"
	if config == nil {
		scheme = "ws://"
	}
	socket, _, err := dialer.DialContext(p.t.Context(), scheme+p.host+":2379"+path, nil)
	must(p.t, err)
	p.t.Cleanup(func() { _ = socket.Close() })
	return socket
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

// requireAllRefused calls every RPC of this etcd release and the HTTP endpoints without a certificate, except the public ones.
func (p *pod) requireAllRefused(token, text string) {
	p.t.Helper()
	methods := []string{"/v3lockpb.Lock/Lock", "/v3electionpb.Election/Observe"}
	for name, service := range v3rpc.Server(p.member.View().Server.Server, nil, nil).GetServiceInfo() {
		for _, m := range service.Methods {
			if strings.HasPrefix(name, "etcdserverpb") && m.Name != "Authenticate" && m.Name != "Watch" {
				methods = append(methods, "/"+name+"/"+m.Name)
			}
		}
	}
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	if token != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "token", token)
	}
	conn := p.dialWithoutCert()
	for _, method := range methods {
		stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
		must(p.t, err)
		_, _ = stream.SendMsg(&pb.StatusRequest{}), stream.CloseSend()
		if err := stream.RecvMsg(&pb.StatusResponse{}); err == nil || !strings.Contains(err.Error(), text) {
			p.t.Fatalf("%s: got %v, want %s", method, err, text)
		}
	}
	if _, err := pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte("k"), Value: make([]byte, 1<<20)}); !strings.Contains(fmt.Sprint(err), text) {
		p.t.Errorf("a large put: got %v, want %s", err, text)
	}
	if response, err := startRawWatch(ctx, p.t, conn, "k").Recv(); err == nil && !response.Canceled || !strings.Contains(fmt.Sprint(response, err), text) {
		p.t.Errorf("a watch: got %v, %v, want %s", response, err, text)
	}
	for _, c := range p.httpClientsWithoutCert() {
		c.token = token
		for _, path := range []string{"/metrics", "/debug/vars", "/version/../metrics"} {
			c.requireRefusal(path, "", text)
		}
		for _, path := range []string{"/v3/kv/range", "/v3beta/lease/grant", "/v3/auth/status"} {
			c.requireRefusal(path, "{}", text)
		}
	}
}

// dialWithoutCert avoids etcd's client, which retries and logs in.
func (p *pod) dialWithoutCert() *grpc.ClientConn {
	transport := insecure.NewCredentials()
	if config := p.tlsWithoutCert(); config != nil {
		transport = credentials.NewTLS(config)
	}
	conn, err := grpc.NewClient(p.host+":2379", grpc.WithNoProxy(), grpc.WithTransportCredentials(transport))
	must(p.t, err)
	p.t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// startRawWatch leaves it to Recv to return the status of the stream.
func startRawWatch(ctx context.Context, t *testing.T, conn *grpc.ClientConn, key string) pb.Watch_WatchClient {
	t.Helper()
	stream, err := pb.NewWatchClient(conn).Watch(ctx)
	must(t, err)
	_ = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte(key)}}})
	return stream
}

// TestPasswordAlone verifies that a client without a certificate is served only with a valid token.
func TestPasswordAlone(t *testing.T) {
	t.Parallel()
	runWithoutCertificate(t, func(t *testing.T, p *pod, _ func(*server.Config)) {
		p.requireAllRefused("", "authentication is off")
		p.httpClientsWithoutCert()["HTTP/1.1"].requireRefusal("/health", "", "authentication is off")
		p.enablePasswords()
		p.requireAllRefused("", "user name is empty")
		p.requireAllRefused("forged.1", "invalid auth token")
		p.requireAllRefused("forged.1000000", "invalid auth token")
		for _, c := range p.httpClientsWithoutCert() {
			c.requireOK("/version", "", "etcdserver")
			c.requireOK("/health", "", `"health":"true"`)
			c.requireRefusal("/v3/auth/authenticate", `{"name":"root","password":"wrong"}`, "authentication failed")
			c.requireRefusal("/v3/auth/authenticate", `{"name":"unknown","password":"secret"}`, "authentication failed")
			c.requireRefusal("/v3/auth/authenticate", strings.Repeat(" ", 5000), "too large")
			c.logIn("app")
			c.requireRefusal("/v3/kv/put", `{"key":"aw=="}`, "permission denied")
			c.logIn("root")
			c.requireOK("/v3/kv/put", `{"key":"aw=="}`, "revision")
		}

		c := newEtcdClient(t, clientv3.Config{TLS: p.tlsWithoutCert(), Username: "root", Password: "secret"}, p)
		events := c.Watch(t.Context(), "watched", clientv3.WithCreatedNotify())
		<-events
		for _, interrupt := range []func(){func() { p.succeed(p.control().Drain(t.Context(), drainRequest(p, "drain"))) }, p.restart} {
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
	})
}

// TestPasswordAloneEndsWithAuth verifies that open streams deliver nothing after authentication is turned off, and
// that a cluster which is restored without authentication refuses these clients.
func TestPasswordAloneEndsWithAuth(t *testing.T) {
	t.Parallel()
	runWithoutCertificate(t, func(t *testing.T, p *pod, setUp func(*server.Config)) {
		snapshot := takeSnapshot(t, p)
		p.enablePasswords()
		var token string
		receivers := map[string]func() error{}
		for name, c := range p.httpClientsWithoutCert() {
			c.logIn("root")
			lines := c.watch(t.Context())
			token, receivers[name] = c.token, func() error { return lines.Decode(&struct{}{}) }
		}
		stream := startRawWatch(metadata.AppendToOutgoingContext(t.Context(), "token", token), t, p.dialWithoutCert(), "k")
		receivers["gRPC"] = func() error { _, err := stream.Recv(); return err }
		socket := p.openWebSocket(p.tlsWithoutCert(), "/v3/watch", token)
		must(t, socket.WriteMessage(websocket.TextMessage, []byte(`{"create_request":{"key":"aw=="}}`)))
		receivers["WebSocket"] = func() error { return socket.ReadJSON(&struct{}{}) }
		stranger := startRawWatch(t.Context(), t, p.dialWithoutCert(), "k")
		must(t, errors.Join(receivers["gRPC"](), receivers["WebSocket"](), stranger.RecvMsg(&pb.WatchResponse{})))
		receivers["a stream without a login"] = func() error {
			_ = stranger.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("k")}}})
			return stranger.RecvMsg(&pb.WatchResponse{})
		}

		p.succeed(p.etcd().AuthDisable(t.Context()))
		putKey(t, p.etcd(), "k", "v")
		for name, receive := range receivers {
			if receive() == nil {
				t.Errorf("%s: the watch goes on", name)
			}
		}
		p.requireAllRefused(token, "authentication is off")

		restored := newCluster(t, 1, setUp)
		restoreInto(t, restored, restored, snapshot, snapshot.restoreOptions())
		restored[0].requireAllRefused(token, "authentication is off")
	})
}

// TestBusyClientLogsInAgain ends the token of a client with many requests in flight. etcd's client then logs in for each of them.
func TestBusyClientLogsInAgain(t *testing.T) {
	t.Parallel()
	runWithoutCertificate(t, func(t *testing.T, p *pod, _ func(*server.Config)) {
		p.enablePasswords()
		c := newEtcdClient(t, clientv3.Config{Username: "root", Password: "secret", TLS: p.tlsWithoutCert()}, p)
		p.succeed(p.etcd().UserChangePassword(t.Context(), "root", "secret"))
		var puts errgroup.Group
		for range 100 {
			puts.Go(func() error { _, err := c.Put(t.Context(), "k", strings.Repeat("v", 100<<10)); return err })
		}
		must(t, puts.Wait())
	})
}

// openUnfinishedRequest connects without a certificate, and sends an HTTP request without its last line.
func (p *pod) openUnfinishedRequest() net.Conn {
	p.t.Helper()
	conn, err := net.Dial("tcp", p.host+":2379")
	must(p.t, err)
	p.t.Cleanup(func() { _ = conn.Close() })
	if config := p.tlsWithoutCert(); config != nil {
		config.ServerName = p.host
		conn = tls.Client(conn, config)
	}
	p.succeed(io.WriteString(conn, "GET /version HTTP/1.1\r\nHost: etcd\r\n"))
	return conn
}

// TestManyClientsLogInAtOnce verifies that the limits before a login admit the pods of a large application, also while most are idle.
func TestManyClientsLogInAtOnce(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withCheapPasswords)
	p.enablePasswords()
	var dials atomic.Int32
	var conns []*grpc.ClientConn
	for range 200 {
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(newHost(t))}}
		conn, err := grpc.NewClient("passthrough:///"+p.host+":2379", grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
				dials.Add(1)
				return dialer.DialContext(ctx, "tcp", address)
			}))
		must(t, err)
		defer func() { _ = conn.Close() }()
		p.succeed(grpc_health_v1.NewHealthClient(conn).Check(t.Context(), &grpc_health_v1.HealthCheckRequest{}))
		conns = append(conns, conn)
	}
	var logins errgroup.Group
	for _, conn := range conns {
		logins.Go(func() error {
			_, err := pb.NewAuthClient(conn).Authenticate(t.Context(), &pb.AuthenticateRequest{Name: "app", Password: "secret"})
			return err
		})
	}
	if err := logins.Wait(); err != nil || dials.Load() != 200 {
		t.Errorf("200 clients have connected %d times, and a login has %v", dials.Load(), err)
	}
}
