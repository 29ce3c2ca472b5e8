package explorer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/realetcd"
)

// TestWatch verifies that a watch sends only some changes of a burst and counts the dropped ones, and that it fails
// for a compacted revision.
func TestWatch(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	startRevision := putKey(t, etcd, "a/", "")
	const writeCount = 2000
	for range writeCount / 100 {
		var puts []clientv3.Op
		for i := range 100 {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("a/%d", i), ""))
		}
		if _, err := etcd.Txn(t.Context()).Then(puts...).Commit(); err != nil {
			t.Fatal(err)
		}
	}
	putKey(t, etcd, "b", "")
	if _, err := etcd.Delete(t.Context(), "a/"); err != nil {
		t.Fatal(err)
	}
	received, total := 0, 0
	for lines := b.watch("prefix", "a/", "revision", fmt.Sprint(startRevision)); lines.Scan(); {
		text, isData := strings.CutPrefix(lines.Text(), "data: ")
		if !isData || strings.Contains(text, `"member"`) {
			continue
		}
		var change Change
		must(t, json.Unmarshal([]byte(text), &change))
		received, total = received+1, total+1+change.More
		if change.Deleted {
			break
		}
	}
	if total != writeCount+1 || received > total/2 {
		t.Errorf("received %d events, which represent %d of %d changes", received, total, writeCount+1)
	}
	if _, err := etcd.Compact(t.Context(), startRevision+3); err != nil {
		t.Fatal(err)
	}
	status, text := b.fetch("GET", apiPath("watch", "prefix", "a/", "revision", "1"), nil)
	if !strings.Contains(text, "event: failed\ndata: {\"code\":\"compacted\"") {
		t.Errorf("from a compacted revision on: %d %s", status, text)
	}
}

// TestWatchStopsWhenTokenExpires verifies that a running watch is canceled once its user fails authentication.
func TestWatchStopsWhenTokenExpires(t *testing.T) {
	t.Parallel()
	target, _, _ := startCluster(t, "a")
	var tokenExpired atomic.Bool
	s := &Server{IsAllowedHost: isLoopback, Authenticate: func(*http.Request) (User, error) {
		if tokenExpired.Load() {
			return nil, Errorf(CodeUnauthenticated, "Sign in again.")
		}
		return localUser{target}, nil
	}}
	server := httptest.NewServer(s.Handler())
	defer server.Close()
	client := server.Client()
	client.Timeout = 5 * reauthorizeInterval
	resp, err := client.Get(server.URL + apiPath("watch"))
	must(t, err)
	defer func() { _ = resp.Body.Close() }()
	tokenExpired.Store(true)
	if text, err := io.ReadAll(resp.Body); err != nil || !strings.Contains(string(text), "event: failed\ndata: {\"code\":\"unknown\"") {
		t.Errorf("watch error: %v, body: %s", err, text)
	}
}

// TestOneSearchPerUser verifies that a new search cancels only the same user's previous search, and that maxSearches
// is enforced.
func TestOneSearchPerUser(t *testing.T) {
	t.Parallel()
	var l limits
	l.init()
	firstCtx, finishFirst := l.startSearch(t.Context(), "a")
	otherUserCtx, finishOther := l.startSearch(t.Context(), "b")
	defer finishOther()
	go func() {
		<-firstCtx.Done()
		finishFirst()
	}()
	secondCtx, finishSecond := l.startSearch(t.Context(), "a")
	defer finishSecond()
	if !errors.Is(context.Cause(firstCtx), errSearchSuperseded) || otherUserCtx.Err() != nil || secondCtx.Err() != nil {
		t.Errorf("first search: %v, other user's search: %v, second search: %v", context.Cause(firstCtx), otherUserCtx.Err(), secondCtx.Err())
	}
	for _, want := range []bool{true, true, false} {
		if _, err := l.acquire("searches", "etcd", maxSearches); (err == nil) != want {
			t.Errorf("one more search: %v", err)
		}
	}
}

