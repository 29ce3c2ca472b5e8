package store

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/test/freeport"
)

// proxiedHost is a name for loopback that only the proxy resolves.
const proxiedHost = "store.quorate.invalid"

// startProxy starts a forward proxy that requires a password. It returns its URL, and the number of its requests.
func startProxy(t *testing.T) (string, *atomic.Int64) {
	t.Helper()
	const user = "user:" + canaryToken
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		_, port, _ := net.SplitHostPort(address)
		return net.Dial(network, "127.0.0.1:"+port)
	}
	forward := &httputil.ReverseProxy{Rewrite: func(*httputil.ProxyRequest) {}, Transport: &http.Transport{DialContext: dial}}
	requests := new(atomic.Int64)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		if r.Header.Get("Proxy-Authorization") != "Basic "+base64.StdEncoding.EncodeToString([]byte(user)) {
			w.WriteHeader(http.StatusProxyAuthRequired)
			return
		}
		if r.Method != http.MethodConnect {
			forward.ServeHTTP(w, r)
			return
		}
		upstream, err := dial(r.Context(), "tcp", r.Host)
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		defer func() { _ = upstream.Close() }()
		client, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
		go func() {
			_, _ = io.Copy(client, upstream)
			_ = client.Close()
		}()
		_, _ = io.Copy(upstream, client)
	}))
	t.Cleanup(server.Close)
	return "http://" + user + "@" + server.Listener.Addr().String(), requests
}

// addSecretKey returns o with a copy of its Secret that has another key.
func addSecretKey(t *testing.T, o Options, key, value string) Options {
	t.Helper()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(o.Credentials)))
	must(t, os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600))
	o.Credentials = dir
	return o
}

func TestProxySelection(t *testing.T) {
	t.Setenv("HTTPS_PROXY", "secure:3128")
	t.Setenv("HTTP_PROXY", "http://plain:3128")
	t.Setenv("NO_PROXY", ".svc")
	secret := secretFiles{fileHTTPSProxy: []byte("http://own:3128"), fileNoProxy: []byte("near.example")}
	for _, c := range []struct {
		secret    secretFiles
		url, want string
	}{
		{nil, "https://s3.example", "secure"}, {nil, "http://s3.example", "plain"}, {nil, "https://minio.storage.svc", ""},
		{secret, "https://s3.example", "own"}, {secret, "http://s3.example", "plain"}, {secret, "https://near.example", ""},
		{secretFiles{fileNoProxy: []byte("*")}, "https://s3.example", ""},
		{nil, "http://169.254.169.254/latest", ""}, {nil, "http://169.254.170.23/v1/credentials", ""}, {nil, "http://[fd00:ec2::254]", ""},
		{nil, "http://metadata.google.internal.", ""},
	} {
		client, err := newHTTPClient(Options{}, c.secret, nil)
		must(t, err)
		proxy, err := client.Transport.(*guardedTransport).Proxy(httptest.NewRequest(http.MethodGet, c.url, nil))
		if err != nil || (proxy == nil) != (c.want == "") || proxy != nil && proxy.Hostname() != c.want {
			t.Errorf("%s uses the proxy %v (%v), want %q", c.url, proxy, err, c.want)
		}
	}
}

// TestProxyErrors verifies that a failure of the proxy is reported as such, and that a denied request is not repeated.
func TestProxyErrors(t *testing.T) {
	proxy, requests := startProxy(t)
	for name, o := range newCloudOptions(t, newCertificate(t), "https://"+proxiedHost+":"+freeport.Port(t)) {
		for _, c := range []struct {
			proxy, text string
			want        Reason
		}{
			{strings.Replace(proxy, "user", "stranger", 1), "the proxy denies", ProxyDenied},
			{proxy, "the proxy answers HTTP 502", Unreachable},
			{freeport.Address(t), "the proxy cannot be reached (connection refused)", Unreachable},
		} {
			requests.Store(0)
			fixture := storeFixture{options: addSecretKey(t, o, fileHTTPSProxy, c.proxy), canaries: canaries}
			err := fixture.openStore(t).Check(t.Context())
			fixture.assertError(t, err, c.want)
			if !strings.Contains(fmt.Sprint(err), c.text) || c.want == ProxyDenied && requests.Load() != 1 {
				t.Errorf("%s: %v after %d requests, want %q", name, err, requests.Load(), c.text)
			}
		}
	}
}
