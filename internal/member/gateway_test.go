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

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/server"
)

// caller asks a member's client port by HTTP, as curl, APISIX and Patroni do.
type caller struct {
	t     *testing.T
	url   string
	http  *http.Client
	token string
}

// callers are HTTP clients that offer different protocols in TLS: HTTP/2, HTTP/1.1, and none at all.
func (p *pod) callers() map[string]*caller {
	callers := map[string]*caller{}
	for name, offers := range map[string][]string{"HTTP/2.0": {"h2", "http/1.1"}, "HTTP/1.1": {"http/1.1"}, "no ALPN": nil} {
		transport := &http.Transport{}
		if p.config.ClientTLS {
			transport.TLSClientConfig = p.as.client.client("root")
			transport.TLSClientConfig.NextProtos, transport.ForceAttemptHTTP2 = offers, len(offers) > 1
		} else if len(offers) != 1 {
			continue
		}
		p.t.Cleanup(transport.CloseIdleConnections)
		callers[name] = &caller{t: p.t, url: p.config.ClientURL, http: &http.Client{Transport: transport}}
	}
	return callers
}

func (c *caller) open(ctx context.Context, path, body string) (*http.Response, error) {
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

// ask returns the answer's status, protocol and text. A body makes it a POST.
func (c *caller) ask(path, body string) (status int, protocol, text string, err error) {
	r, err := c.open(c.t.Context(), path, body)
	if err != nil {
		return 0, "", "", err
	}
	defer func() { _ = r.Body.Close() }()
	all, err := io.ReadAll(r.Body)
	return r.StatusCode, r.Proto, string(all), err
}

// want fails unless the answer is good and contains the text.
func (c *caller) want(path, body, text string) string {
	c.t.Helper()
	status, _, got, err := c.ask(path, body)
	if err != nil || status != http.StatusOK || !strings.Contains(got, text) {
		c.t.Errorf("%s %s: got %d %s %v, want %s", path, body, status, got, err, text)
	}
	return got
}

// watch returns the lines of a watch on the key "k", of which the first says that it has begun.
func (c *caller) watch(ctx context.Context) *json.Decoder {
	c.t.Helper()
	r, err := c.open(ctx, "/v3/watch", `{"create_request":{"key":"aw=="}}`)
	must(c.t, err)
	c.t.Cleanup(func() { _ = r.Body.Close() })
	lines := json.NewDecoder(r.Body)
	wantLine(c.t, lines, `"created":true`)
	return lines
}

func wantLine(t *testing.T, lines *json.Decoder, text string) {
	t.Helper()
	var line json.RawMessage
	if err := lines.Decode(&line); err != nil || !bytes.Contains(line, []byte(text)) {
		t.Errorf("the watch says %s %v, want %s", line, err, text)
	}
}

// bothWays runs a test in TLS and in plain text.
func bothWays(t *testing.T, test func(t *testing.T, p *pod), change ...func(*server.Config)) {
	for name, way := range map[string]func(*server.Config){"mtls": func(*server.Config) {}, "disabled": plain} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := formedOne(t, append(change, way)...)
			test(t, p)
		})
	}
}

// Everything that etcd serves on its client URL is there, for each protocol that a client may offer.
func TestGateway(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, p *pod) {
		for name, c := range p.callers() {
			if _, protocol, _, err := c.ask("/version", ""); err != nil || strings.HasPrefix(name, "HTTP/") && protocol != name {
				t.Errorf("%s: answered by %s, %v", name, protocol, err)
			}
			c.want("/version", "", fmt.Sprintf(`"etcdserver":"%s"`, etcdline.BinaryVersion()))
			c.want("/health", "", `"health":"true"`)
			c.want("/livez", "", "ok")
			c.want("/readyz", "", "ok")
			c.want("/metrics", "", "etcd_server_has_leader")
			c.want("/v3/kv/put", `{"key":"aw==","value":"djE="}`, `"revision"`)
			c.want("/v3beta/kv/range", `{"key":"aw=="}`, `"value":"djE="`)
			c.want("/v3/kv/txn", `{"compare":[{"key":"aw==","target":"VALUE","result":"EQUAL","value":"djE="}],
				"success":[{"request_put":{"key":"aw==","value":"djI="}}]}`, `"succeeded":true`)
			c.want("/v3/kv/range", `{"key":"aw=="}`, `"value":"djI="`)
			c.want("/v3/cluster/member/list", `{}`, p.config.ClientURL)
		}
		if strings.Contains(p.said.String(), onePort) {
			t.Error("etcd warns of a port that it does not have")
		}
		if p.config.ClientTLS { // some gRPC clients offer HTTP/1.1 too
			secure := p.as.client.client("root")
			secure.NextProtos = []string{"h2", "http/1.1"}
			putKey(t, etcdClientWith(t, secure, p), "k", "v")
		}
	})
}

// A WebSocket watches too.
func TestGatewayWebSocket(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, p *pod) {
		dialer := websocket.Dialer{}
		if p.config.ClientTLS {
			dialer.TLSClientConfig = p.as.client.client("root")
		}
		conn, r, err := dialer.DialContext(t.Context(), "ws"+strings.TrimPrefix(p.config.ClientURL, "http")+"/v3/watch", nil)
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
	})
}