// TestRestrictedEtcdUser verifies the responses for an etcd user that may read only one prefix.
func TestRestrictedEtcdUser(t *testing.T) {
	t.Parallel()
	_, etcd, _ := startCluster(t, "a")
	putKey(t, etcd, "mine/a", "1")
	putKey(t, etcd, "other", "1")
	realetcd.EnableAuthWithReader(t, etcd, "reader", "mine/")
	target := newTestTarget(keyspace.Target{Endpoints: etcd.Endpoints(), Username: "reader", Password: realetcd.Password})
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	if rows := getLines[LevelLine](b, "level", "prefix", "mine/"); len(rows) != 2 {
		t.Errorf("the folder has %v", rows)
	}
	for _, path := range []string{apiPath("level", "prefix", "other/"), apiPath("value", "key", "other"), apiPath("export"), apiPath("keys")} {
		if e := b.requireError("GET", path, nil); e.Code != CodeDenied || !strings.Contains(e.Message, "Users lists its permissions") {
			t.Errorf("%s: %v", path, e)
		}
	}
	if e := b.requireError("POST", apiPath("value"), Edit{Key: encodeBase64("mine/b"), Text: "1"}); e.Code != CodeDenied {
		t.Errorf("a write: %v", e)
	}
}

// TestLocalServerExits verifies that a LocalServer exits when it is idle, and does not start on a non-loopback address.
func TestLocalServerExits(t *testing.T) {
	t.Parallel()
	for address, wantStart := range map[string]bool{"127.0.0.1:0": true, "0.0.0.0:0": false} {
		listener, err := net.Listen("tcp", address)
		must(t, err)
		err = (&LocalServer{Listener: listener, IdleTimeout: time.Millisecond}).Serve(t.Context())
		if (err == nil) != wantStart {
			t.Errorf("at %s: %v", address, err)
		}
		_ = listener.Close()
	}
}

// TestConnections verifies that the etcd connection survives a closed tab, and is replaced when ConfigKey changes or
// etcd is unavailable.
func TestConnections(t *testing.T) {
	t.Parallel()
	target, _, members := startCluster(t, "a")
	connect, connectCalls := target.Connect, make(chan bool, 10)
	target.Connect = func(ctx context.Context) (*keyspace.Client, error) {
		connectCalls <- true
		return connect(ctx)
	}
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	for range 3 {
		_ = b.sendRequest("GET", apiPath("watch"), nil).Body.Close()
		getLines[LevelLine](b, "level")
	}
	if len(connectCalls) != 1 {
		t.Errorf("%d connections were made", len(connectCalls))
	}
	b.server.Targets[0].ConfigKey = "another" // A scale-out changes the key like this.
	for range 2 {
		getLines[LevelLine](b, "level")
	}
	if len(connectCalls) != 2 {
		t.Errorf("%d connections were made, want another one after ConfigKey changed", len(connectCalls))
	}
	members[0].Close()
	for range 2 {
		b.requireError("GET", apiPath("level"), nil)
	}
	if len(connectCalls) != 3 {
		t.Errorf("%d connections were made, want another one after the first failure", len(connectCalls))
	}
}

// smallBufferListener gives its connections a small send buffer, so that a slow reader soon blocks the writer.
type smallBufferListener struct{ net.Listener }

func (l smallBufferListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return conn, conn.(*net.TCPConn).SetWriteBuffer(4 << 10)
}

// TestSlowReaders verifies that clients that request large values without reading them do not block other requests.
func TestSlowReaders(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}, Listener: smallBufferListener{listen(t)}})
	putKey(t, etcd, "large", strings.Repeat("x", maxDisplayBytes))
	putKey(t, etcd, "small", "1")
	address, err := url.Parse(b.baseURL)
	must(t, err)
	for range 2 * maxConcurrentReads {
		conn, err := net.Dial("tcp", address.Host)
		must(t, err)
		defer func() { _ = conn.Close() }()
		must(t, errors.Join(conn.SetDeadline(time.Now().Add(writeTimeout/2)), conn.(*net.TCPConn).SetReadBuffer(4<<10)))
		_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: localhost\r\nCookie: %s\r\n\r\n", apiPath("value", "key", "large"), b.Jar.Cookies(address)[0])
		must(t, err)
		if _, err := conn.Read(make([]byte, 1)); err != nil { // Wait until the response has started.
			t.Fatal(err)
		}
	}
	b.Timeout = writeTimeout / 2
	if v := getJSON[Value](b, "value", "key", "small"); v.Text != "1" {
		t.Errorf("value = %v", v)
	}
}
