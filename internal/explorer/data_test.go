package explorer

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/realetcd"
)

// TestArbitraryBytes verifies that the API preserves arbitrary bytes in keys and values.
func TestArbitraryBytes(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	large := strings.Repeat("x\x00", 3<<18-200) // This is just below etcd's request limit.
	for name, value := range map[string]string{
		"\x00\xff": "\x00\x01\xff", "empty": "", "large": large, "a b?&#%2F": "ä\r\n",
		`<img src=x onerror=alert(1)>`: `</script><script>alert(1)</script>`, "json": "[\"\xff\"]",
	} {
		key := "any/" + name
		putKey(t, etcd, key, value)
		v := getJSON[Value](b, "value", "key", key)
		if stored, err := decodeBase64("", v.Bytes); err != nil || v.Key != encodeBase64(key) || v.Size != len(value) ||
			len(value) <= maxDisplayBytes && stored != value {
			t.Errorf("%.40q is shown as %.300v, %v", key, v, err)
		}
		resp := b.sendRequest("GET", apiPath("download", "key", key), nil)
		var got bytes.Buffer
		_, err := got.ReadFrom(resp.Body)
		_ = resp.Body.Close()
		if err != nil || got.String() != value || !strings.HasPrefix(resp.Header.Get("Content-Disposition"), "attachment;") {
			t.Errorf("%.40q is downloaded as %.40q, %v, %v", key, got.String(), resp.Header, err)
		}
		if len(value) > maxDisplayBytes {
			if v.Text != "" || v.Bytes != "" || !strings.Contains(v.Note, "1.5 MiB") || v.ReadOnlyReason == "" {
				t.Errorf("an oversized value is shown: %.300v", v)
			}
			continue
		}
		edit := Edit{Key: v.Key, Modified: v.Modified, Bytes: encodeBase64("\x00" + value)}
		b.mustWrite("PUT", "value", edit)
		if v = getJSON[Value](b, "value", "key", key); v.Bytes != edit.Bytes || v.Format != "binary" {
			t.Errorf("%.40q became %.300v", key, v)
		}
		if e := b.requireError("PUT", apiPath("value"), Edit{Key: v.Key, Modified: v.Modified, Text: "text"}); e.Code != CodeRejected {
			t.Errorf("saving a binary value as text: %v", e)
		}
	}
	lines := getLines[LevelLine](b, "level", "prefix", "any/")
	if len(lines) != 7 || lines[0].Row == nil || lines[0].Row.Name != encodeBase64("\x00\xff") || lines[6].End == nil || lines[6].End.Next != "" {
		t.Errorf("the level is %v", lines)
	}
}

// TestLargestKey verifies that the largest key that etcd accepts can be listed and read.
func TestLargestKey(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	key := "large/" + strings.Repeat("\xff", 3<<19-100)
	putKey(t, etcd, key, "1")
	lines := getLines[LevelLine](b, "level", "prefix", "large/")
	if len(lines) != 2 || lines[0].Row == nil || encodeBase64(key[6:]) != lines[0].Row.Name {
		t.Errorf("the level has %d lines", len(lines))
	}
	if v := getJSON[Value](b, "value", "key", key); v.Text != "1" || v.Key != encodeBase64(key) {
		t.Errorf("it is shown as %.300v", v)
	}
}

// TestCreateWithLease verifies that a new key can be attached to an existing or new lease, but not to a revoked one.
func TestCreateWithLease(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	lease, err := etcd.Grant(t.Context(), 600)
	must(t, err)
	edit := Edit{Key: encodeBase64("a"), Text: "1", Lease: formatLeaseID(int64(lease.ID))}
	b.mustWrite("POST", "value", edit)
	if v := getJSON[Value](b, "value", "key", "a"); v.Lease != edit.Lease {
		t.Errorf("the key has lease %q", v.Lease)
	}
	if _, err := etcd.Revoke(t.Context(), lease.ID); err != nil {
		t.Fatal(err)
	}
	if e := b.requireError("POST", apiPath("value"), edit); e.Code != CodeNotFound || !strings.Contains(e.Message, "lease has expired or was revoked") {
		t.Errorf("with a revoked lease: %v", e)
	}
	edit.Seconds = 500
	if e := b.requireError("POST", apiPath("value"), edit); e.Code != CodeInvalid {
		t.Errorf("with two leases: %v", e)
	}
	edit.Lease = ""
	b.mustWrite("POST", "value", edit)
	b.requireError("POST", apiPath("value"), edit) // The key exists. The failed attempt must not leak a lease.
	v, leases := getJSON[Value](b, "value", "key", "a"), getLines[Lease](b, "leases")
	if len(leases) != 1 || leases[0].ID != v.Lease || leases[0].GrantedSeconds != 500 {
		t.Errorf("the key has lease %q; all leases: %v", v.Lease, leases)
	}
}

