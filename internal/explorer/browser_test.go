package explorer

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"sync"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/realetcd"
)

// browser is an HTTP client of a LocalServer, with a cookie jar.
type browser struct {
	*testing.T
	*http.Client
	server  *LocalServer
	baseURL string // URL without a path
	log     *logBuffer
}

// logBuffer collects the server's log. It is safe for concurrent use.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logBuffer) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	return listener
}

// startServer runs server until the test finishes. The returned browser has not signed in yet.
func startServer(t *testing.T, server *LocalServer) *browser {
	t.Helper()
	if server.Listener == nil {
		server.Listener = listen(t)
	}
	log := &logBuffer{}
	server.Log = slog.New(slog.NewTextHandler(log, nil))
	ctx, cancel := context.WithCancel(context.Background())
	serveErr := make(chan error, 1)
	go func() { serveErr <- server.Serve(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-serveErr; err != nil {
			t.Error(err)
		}
	})
	jar, err := cookiejar.New(nil)
	must(t, err)
	return &browser{t, &http.Client{Jar: jar}, server, "http://" + server.Listener.Addr().String(), log}
}

// startAndSignIn runs server and returns a browser that has opened the sign-in link.
func startAndSignIn(t *testing.T, server *LocalServer) *browser {
	t.Helper()
	b := startServer(t, server)
	if status, text := b.fetch("GET", b.signInPath(), nil); status != http.StatusOK {
		t.Fatalf("the link: %d\n%s", status, text)
	}
	return b
}

// signInPath returns the path and query of the single-use link.
func (b *browser) signInPath() string { return strings.TrimPrefix(b.server.URL(), b.baseURL) }

// startExplorer runs a single-member etcd and an explorer for it, and returns a signed-in browser.
func startExplorer(t *testing.T) (*browser, *clientv3.Client) {
	t.Helper()
	target, etcd, _ := startCluster(t, "a")
	return startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}}), etcd
}

// fetch sends a request and returns the status and body of the response. Headers have the form "Name: value".
func (b *browser) fetch(method, path string, body any, headers ...string) (status int, text string) {
	b.Helper()
	resp := b.sendRequest(method, path, body, headers...)
	defer func() { _ = resp.Body.Close() }()
	content, err := io.ReadAll(resp.Body)
	if err != nil {
		b.Fatalf("%s %s: %v", method, path, err)
	}
	return resp.StatusCode, string(content)
}

func (b *browser) sendRequest(method, path string, body any, headers ...string) *http.Response {
	b.Helper()
	var bodyReader io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		must(b.T, err)
		bodyReader = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(b.Context(), method, b.baseURL+path, bodyReader)
	must(b.T, err)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
		if name == "Host" {
			request.Host = value
		}
	}
	resp, err := b.Do(request)
	if err != nil {
		b.Fatalf("%s %s: %v", method, path, err)
	}
	return resp
}

// watch opens a watch until the test finishes, and returns a scanner of its lines.
func (b *browser) watch(pairs ...string) *bufio.Scanner {
	b.Helper()
	resp := b.sendRequest("GET", apiPath("watch", pairs...), nil)
	b.Cleanup(func() { _ = resp.Body.Close() })
	return bufio.NewScanner(resp.Body)
}

// getJSON requests an API endpoint of the target "etcd" and decodes the response. See apiPath for pairs.
func getJSON[T any](b *browser, endpoint string, pairs ...string) T {
	b.Helper()
	status, text := b.fetch("GET", apiPath(endpoint, pairs...), nil)
	return mustDecode[T](b, status, text)
}

func mustDecode[T any](b *browser, status int, text string) T {
	b.Helper()
	var result T
	if status != http.StatusOK {
		b.Fatalf("%d: %.500s", status, text)
	}
	if err := json.Unmarshal([]byte(text), &result); err != nil {
		b.Fatalf("%v: %.500s", err, text)
	}
	return result
}

// apiPath returns the path of an API endpoint of the target "etcd". The pairs are names and values of query
// parameters. It encodes keys and search texts as base64url.
func apiPath(endpoint string, pairs ...string) string {
	query := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		name, value := pairs[i], pairs[i+1]
		if name == "key" || name == "prefix" || name == "text" || name == "from" {
			value = encodeBase64(value)
		}
		query.Set(name, value)
	}
	return "/api/v1/targets/etcd/" + endpoint + "?" + query.Encode()
}

// getLines is like getJSON for a newline-delimited response.
func getLines[T any](b *browser, endpoint string, pairs ...string) []T {
	b.Helper()
	status, text := b.fetch("GET", apiPath(endpoint, pairs...), nil)
	if status != http.StatusOK {
		b.Fatalf("%s: %d: %.500s", endpoint, status, text)
	}
	var lines []T
	for line := range strings.Lines(text) {
		lines = append(lines, mustDecode[T](b, status, line))
	}
	return lines
}

// mustWrite sends a write request that must succeed.
func (b *browser) mustWrite(method, endpoint string, body any) {
	b.Helper()
	status, text := b.fetch(method, apiPath(endpoint), body)
	mustDecode[WriteResult](b, status, text)
}

// requireError sends a request that must fail, and returns its Error.
func (b *browser) requireError(method, path string, body any) Error {
	b.Helper()
	status, text := b.fetch(method, path, body)
	if status < 400 {
		b.Fatalf("%s %s succeeded, want an error: %d %.500s", method, path, status, text)
	}
	apiErr := mustDecode[Error](b, http.StatusOK, text)
	if httpStatusByCode[apiErr.Code] != status {
		b.Errorf("%s comes with the status %d", apiErr.Code, status)
	}
	return apiErr
}

// startCluster runs an etcd cluster and returns it as the target "etcd".
func startCluster(t *testing.T, names ...string) (ResolvedTarget, *clientv3.Client, []*realetcd.Member) {
	t.Helper()
	members := realetcd.StartCluster(t, names...)
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.ClientURL)
	}
	etcd, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	must(t, err)
	t.Cleanup(func() { _ = etcd.Close() })
	return newTestTarget(keyspace.Target{Endpoints: endpoints}), etcd, members
}

func newTestTarget(target keyspace.Target) ResolvedTarget {
	return ResolvedTarget{
		Target:  Target{ID: "etcd", Title: "etcd", CanReveal: true},
		Connect: func(ctx context.Context) (*keyspace.Client, error) { return keyspace.Open(ctx, target) },
	}
}

func putKey(t *testing.T, etcd *clientv3.Client, key, value string) int64 {
	t.Helper()
	resp, err := etcd.Put(t.Context(), key, value)
	if err != nil {
		t.Fatalf("write %.60q: %v", key, err)
	}
	return resp.Header.Revision
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
