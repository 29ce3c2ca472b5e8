package member

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// httpClient calls a member's client port over HTTP, as curl, APISIX and Patroni do.
type httpClient struct {
	t     *testing.T
	url   string
	http  *http.Client
	token string
}

// httpClients returns clients that offer different ALPN protocols: HTTP/2, HTTP/1.1 and none.
func (p *pod) httpClients() map[string]*httpClient {
	clients := map[string]*httpClient{}
	for name, protocols := range map[string][]string{"HTTP/2.0": {"h2", "http/1.1"}, "HTTP/1.1": {"http/1.1"}, "no ALPN": nil} {
		transport := &http.Transport{}
		if !p.plaintext {
			transport.TLSClientConfig = p.cas.client.clientTLS("root")
			transport.TLSClientConfig.NextProtos, transport.ForceAttemptHTTP2 = protocols, len(protocols) > 1
		} else if len(protocols) != 1 {
			continue
		}
		p.t.Cleanup(transport.CloseIdleConnections)
		clients[name] = &httpClient{t: p.t, url: p.clientURL(), http: &http.Client{Transport: transport}}
	}
	return clients
}

func (c *httpClient) send(ctx context.Context, path, body string) (*http.Response, error) {
	method := http.MethodPost
	if body == "" {
		method = http.MethodGet
	}
	r, err := http.NewRequestWithContext(ctx, method, c.url+path, strings.NewReader(body))
	must(c.t, err)
	if c.token != "" {
		r.Header.Set("Authorization", c.token)
	}
	return c.http.Do(r)
}

// fetch returns the status, protocol and body of the response. It uses POST if body is not empty.
func (c *httpClient) fetch(path, body string) (status int, protocol, text string, err error) {
	r, err := c.send(c.t.Context(), path, body)
	if err != nil {
		return 0, "", "", err
	}
	defer func() { _ = r.Body.Close() }()
	content, err := io.ReadAll(r.Body)
	return r.StatusCode, r.Proto, string(content), err
}

// requireOK checks that the response has status 200 and contains text.
func (c *httpClient) requireOK(path, body, text string) string {
	c.t.Helper()
	status, _, got, err := c.fetch(path, body)
	if err != nil || status != http.StatusOK || !strings.Contains(got, text) {
		c.t.Errorf("%s %s: got %d %s %v, want %s", path, body, status, got, err, text)
	}
	return got
}

// watch starts a watch on the key "k", waits until it is created, and returns a decoder for its events.
func (c *httpClient) watch(ctx context.Context) *json.Decoder {
	c.t.Helper()
	r, err := c.send(ctx, "/v3/watch", `{"create_request":{"key":"aw=="}}`)
	must(c.t, err)
	c.t.Cleanup(func() { _ = r.Body.Close() })
	lines := json.NewDecoder(r.Body)
	requireLine(c.t, lines, `"created":true`)
	return lines
}

func requireLine(t *testing.T, lines *json.Decoder, text string) {
	t.Helper()
	var line json.RawMessage
	if err := lines.Decode(&line); err != nil || !bytes.Contains(line, []byte(text)) {
		t.Errorf("the watch says %s %v, want %s", line, err, text)
	}
}

// runWithAndWithoutTLS runs a test against a single member, once with mutual TLS and once as an anonymous plaintext client.
func runWithAndWithoutTLS(t *testing.T, test func(t *testing.T, p *pod), change ...func(*server.Config)) {
	for name, plaintext := range map[string]bool{"mtls": false, "plaintext": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newSingleMember(t, append(change, withPlaintext(memberapi.PlaintextAnonymous))...)
			p.plaintext = plaintext
			test(t, p)
		})
	}
}