// TestPagination verifies that all pages of a folder are read at the same revision, until it is compacted.
func TestPagination(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	for i := range 150 {
		putKey(t, etcd, fmt.Sprintf("k/%03d/x", i), "")
	}
	page := getLines[LevelLine](b, "level", "prefix", "k/", "limit", "100000")
	end := page[len(page)-1].End
	if len(page) != 101 || end == nil || end.Next == "" {
		t.Fatalf("the first page has %d lines, and ends with %v", len(page), end)
	}
	latestRevision := putKey(t, etcd, "k/new", "")
	next, err := decodeBase64("", end.Next)
	must(t, err)
	getSecondPage := func() (int, int64) {
		t.Helper()
		page := getLines[LevelLine](b, "level", "prefix", "k/", "from", next, "revision", fmt.Sprint(end.Revision))
		return len(page) - 1, page[len(page)-1].End.Revision
	}
	if rows, revision := getSecondPage(); rows != 50 || revision != end.Revision {
		t.Errorf("%d rows of revision %d", rows, revision)
	}
	if _, err := etcd.Compact(t.Context(), latestRevision); err != nil {
		t.Fatal(err)
	}
	if rows, revision := getSecondPage(); rows != 51 || revision != latestRevision {
		t.Errorf("after the compaction, %d rows of revision %d", rows, revision)
	}
	if e := b.requireError("GET", apiPath("value", "key", "k/000/x", "revision", fmt.Sprint(end.Revision)), nil); e.Code != CodeCompacted {
		t.Errorf("a compacted value: %v", e)
	}
	results := getLines[SearchLine](b, "search", "text", "4/x")
	if last := results[len(results)-1]; !last.Done || last.More || last.KeysSeen != 151 {
		t.Errorf("the search ends with %v", last)
	}
}

// TestConflict verifies that a write fails if the key was changed or deleted after it was read.
func TestConflict(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	firstRevision := putKey(t, etcd, "a", "1")
	edit := Edit{Key: encodeBase64("a"), Modified: firstRevision, Text: "2"}
	status, text := b.fetch("POST", apiPath("preview"), edit)
	if p := mustDecode[Preview](b, status, text); p.Before.Text != "1" || p.After.Text != "2" {
		t.Errorf("the preview is %v", p)
	}
	secondRevision := putKey(t, etcd, "a", "other")
	for _, method := range []string{"PUT", "DELETE"} {
		e := b.requireError(method, apiPath("value", "key", "a", "modified", fmt.Sprint(firstRevision)), edit)
		if e.Code != CodeConflict || e.Present == nil || e.Present.Text != "other" || e.Present.Modified != secondRevision {
			t.Errorf("%s: %v", method, e)
		}
	}
	b.mustWrite("POST", "rename", Move{Key: encodeBase64("a"), Modified: secondRevision, Name: encodeBase64("b")})
	if e := b.requireError("PUT", apiPath("value"), edit); e.Code != CodeConflict || e.Present != nil {
		t.Errorf("updating a deleted key: %v", e)
	}
	if h := getJSON[History](b, "history", "key", "b"); len(h.Values) != 1 || h.Values[0].Text != "other" {
		t.Errorf("the history is %v", h)
	}
}

