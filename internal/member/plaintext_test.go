package member

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestPlaintextClients verifies each value of spec.tls.plaintext. TestPasswordAlone and TestGateway also run over plaintext.
func TestPlaintextClients(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"never and back":       testPlaintextNeverAndBack,
		"anonymous":            testAnonymousPlaintext,
		"anonymous, unlimited": testAnonymousPlaintextIsUnlimited,
		"discovery":            testPlaintextDiscovery,
		"gate":                 testPlaintextGate,
		"report":               testPlaintextReport,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

// requireNoPlaintext checks that a port answers neither HTTP/1.1 nor HTTP/2. Go's TLS servers may name the mistake with a status of 400.
func (p *pod) requireNoPlaintext(port string) {
	p.t.Helper()
	for _, request := range []string{"GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"} {
		conn, err := net.Dial("tcp", p.host+":"+port)
		must(p.t, err)
		p.succeed(io.WriteString(conn, request))
		answer := make([]byte, len("HTTP/1.0 400"))
		if n, _ := io.ReadFull(conn, answer); n > 0 && string(answer) != "HTTP/1.0 400" {
			p.t.Errorf("port %s answers plaintext with %q", port, answer)
		}
		_ = conn.Close()
	}
}

func testPlaintextNeverAndBack(t *testing.T) {
	p := newSingleMember(t, withOptionalCerts)
	p.enablePasswords()
	for _, policy := range []memberapi.Plaintext{"", memberapi.PlaintextWithPassword, memberapi.PlaintextAnonymous, ""} {
		p.config.Plaintext = policy
		p.restart()
		p.requireNoPlaintext("2380")
		p.requireNoPlaintext("2382")
		putKey(t, p.etcd(), "k", "v")
		if got := p.report().Etcd.Clients.Policy; got != policy {
			t.Errorf("the member reports the policy %q, want %q", got, policy)
		}
		if policy == "" {
			p.requireNoPlaintext("2379")
			continue
		}
		putKey(t, newEtcdClient(t, clientv3.Config{Username: "root", Password: "secret"}, p), "k", "v")
		p.requireAllRefused("", "user name is empty")
	}
}

func testAnonymousPlaintext(t *testing.T) {
	p := newSingleMember(t, withPlaintext(memberapi.PlaintextAnonymous), withOptionalCerts)
	putKey(t, etcdClientWithTLS(t, nil, p), "k", strings.Repeat("v", 1<<20))
	withoutCert := p.httpClients()["HTTP/1.1"]
	withoutCert.http.Transport.(*http.Transport).TLSClientConfig.Certificates = nil
	withoutCert.requireRefusal("/v3/kv/range", `{"key":"aw=="}`, "authentication is off")
	lines, stream := p.httpClientsWithoutCert()["HTTP/1.1"].watch(t.Context()), startRawWatch(t.Context(), t, p.dialWithoutCert(), "k")
	p.succeed(stream.Recv())

	p.enablePasswords()
	putKey(t, p.etcd(), "k", "secret")
	if _, err := stream.Recv(); err == nil || lines.Decode(&struct{}{}) == nil {
		t.Error("an anonymous watch goes on while authentication is on")
	}
	p.requireAllRefused("", "user name is empty")

	c := newEtcdClient(t, clientv3.Config{Username: "root", Password: "secret"}, p)
	if _, err := c.MemberRemove(t.Context(), uint64(p.report().Etcd.MemberID)); !strings.Contains(fmt.Sprint(err), "Quorate manages the members") {
		t.Errorf("a client with only the password of root removes a member: %v", err)
	}
	p.succeed(c.AuthDisable(t.Context()))
	putKey(t, etcdClientWithTLS(t, nil, p), "k", "v")
	putKey(t, newEtcdClient(t, clientv3.Config{Username: "root", Password: "unused"}, p), "k", "v")
	p.succeed(c.AuthEnable(t.Context()))
	putKey(t, c, "k", "v")
}

func testAnonymousPlaintextIsUnlimited(t *testing.T) {
	p := newSingleMember(t, withPlaintext(memberapi.PlaintextAnonymous))
	conn := p.dialWithoutCert()
	for range 40 {
		p.succeed(startRawWatch(t.Context(), t, conn, "k").Recv())
	}
	var conns []net.Conn
	for range 200 {
		conns = append(conns, p.openUnfinishedRequest())
	}
	for _, conn := range conns {
		p.succeed(io.WriteString(conn, "\r\n"))
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if must(t, err); response.StatusCode != http.StatusOK {
			t.Fatal(response.Status)
		}
		_ = response.Body.Close()
	}
}

func testPlaintextDiscovery(t *testing.T) {
	p := newSingleMember(t, withCheapPasswords)
	p.enablePasswords()
	token := p.logInOnce("app")
	for _, p.plaintext = range []bool{true, false, true} {
		config := clientv3.Config{Username: "app", Password: "secret"}
		if !p.plaintext {
			config.TLS = p.cas.client.clientTLS("")
		}
		c := newEtcdClient(t, config, p)
		must(t, c.Sync(t.Context()))
		if got := c.Endpoints(); len(got) != 1 || got[0] != p.clientURL() {
			t.Errorf("gRPC discovers %v, want %s", got, p.clientURL())
		}
		want := `"clientURLs":["` + p.clientURL()
		for _, web := range p.httpClients() {
			web.token = token
			web.requireOK("/v3/cluster/member/list", "{}", want)
			web.requireOK("/v3/cluster/member/list", "{}", `"peerURLs":["https://`)
		}
		socket := p.openWebSocket(config.TLS, "/v3/cluster/member/list", token)
		must(t, socket.WriteMessage(websocket.TextMessage, []byte("{}")))
		if _, line, err := socket.ReadMessage(); !strings.Contains(string(line), want) {
			t.Errorf("a WebSocket discovers %s, %v, want %s", line, err, want)
		}
	}
}

func testPlaintextGate(t *testing.T) {
	source := newSingleMember(t)
	withoutAuth := takeSnapshot(t, source)
	source.enablePasswords()
	for policy, snapshot := range map[memberapi.Plaintext]testSnapshot{
		memberapi.PlaintextAnonymous: withoutAuth, memberapi.PlaintextWithPassword: takeSnapshot(t, source),
	} {
		pods := newCluster(t, 1, withPlaintext(policy))
		p := pods[0]
		must(t, p.stage(snapshot))
		bootstrapWithGate(t, pods, snapshot.restoreOptions())
		p.requireCode("root", codes.OK)
		p.requireAllRefused("", "once its users are reconciled")
		_, err := pb.NewAuthClient(p.dialWithoutCert()).Authenticate(t.Context(), &pb.AuthenticateRequest{Name: "root", Password: "secret"})
		if status.Code(err) != codes.Unavailable {
			t.Errorf("%s: a login behind the gate has %v", policy, err)
		}
		confirmFormed(t, pods)
		putKey(t, newEtcdClient(t, clientv3.Config{Username: "root", Password: "secret"}, p), "k", "v")
	}
}

func testPlaintextReport(t *testing.T) {
	p := newSingleMember(t, withPlaintext(memberapi.PlaintextAnonymous))
	requireUsers := func(want ...string) {
		t.Helper()
		var got []string
		for _, u := range p.report().Etcd.Clients.Plaintext {
			if got = append(got, u.User); len(u.Addresses) != 1 || net.ParseIP(u.Addresses[0]) == nil {
				t.Errorf("%q has the addresses %v", u.User, u.Addresses)
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("the member reports the plaintext users %q, want %q", got, want)
		}
	}
	putKey(t, p.etcd(), "k", "v")
	p.httpClientsWithoutCert()["HTTP/1.1"].requireOK("/health", "", "true")
	requireUsers()
	p.httpClientsWithoutCert()["HTTP/1.1"].requireOK("/v3/kv/range", `{"key":"aw=="}`, "revision")
	requireUsers("")

	p.enablePasswords()
	p.restart()
	p.requireAllRefused("", "user name is empty")
	root, app := p.logInOnce("root"), p.logInOnce("app")
	requireUsers()
	requireTokenValid(root, p)
	web := p.httpClientsWithoutCert()["HTTP/1.1"]
	web.token = app
	web.requireOK("/v3/lease/grant", `{"TTL":60}`, "ID")
	web.http.CloseIdleConnections()
	requireUsers("app", "root")
}

// TestClientCertificateExpiry verifies that a member reports each user's first expiry, also once it has cut the client off.
func TestClientCertificateExpiry(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	p.enablePasswords()
	find := func(user string) (found memberapi.ClientCertificate) {
		for _, c := range p.report().Etcd.Clients.Certificates {
			if c.User == user {
				found = c
			}
		}
		return found
	}
	expiringCA, expiredCA, foreignCA := p.cas.client, p.cas.client, newTestCA(t, "clients")
	expiringCA.remaining, expiredCA.remaining, foreignCA.remaining = 10*time.Minute, -time.Minute, -time.Minute

	nameless := expiringCA.clientTLS("")
	loggedIn := metadata.AppendToOutgoingContext(t.Context(), "token", p.logInOnce("app"))
	old := etcdClientWithTLS(t, nameless, p)
	p.succeed(old.Grant(loggedIn, 60))
	p.succeed(etcdClientWithTLS(t, p.cas.client.clientTLS("app"), p).Grant(t.Context(), 60))
	first := find("app")
	if first.NotAfter != nameless.Certificates[0].Leaf.NotAfter.UnixMilli() || net.ParseIP(first.Address) == nil || first.OpenSince == 0 {
		t.Fatalf("the member reports %+v", first)
	}
	p.succeed(p.control().Drain(t.Context(), drainRequest(p, "renewal")))
	waitFor(t, "a new connection with the old certificate", func() bool {
		_, _ = old.Grant(loggedIn, 60)
		return find("app").OpenSince > first.LastConnected
	})

	for user, ca := range map[string]testCA{"expired": expiredCA, "stranger": foreignCA} {
		web := p.httpClients()["HTTP/1.1"]
		web.http.Transport.(*http.Transport).TLSClientConfig.Certificates = ca.clientTLS(user).Certificates
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		if response, err := web.send(ctx, "/version", ""); err == nil {
			t.Errorf("%s is served: %s", user, fmt.Sprint(response.Status, response.Body.Close()))
		}
		cancel()
	}
	waitFor(t, "the report of the refused client", func() bool { return find("expired").LastConnected != 0 })
	if c := find("expired"); c.OpenSince != 0 || c.NotAfter > time.Now().UnixMilli() || find("stranger").User != "" {
		t.Errorf("the member reports %+v", p.report().Etcd.Clients.Certificates)
	}
}