// TestGateway verifies that all endpoints of etcd's client URL work with each protocol that a client may offer.
func TestGateway(t *testing.T) {
	t.Parallel()
	runWithAndWithoutTLS(t, func(t *testing.T, p *pod) {
		for name, c := range p.httpClients() {
			if _, protocol, _, err := c.fetch("/version", ""); err != nil || strings.HasPrefix(name, "HTTP/") && protocol != name {
				t.Errorf("%s: answered by %s, %v", name, protocol, err)
			}
			c.requireOK("/version", "", fmt.Sprintf(`"etcdserver":"%s"`, etcdline.BinaryVersion()))
			c.requireOK("/health", "", `"health":"true"`)
			c.requireOK("/livez", "", "ok")
			c.requireOK("/readyz", "", "ok")
			c.requireOK("/metrics", "", "etcd_server_has_leader")
			c.requireOK("/v3/kv/put", `{"key":"aw==","value":"djE="}`, `"revision"`)
			c.requireOK("/v3beta/kv/range", `{"key":"aw=="}`, `"value":"djE="`)
			c.requireOK("/v3/kv/txn", `{"compare":[{"key":"aw==","target":"VALUE","result":"EQUAL","value":"djE="}],
				"success":[{"request_put":{"key":"aw==","value":"djI="}}]}`, `"succeeded":true`)
			c.requireOK("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`)
			c.requireOK("/v3/cluster/member/list", `{}`, p.clientURL())
		}
		if strings.Contains(p.logs.String(), etcd.SinglePortWarning) {
			t.Error("etcd warns of a port that it does not have")
		}
		if !p.plaintext { // some gRPC clients offer HTTP/1.1 too
			tlsConfig := p.cas.client.clientTLS("root")
			tlsConfig.NextProtos = []string{"h2", "http/1.1"}
			putKey(t, etcdClientWithTLS(t, tlsConfig, p), "k", "v")
		}
	})
}

// TestGatewayWebSocket verifies that a watch and a read work over a WebSocket.
func TestGatewayWebSocket(t *testing.T) {
	t.Parallel()
	runWithAndWithoutTLS(t, func(t *testing.T, p *pod) {
		dialer := websocket.Dialer{}
		if !p.plaintext {
			dialer.TLSClientConfig = p.cas.client.clientTLS("root")
		}
		conn, r, err := dialer.DialContext(t.Context(), "ws"+strings.TrimPrefix(p.clientURL(), "http")+"/v3/watch", nil)
		must(t, err)
		defer func() { _, _ = r.Body.Close(), conn.Close() }()
		must(t, conn.WriteMessage(websocket.TextMessage, []byte(`{"create_request":{"key":"aw=="}}`)))
		for _, want := range []string{`"created":true`, `"value":"djE="`} {
			_, line, err := conn.ReadMessage()
			if err != nil || !strings.Contains(string(line), want) {
				t.Errorf("got %s %v, want %s", line, err, want)
			}
			putKey(t, p.etcd(), "k", "v1")
		}
		single, _, err := dialer.DialContext(t.Context(), "ws"+strings.TrimPrefix(p.clientURL(), "http")+"/v3/kv/range", nil)
		must(t, err)
		defer func() { _ = single.Close() }()
		must(t, single.SetReadDeadline(time.Now().Add(time.Minute)))
		must(t, single.WriteMessage(websocket.TextMessage, []byte(`{"key":"aw=="}`)))
		if _, line, err := single.ReadMessage(); !strings.Contains(string(line), `"value":"djE="`) {
			t.Errorf("a read has %s, %v", line, err)
		}
	})
}

// TestGatewayDrain verifies that a drain ends HTTP watches without an error, fails no request, and lets clients reconnect.
func TestGatewayDrain(t *testing.T) {
	t.Parallel()
	runWithAndWithoutTLS(t, func(t *testing.T, p *pod) {
		clients := p.httpClients()
		writeCtx, stop := context.WithCancel(t.Context())
		var writers sync.WaitGroup
		for name, c := range clients {
			writers.Go(func() {
				for n := 0; writeCtx.Err() == nil; n++ {
					if status, _, text, err := c.fetch("/v3/kv/put", `{"key":"dw==","value":"djE="}`); err != nil || status != http.StatusOK {
						t.Errorf("%s: write %d: %d %s %v", name, n, status, text, err)
					}
				}
			})
		}
		for n := range 20 { // repeated, because a request rarely races with a closing connection
			_, err := p.control().Drain(t.Context(), drainRequest(p, fmt.Sprint(n)))
			must(t, err)
		}
		for _, drainID := range []string{"first", "second"} {
			watches := map[string]*json.Decoder{}
			for name, c := range p.httpClients() {
				watches[name] = c.watch(t.Context())
			}
			putKey(t, p.etcd(), "k", "v1")
			for _, lines := range watches {
				requireLine(t, lines, `"value":"djE="`)
			}
			_, err := p.control().Drain(t.Context(), drainRequest(p, drainID))
			must(t, err)
			for name, lines := range watches {
				if err := lines.Decode(&struct{}{}); err != io.EOF {
					t.Errorf("%s: the watch goes on: %v", name, err)
				}
			}
		}
		stop()
		writers.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		lines := p.httpClients()["HTTP/1.1"].watch(ctx)
		must(t, p.stop())
		if err := lines.Decode(&struct{}{}); err == nil {
			t.Error("the watch has another line after the stop")
		}
	})
}

// TestGatewayAuth verifies that with etcd's authentication enabled, HTTP clients need a password. A certificate alone
// is not enough.
func TestGatewayAuth(t *testing.T) {
	t.Parallel()
	runWithAndWithoutTLS(t, func(t *testing.T, p *pod) {
		for _, c := range p.httpClients() {
			if status, _, _, _ := c.fetch("/v3/auth/status", `{}`); status != http.StatusOK {
				t.Errorf("status of auth: %d", status)
			}
		}
		c := p.httpClients()["HTTP/1.1"]
		c.requireOK("/v3/auth/user/add", `{"name":"root","password":"secret"}`, "revision")
		c.requireOK("/v3/auth/role/add", `{"name":"root"}`, "revision")
		c.requireOK("/v3/auth/user/grant", `{"user":"root","role":"root"}`, "revision")
		c.requireOK("/v3/auth/enable", `{}`, "revision")
		for name, c := range p.httpClients() {
			if status, _, text, err := c.fetch("/v3/kv/range", `{"key":"aw=="}`); status != http.StatusBadRequest || !strings.Contains(text, "user name is empty") {
				t.Errorf("%s: without a token: %d %s %v", name, status, text, err)
			}
			var response struct{ Token string }
			must(t, json.Unmarshal([]byte(c.requireOK("/v3/auth/authenticate", `{"name":"root","password":"secret"}`, "token")), &response))
			c.token = response.Token
			c.requireOK("/v3/kv/range", `{"key":"aw=="}`, "revision")
		}
		if !p.plaintext { // over gRPC the certificate's common name is the user, for every ALPN offer
			for _, protocols := range [][]string{{"h2"}, {"h2", "http/1.1"}} {
				tlsConfig := p.cas.client.clientTLS("root")
				tlsConfig.NextProtos = protocols
				putKey(t, etcdClientWithTLS(t, tlsConfig, p), "k", "v")
			}
		}
	})
}

// TestGatewayHosts verifies that etcd's cors setting applies, and that host-whitelist applies without TLS.
func TestGatewayHosts(t *testing.T) {
	t.Parallel()
	runWithAndWithoutTLS(t, func(t *testing.T, p *pod) {
		want := http.StatusMisdirectedRequest
		if !p.plaintext {
			want = http.StatusOK
		}
		for host, want := range map[string]int{"listed.example:2379": http.StatusOK, "other.example": want} {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.clientURL()+"/version", nil)
			must(t, err)
			r.Host = host
			r.Header.Set("Origin", "https://app.example:443")
			got, err := p.httpClients()["HTTP/1.1"].http.Do(r)
			must(t, err)
			_ = got.Body.Close()
			if got.StatusCode != want {
				t.Errorf("%s: got %s, want %d", host, got.Status, want)
			}
			if origin := got.Header.Get("Access-Control-Allow-Origin"); want == http.StatusOK && origin != "https://app.example:443" {
				t.Errorf("%s: allowed origin %q", host, origin)
			}
		}
	}, withSettings("host-whitelist=listed.example", "cors=https://app.example:443"))
}

// TestGatewaySilentClients verifies that clients which send nothing or garbage delay neither other clients nor the
// shutdown.
func TestGatewaySilentClients(t *testing.T) {
	t.Parallel()
	runWithAndWithoutTLS(t, func(t *testing.T, p *pod) {
		for _, payload := range []string{"", "P", "PRI * HTTP/2.0\r\n", "GET / HT", "\x16\x03\x01\x00\xff"} {
			conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", p.host+":2379")
			must(t, err)
			defer func() { _ = conn.Close() }()
			_, err = conn.Write([]byte(payload))
			must(t, err)
		}
		p.httpClients()["HTTP/1.1"].requireOK("/health", "", `"health":"true"`)
		startTime := time.Now()
		must(t, p.stop())
		if elapsed := time.Since(startTime); elapsed > 20*time.Second {
			t.Errorf("the stop took %v", elapsed)
		}
	})
}