// TestDeletedKey verifies that a deleted key is distinguished from one that never existed, and that its history can be
// read.
func TestDeletedKey(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	putKey(t, etcd, "a", "1")
	lastRevision := putKey(t, etcd, "a", "2")
	if _, err := etcd.Delete(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if e := b.requireError("GET", apiPath("value", "key", "a"), nil); e.Code != CodeNotFound || e.LastRevision != lastRevision ||
		!strings.Contains(e.Message, fmt.Sprintf("deleted at revision %d", lastRevision+1)) {
		t.Errorf("deleted key: %+v", e)
	}
	if h := getJSON[History](b, "history", "key", "a", "revision", fmt.Sprint(lastRevision)); len(h.Values) != 2 || h.Values[0].Text != "2" {
		t.Errorf("its history is %v", h)
	}
	if e := b.requireError("GET", apiPath("value", "key", "b"), nil); e.Code != CodeNotFound || e.LastRevision != 0 {
		t.Errorf("key that never existed: %+v", e)
	}
}

// TestFailoverWhenMemberStops verifies that reads move to another member, and that the watch reports it.
func TestFailoverWhenMemberStops(t *testing.T) {
	t.Parallel()
	target, etcd, members := startCluster(t, "a", "b", "c")
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	putKey(t, etcd, "a", "1")
	lines := b.watch()
	initial := nextActiveMember(t, lines)
	isInitial := func(m *realetcd.Member) bool { return m.ClientURL == initial.Member }
	if initial.Unavailable != "" || !slices.ContainsFunc(members, isInitial) {
		t.Fatalf("the initial member is %v", initial)
	}
	activeIndex := slices.IndexFunc(members, isInitial)
	members[0], members[activeIndex] = members[activeIndex], members[0]
	for i, member := range members {
		if v := getJSON[Value](b, "value", "key", "a"); v.Text != "1" {
			t.Errorf("without %d members: %v", i, v)
		}
		if rows := getLines[LevelLine](b, "level"); len(rows) != 2 || rows[0].Row == nil {
			t.Errorf("without %d members: %v", i, rows)
		}
		if i == 1 {
			if current := nextActiveMember(t, lines); current.Unavailable != initial.Member || current.Member == initial.Member || current.Member == "" {
				t.Errorf("after %s stopped, the watch reports %v", initial.Member, current)
			}
		}
		member.Close()
	}
	if e := b.requireError("GET", apiPath("value", "key", "a"), nil); e.Code != CodeUnavailable {
		t.Errorf("without any member: %v", e)
	}
	if status, text := b.fetch("GET", "/api/v1/targets", nil); status != http.StatusOK || !strings.Contains(text, `"id":"etcd"`) {
		t.Errorf("the targets: %d %s", status, text)
	}
}

// blackholeConn simulates a hung member: it discards writes to hungAddress and keeps the connection open.
type blackholeConn struct {
	net.Conn
	hungAddress *atomic.Value
}

func (s blackholeConn) Write(text []byte) (int, error) {
	if s.hungAddress.Load() == s.RemoteAddr().String() {
		return len(text), nil
	}
	return s.Conn.Write(text)
}

// TestMemberHangs verifies that reads move to another member when one hangs without closing its connections.
func TestMemberHangs(t *testing.T) {
	t.Parallel()
	_, etcd, _ := startCluster(t, "a", "b", "c")
	putKey(t, etcd, "a", "1")
	var hungAddress atomic.Value
	target := newTestTarget(keyspace.Target{Endpoints: etcd.Endpoints(), Dial: func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		return blackholeConn{conn, &hungAddress}, err
	}})
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	lines := b.watch()
	initial := nextActiveMember(t, lines)
	hungAddress.Store(strings.TrimPrefix(initial.Member, "http://"))
	if rows := getLines[LevelLine](b, "level"); len(rows) != 2 || rows[0].Row == nil {
		t.Errorf("the level has %v", rows)
	}
	if current := nextActiveMember(t, lines); current.Unavailable != initial.Member || current.Member == initial.Member {
		t.Errorf("%s hangs, and the watch reports %v", initial.Member, current)
	}
}

// nextActiveMember reads a watch up to the next "member" event, and returns that event.
func nextActiveMember(t *testing.T, watch *bufio.Scanner) (active ActiveMember) {
	t.Helper()
	for watch.Scan() {
		if watch.Text() != "event: member" {
			continue
		}
		watch.Scan()
		if err := json.Unmarshal([]byte(strings.TrimPrefix(watch.Text(), "data: ")), &active); err != nil {
			t.Fatalf("%q: %v", watch.Text(), err)
		}
		return active
	}
	t.Fatalf("the watch has ended: %v", watch.Err())
	return active
}
