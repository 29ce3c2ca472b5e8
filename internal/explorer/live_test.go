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

// Changes are told as they happen; of many, some, and how many others there were.
func TestWatch(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	from := putKey(t, etcd, "a/", "")
	const many = 2000
	for range many / 100 {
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
	told, all := 0, 0
	for lines := b.watch("prefix", "a/", "revision", fmt.Sprint(from)); lines.Scan(); {
		text, isData := strings.CutPrefix(lines.Text(), "data: ")
		if !isData || strings.Contains(text, `"member"`) {
			continue
		}
		var change Change
		must(t, json.Unmarshal([]byte(text), &change))
		told, all = told+1, all+1+change.More
		if change.Deleted {
			break
		}
	}
	if all != many+1 || told > all/2 {
		t.Errorf("%d changes are told, which stand for %d of %d", told, all, many+1)
	}
	if _, err := etcd.Compact(t.Context(), from+3); err != nil {
		t.Fatal(err)
	}
	if status, text := b.ask("GET", at("watch", "prefix", "a/", "revision", "1"), nil); !strings.Contains(text, "event: failed\ndata: {\"code\":\"compacted\"") {
		t.Errorf("from a compacted revision on: %d %s", status, text)
	}
}

// Who is no longer known, as when a token has ended, sees nothing more, also of what is under way.
func TestVisitorIsForgotten(t *testing.T) {
	t.Parallel()
	place, _, _ := cluster(t, "a")
	var isForgotten atomic.Bool
	s := &Server{IsHost: isLoopback, Authenticate: func(*http.Request) (Visitor, error) {
		if isForgotten.Load() {
			return nil, Refuse(Unknown, "Sign in again.")
		}
		return localVisitor{place}, nil
	}}
	door := httptest.NewServer(s.Handler())
	defer door.Close()
	visitor := door.Client()
	visitor.Timeout = 5 * reviewInterval
	answer, err := visitor.Get(door.URL + at("watch"))
	must(t, err)
	defer func() { _ = answer.Body.Close() }()
	isForgotten.Store(true)
	if text, err := io.ReadAll(answer.Body); err != nil || !strings.Contains(string(text), "event: failed\ndata: {\"code\":\"unknown\"") {
		t.Errorf("the watch ends with %v, and says %s", err, text)
	}
}

// Somebody who begins another search no longer wants the first one.
func TestOneSearchAPerson(t *testing.T) {
	t.Parallel()
	var l limits
	l.init()
	first, endFirst := l.onlySearch(t.Context(), "a")
	other, endOther := l.onlySearch(t.Context(), "b")
	defer endOther()
	go func() {
		<-first.Done()
		endFirst()
	}()
	second, endSecond := l.onlySearch(t.Context(), "a")
	defer endSecond()
	if !errors.Is(context.Cause(first), errNewSearch) || other.Err() != nil || second.Err() != nil {
		t.Errorf("the first one: %v, of somebody else: %v, the second one: %v", context.Cause(first), other.Err(), second.Err())
	}
	for _, want := range []bool{true, true, false} {
		if _, err := l.enter("searches", "etcd", maxSearches); (err == nil) != want {
			t.Errorf("one more search: %v", err)
		}
	}
}

// A user of etcd's own who may read one folder.
func TestWithoutRights(t *testing.T) {
	t.Parallel()
	_, etcd, _ := cluster(t, "a")
	putKey(t, etcd, "mine/a", "1")
	putKey(t, etcd, "other", "1")
	realetcd.OnlyReads(t, etcd, "reader", "mine/")
	place := placeAt(keyspace.Target{Endpoints: etcd.Endpoints(), Username: "reader", Password: realetcd.Password})
	b := open(t, &Local{Places: []Place{place}})
	if rows := linesOf[LevelLine](b, "level", "prefix", "mine/"); len(rows) != 2 {
		t.Errorf("the folder has %v", rows)
	}
	for _, path := range []string{at("level"), at("value", "key", "other")} {
		if e := b.refused("GET", path, nil); e.Code != Denied || !strings.Contains(e.Message, "Open a folder that the user can read") {
			t.Errorf("%s: %v", path, e)
		}
	}
	if e := b.refused("POST", at("value"), Edit{Key: encode("mine/b"), Text: "1"}); e.Code != Denied {
		t.Errorf("a write: %v", e)
	}
}

// A door that nobody uses closes by itself; one that other machines could reach never opens.
func TestDoorCloses(t *testing.T) {
	t.Parallel()
	for address, opens := range map[string]bool{"127.0.0.1:0": true, "0.0.0.0:0": false} {
		listener, err := net.Listen("tcp", address)
		must(t, err)
		err = (&Local{Listener: listener, Idle: time.Millisecond}).Serve(t.Context())
		if (err == nil) != opens {
			t.Errorf("at %s: %v", address, err)
		}
		_ = listener.Close()
	}
}

// A page that is closed does not cost the others their connection; etcd that does not answer does.
func TestConnections(t *testing.T) {
	t.Parallel()
	place, _, members := cluster(t, "a")
	connect, made := place.Connect, make(chan bool, 10)
	place.Connect = func(ctx context.Context) (*keyspace.Client, error) {
		made <- true
		return connect(ctx)
	}
	b := open(t, &Local{Places: []Place{place}})
	for range 3 {
		_ = b.begin("GET", at("watch"), nil).Body.Close()
		linesOf[LevelLine](b, "level")
	}
	if len(made) != 1 {
		t.Errorf("%d connections were made", len(made))
	}
	b.door.Places[0].Way = "another" // as after a scale-out
	for range 2 {
		linesOf[LevelLine](b, "level")
	}
	if len(made) != 2 {
		t.Errorf("%d connections were made, want another one once there is another way", len(made))
	}
	members[0].Close()
	for range 2 {
		b.refused("GET", at("level"), nil)
	}
	if len(made) != 3 {
		t.Errorf("%d connections were made, want another one after the first failure", len(made))
	}
}

// narrow has connections on which little is on its way.
type narrow struct{ net.Listener }

func (n narrow) Accept() (net.Conn, error) {
	conn, err := n.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return conn, conn.(*net.TCPConn).SetWriteBuffer(4 << 10)
}

// Readers who ask for large values and do not take them hold nobody up.
func TestSlowReaders(t *testing.T) {
	t.Parallel()
	place, etcd, _ := cluster(t, "a")
	b := open(t, &Local{Places: []Place{place}, Listener: narrow{listen(t)}})
	putKey(t, etcd, "large", strings.Repeat("x", maxShown))
	putKey(t, etcd, "small", "1")
	address, err := url.Parse(b.base)
	must(t, err)
	for range 2 * maxRead {
		conn, err := net.Dial("tcp", address.Host)
		must(t, err)
		defer func() { _ = conn.Close() }()
		must(t, errors.Join(conn.SetDeadline(time.Now().Add(writeTimeout/2)), conn.(*net.TCPConn).SetReadBuffer(4<<10)))
		_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: localhost\r\nCookie: %s\r\n\r\n", at("value", "key", "large"), b.Jar.Cookies(address)[0])
		must(t, err)
		if _, err := conn.Read(make([]byte, 1)); err != nil { // its answer has begun
			t.Fatal(err)
		}
	}
	b.Timeout = writeTimeout / 2
	if v := get[Value](b, "value", "key", "small"); v.Text != "1" {
		t.Errorf("it is %v", v)
	}
}
