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

// browser is a person at a door on their own machine.
type browser struct {
	*testing.T
	*http.Client
	door *Local
	base string // URL without a path
	log  *logged
}

// logged is what the server says of its visitors.
type logged struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logged) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *logged) String() string {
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

// serve runs a door until the test ends. Nobody has opened it yet.
func serve(t *testing.T, door *Local) *browser {
	t.Helper()
	if door.Listener == nil {
		door.Listener = listen(t)
	}
	log := &logged{}
	door.Log = slog.New(slog.NewTextHandler(log, nil))
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- door.Serve(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	jar, err := cookiejar.New(nil)
	must(t, err)
	return &browser{t, &http.Client{Jar: jar}, door, "http://" + door.Listener.Addr().String(), log}
}

// open is serve, and a visitor who has used the link.
func open(t *testing.T, door *Local) *browser {
	t.Helper()
	b := serve(t, door)
	if status, text := b.ask("GET", b.link(), nil); status != http.StatusOK {
		t.Fatalf("the link: %d\n%s", status, text)
	}
	return b
}

// link is the path that opens the door.
func (b *browser) link() string { return strings.TrimPrefix(b.door.URL(), b.base) }

// browse runs an etcd of one member, and has a visitor at its door.
func browse(t *testing.T) (*browser, *clientv3.Client) {
	t.Helper()
	place, etcd, _ := cluster(t, "a")
	return open(t, &Local{Places: []Place{place}}), etcd
}

// ask sends a request and gives its answer. Headers are written as "Name: value".
func (b *browser) ask(method, path string, body any, headers ...string) (status int, text string) {
	b.Helper()
	answer := b.begin(method, path, body, headers...)
	defer func() { _ = answer.Body.Close() }()
	all, err := io.ReadAll(answer.Body)
	if err != nil {
		b.Fatalf("%s %s: %v", method, path, err)
	}
	return answer.StatusCode, string(all)
}

func (b *browser) begin(method, path string, body any, headers ...string) *http.Response {
	b.Helper()
	var sent io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		must(b.T, err)
		sent = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(b.Context(), method, b.base+path, sent)
	must(b.T, err)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
		if name == "Host" {
			request.Host = value
		}
	}
	answer, err := b.Do(request)
	if err != nil {
		b.Fatalf("%s %s: %v", method, path, err)
	}
	return answer
}

// watch gives the lines of a watch, which lasts until the test ends.
func (b *browser) watch(pairs ...string) *bufio.Scanner {
	b.Helper()
	answer := b.begin("GET", at("watch", pairs...), nil)
	b.Cleanup(func() { _ = answer.Body.Close() })
	return bufio.NewScanner(answer.Body)
}

// get asks for something of the target "etcd". Pairs are names and values of the query; those of keys and
// texts are written as they are.
func get[T any](b *browser, what string, pairs ...string) T {
	b.Helper()
	status, text := b.ask("GET", at(what, pairs...), nil)
	return decoded[T](b, status, text)
}

func decoded[T any](b *browser, status int, text string) T {
	b.Helper()
	var into T
	if status != http.StatusOK {
		b.Fatalf("%d: %.500s", status, text)
	}
	if err := json.Unmarshal([]byte(text), &into); err != nil {
		b.Fatalf("%v: %.500s", err, text)
	}
	return into
}

func at(what string, pairs ...string) string {
	query := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		name, value := pairs[i], pairs[i+1]
		if name == "key" || name == "prefix" || name == "text" || name == "from" {
			value = encode(value)
		}
		query.Set(name, value)
	}
	return "/api/v1/targets/etcd/" + what + "?" + query.Encode()
}

// linesOf are all lines of an answer.
func linesOf[T any](b *browser, what string, pairs ...string) []T {
	b.Helper()
	status, text := b.ask("GET", at(what, pairs...), nil)
	if status != http.StatusOK {
		b.Fatalf("%s: %d: %.500s", what, status, text)
	}
	var all []T
	for line := range strings.Lines(text) {
		all = append(all, decoded[T](b, status, line))
	}
	return all
}

// change sends a request that must change a key.
func (b *browser) change(method, what string, body any) {
	b.Helper()
	status, text := b.ask(method, at(what), body)
	decoded[Changed](b, status, text)
}

// refused is the Error of a request that must fail.
func (b *browser) refused(method, path string, body any) Error {
	b.Helper()
	status, text := b.ask(method, path, body)
	if status < 400 {
		b.Fatalf("%s %s is not refused: %d %.500s", method, path, status, text)
	}
	refused := decoded[Error](b, http.StatusOK, text)
	if statusOf[refused.Code] != status {
		b.Errorf("%s comes with the status %d", refused.Code, status)
	}
	return refused
}

// cluster runs etcd, and is the place "etcd" there.
func cluster(t *testing.T, names ...string) (Place, *clientv3.Client, []*realetcd.Member) {
	t.Helper()
	members := realetcd.Cluster(t, names...)
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.Client)
	}
	etcd, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	must(t, err)
	t.Cleanup(func() { _ = etcd.Close() })
	return placeAt(keyspace.Target{Endpoints: endpoints}), etcd, members
}

func placeAt(target keyspace.Target) Place {
	return Place{
		Target:  Target{ID: "etcd", Title: "etcd", Reveals: true},
		Connect: func(ctx context.Context) (*keyspace.Client, error) { return keyspace.Open(ctx, target) },
	}
}

func putKey(t *testing.T, etcd *clientv3.Client, key, value string) int64 {
	t.Helper()
	answer, err := etcd.Put(t.Context(), key, value)
	if err != nil {
		t.Fatalf("write %.60q: %v", key, err)
	}
	return answer.Header.Revision
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