// A drain ends watches, answers every request, and lets clients connect anew.
func TestGatewayDrain(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, p *pod) {
		callers := p.callers()
		writing, stop := context.WithCancel(t.Context())
		var writers sync.WaitGroup
		for name, c := range callers {
			writers.Go(func() {
				for n := 0; writing.Err() == nil; n++ {
					if status, _, text, err := c.ask("/v3/kv/put", `{"key":"dw==","value":"djE="}`); err != nil || status != http.StatusOK {
						t.Errorf("%s: write %d: %d %s %v", name, n, status, text, err)
					}
				}
			})
		}
		for n := range 20 { // a request that meets a closing connection is rare
			_, err := p.control().Drain(t.Context(), drainRequest(p, fmt.Sprint(n)))
			must(t, err)
		}
		for _, withdrawal := range []string{"first", "second"} {
			watches := map[string]*json.Decoder{}
			for name, c := range p.callers() {
				watches[name] = c.watch(t.Context())
			}
			putKey(t, p.etcd(), "k", "v1")
			for _, lines := range watches {
				wantLine(t, lines, `"value":"djE="`)
			}
			_, err := p.control().Drain(t.Context(), drainRequest(p, withdrawal))
			must(t, err)
			for name, lines := range watches {
				wantLine(t, lines, "member is stopping")
				if err := lines.Decode(&struct{}{}); err != io.EOF {
					t.Errorf("%s: the watch goes on: %v", name, err)
				}
			}
		}
		stop()
		writers.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		lines := p.callers()["HTTP/1.1"].watch(ctx)
		must(t, p.stop())
		wantLine(t, lines, "member is stopping")
	})
}

// With etcd's auth on, a certificate alone makes nobody a user by HTTP. A password does.
func TestGatewayAuth(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, p *pod) {
		for _, c := range p.callers() {
			if status, _, _, _ := c.ask("/v3/auth/status", `{}`); status != http.StatusOK {
				t.Errorf("status of auth: %d", status)
			}
		}
		c := p.callers()["HTTP/1.1"]
		c.want("/v3/auth/user/add", `{"name":"root","password":"secret"}`, "revision")
		c.want("/v3/auth/role/add", `{"name":"root"}`, "revision")
		c.want("/v3/auth/user/grant", `{"user":"root","role":"root"}`, "revision")
		c.want("/v3/auth/enable", `{}`, "revision")
		for name, c := range p.callers() {
			if status, _, text, err := c.ask("/v3/kv/range", `{"key":"aw=="}`); status != http.StatusBadRequest || !strings.Contains(text, "user name is empty") {
				t.Errorf("%s: without a token: %d %s %v", name, status, text, err)
			}
			var answer struct{ Token string }
			must(t, json.Unmarshal([]byte(c.want("/v3/auth/authenticate", `{"name":"root","password":"secret"}`, "token")), &answer))
			c.token = answer.Token
			c.want("/v3/kv/range", `{"key":"aw=="}`, "revision")
		}
		if p.config.ClientTLS { // by gRPC the certificate's name is the user's, whatever the client offers
			for _, offers := range [][]string{{"h2"}, {"h2", "http/1.1"}} {
				secure := p.as.client.client("root")
				secure.NextProtos = offers
				putKey(t, etcdClientWith(t, secure, p), "k", "v")
			}
		}
	})
}

// In plain text etcd's host-whitelist and cors hold.
func TestGatewayHosts(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, p *pod) {
		want := http.StatusMisdirectedRequest
		if p.config.ClientTLS {
			want = http.StatusOK
		}
		for host, want := range map[string]int{"listed.example:2379": http.StatusOK, "other.example": want} {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.config.ClientURL+"/version", nil)
			must(t, err)
			r.Host = host
			r.Header.Set("Origin", "https://app.example:443")
			got, err := p.callers()["HTTP/1.1"].http.Do(r)
			must(t, err)
			_ = got.Body.Close()
			if got.StatusCode != want {
				t.Errorf("%s: got %s, want %d", host, got.Status, want)
			}
			if origin := got.Header.Get("Access-Control-Allow-Origin"); want == http.StatusOK && origin != "https://app.example:443" {
				t.Errorf("%s: allowed origin %q", host, origin)
			}
		}
	}, setting("host-whitelist=listed.example", "cors=https://app.example:443"))
}

// Whoever connects and says nothing, or nonsense, holds up neither others nor the end.
func TestGatewaySilentClients(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, p *pod) {
		for _, says := range []string{"", "P", "PRI * HTTP/2.0\r\n", "GET / HT", "\x16\x03\x01\x00\xff"} {
			conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", p.host+":2379")
			must(t, err)
			defer func() { _ = conn.Close() }()
			_, err = conn.Write([]byte(says))
			must(t, err)
		}
		p.callers()["HTTP/1.1"].want("/health", "", `"health":"true"`)
		began := time.Now()
		must(t, p.stop())
		if took := time.Since(began); took > 20*time.Second {
			t.Errorf("the stop took %v", took)
		}
	})
}
