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

// Any bytes come through as they are, as keys and as values.
func TestAnyBytes(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	large := strings.Repeat("x\x00", 3<<18-200) // as large as etcd takes it
	for name, value := range map[string]string{
		"\x00\xff": "\x00\x01\xff", "empty": "", "large": large, "a b?&#%2F": "ä\r\n", `<img src=x onerror=alert(1)>`: `</script><script>alert(1)</script>`, "json": "[\"\xff\"]",
	} {
		key := "any/" + name
		putKey(t, etcd, key, value)
		v := get[Value](b, "value", "key", key)
		if stored, err := decode("", v.Bytes); err != nil || v.Key != encode(key) || v.Size != len(value) || len(value) <= maxShown && stored != value {
			t.Errorf("%.40q is shown as %.300v, %v", key, v, err)
		}
		answer := b.begin("GET", at("download", "key", key), nil)
		var got bytes.Buffer
		_, err := got.ReadFrom(answer.Body)
		_ = answer.Body.Close()
		if err != nil || got.String() != value || !strings.HasPrefix(answer.Header.Get("Content-Disposition"), "attachment;") {
			t.Errorf("%.40q is downloaded as %.40q, %v, %v", key, got.String(), answer.Header, err)
		}
		if len(value) > maxShown {
			if v.Text != "" || v.Bytes != "" || !strings.Contains(v.Note, "1.5 MiB") || v.Refusal == "" {
				t.Errorf("what is too large is shown: %.300v", v)
			}
			continue
		}
		edit := Edit{Key: v.Key, Modified: v.Modified, Bytes: encode("\x00" + value)}
		b.change("PUT", "value", edit)
		if v = get[Value](b, "value", "key", key); v.Bytes != edit.Bytes || v.Format != "binary" {
			t.Errorf("%.40q became %.300v", key, v)
		}
		if e := b.refused("PUT", at("value"), Edit{Key: v.Key, Modified: v.Modified, Text: "text"}); e.Code != Refused {
			t.Errorf("a text took the place of bytes: %v", e)
		}
	}
	lines := linesOf[LevelLine](b, "level", "prefix", "any/")
	if len(lines) != 7 || lines[0].Row == nil || lines[0].Row.Name != encode("\x00\xff") || lines[6].End == nil || lines[6].End.Next != "" {
		t.Errorf("the level is %v", lines)
	}
}

// A key may be as large as etcd takes it.
func TestLargestKey(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	key := "large/" + strings.Repeat("\xff", 3<<19-100)
	putKey(t, etcd, key, "1")
	if lines := linesOf[LevelLine](b, "level", "prefix", "large/"); len(lines) != 2 || lines[0].Row == nil || encode(key[6:]) != lines[0].Row.Name {
		t.Errorf("the level has %d lines", len(lines))
	}
	if v := get[Value](b, "value", "key", key); v.Text != "1" || v.Key != encode(key) {
		t.Errorf("it is shown as %.300v", v)
	}
}

// A new key may end with a lease, if that has not ended before.
func TestCreateWithLease(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	lease, err := etcd.Grant(t.Context(), 600)
	must(t, err)
	edit := Edit{Key: encode("a"), Text: "1", Lease: leaseID(int64(lease.ID))}
	b.change("POST", "value", edit)
	if v := get[Value](b, "value", "key", "a"); v.Lease != edit.Lease {
		t.Errorf("it ends with the lease %q", v.Lease)
	}
	if _, err := etcd.Revoke(t.Context(), lease.ID); err != nil {
		t.Fatal(err)
	}
	if e := b.refused("POST", at("value"), edit); e.Code != Missing || !strings.Contains(e.Message, "lease has expired or was revoked") {
		t.Errorf("with a lease that has ended: %v", e)
	}
	edit.Seconds = 500
	if e := b.refused("POST", at("value"), edit); e.Code != Invalid {
		t.Errorf("with two leases: %v", e)
	}
	edit.Lease = ""
	b.change("POST", "value", edit)
	b.refused("POST", at("value"), edit) // it is there: no lease stays of this attempt
	v, all := get[Value](b, "value", "key", "a"), linesOf[Lease](b, "leases")
	if len(all) != 1 || all[0].ID != v.Lease || all[0].Granted != 500 {
		t.Errorf("it ends with the lease %q of %v", v.Lease, all)
	}
}

// A level comes in pages of one revision, until that is compacted.
func TestPages(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	for i := range 150 {
		putKey(t, etcd, fmt.Sprintf("k/%03d/x", i), "")
	}
	page := linesOf[LevelLine](b, "level", "prefix", "k/", "limit", "100000")
	end := page[len(page)-1].End
	if len(page) != 101 || end == nil || end.Next == "" {
		t.Fatalf("the first page has %d lines, and ends with %v", len(page), end)
	}
	now := putKey(t, etcd, "k/new", "")
	next, err := decode("", end.Next)
	must(t, err)
	rest := func() (int, int64) {
		t.Helper()
		page := linesOf[LevelLine](b, "level", "prefix", "k/", "from", next, "revision", fmt.Sprint(end.Revision))
		return len(page) - 1, page[len(page)-1].End.Revision
	}
	if rows, revision := rest(); rows != 50 || revision != end.Revision {
		t.Errorf("%d rows of revision %d", rows, revision)
	}
	if _, err := etcd.Compact(t.Context(), now); err != nil {
		t.Fatal(err)
	}
	if rows, revision := rest(); rows != 51 || revision != now {
		t.Errorf("after the compaction, %d rows of revision %d", rows, revision)
	}
	if e := b.refused("GET", at("value", "key", "k/000/x", "revision", fmt.Sprint(end.Revision)), nil); e.Code != Compacted {
		t.Errorf("a compacted value: %v", e)
	}
	found := linesOf[SearchLine](b, "search", "text", "4/x")
	if last := found[len(found)-1]; !last.Done || last.More || last.Seen != 151 {
		t.Errorf("the search ends with %v", last)
	}
}

// Two people edit the same key.
func TestConflict(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	first := putKey(t, etcd, "a", "1")
	edit := Edit{Key: encode("a"), Modified: first, Text: "2"}
	status, text := b.ask("POST", at("preview"), edit)
	if p := decoded[Preview](b, status, text); p.Before != "1" || p.After != "2" {
		t.Errorf("the preview is %v", p)
	}
	second := putKey(t, etcd, "a", "other")
	for _, method := range []string{"PUT", "DELETE"} {
		if e := b.refused(method, at("value", "key", "a", "modified", fmt.Sprint(first)), edit); e.Code != Conflict || e.Present == nil || e.Present.Text != "other" || e.Present.Modified != second {
			t.Errorf("%s: %v", method, e)
		}
	}
	b.change("POST", "rename", Move{Key: encode("a"), Modified: second, Name: encode("b")})
	if e := b.refused("PUT", at("value"), edit); e.Code != Conflict || e.Present != nil {
		t.Errorf("what is gone: %v", e)
	}
	if h := get[History](b, "history", "key", "b"); len(h.Values) != 1 || h.Values[0].Text != "other" {
		t.Errorf("the history is %v", h)
	}
}

// A deleted key is told from one that never was: its last value and its history are still there.
func TestDeletedKey(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	putKey(t, etcd, "a", "1")
	last := putKey(t, etcd, "a", "2")
	if _, err := etcd.Delete(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if e := b.refused("GET", at("value", "key", "a"), nil); e.Code != Missing || e.Last != last || !strings.Contains(e.Message, fmt.Sprintf("deleted at revision %d", last+1)) {
		t.Errorf("it was deleted: %+v", e)
	}
	if h := get[History](b, "history", "key", "a", "revision", fmt.Sprint(last)); len(h.Values) != 2 || h.Values[0].Text != "2" {
		t.Errorf("its history is %v", h)
	}
	if e := b.refused("GET", at("value", "key", "b"), nil); e.Code != Missing || e.Last != 0 {
		t.Errorf("there never was one: %+v", e)
	}
}

// A member ends, and the page goes on with another one, and is told so.
func TestMemberEnds(t *testing.T) {
	t.Parallel()
	place, etcd, members := cluster(t, "a", "b", "c")
	b := open(t, &Local{Places: []Place{place}})
	putKey(t, etcd, "a", "1")
	lines := b.watch()
	first := answering(t, lines)
	isFirst := func(m *realetcd.Member) bool { return m.Client == first.Member }
	if first.Away != "" || !slices.ContainsFunc(members, isFirst) {
		t.Fatalf("it begins with %v", first)
	}
	ended := slices.IndexFunc(members, isFirst)
	members[0], members[ended] = members[ended], members[0]
	for i, member := range members {
		if v := get[Value](b, "value", "key", "a"); v.Text != "1" {
			t.Errorf("without %d members: %v", i, v)
		}
		if rows := linesOf[LevelLine](b, "level"); len(rows) != 2 || rows[0].Row == nil {
			t.Errorf("without %d members: %v", i, rows)
		}
		if i == 1 {
			if now := answering(t, lines); now.Away != first.Member || now.Member == first.Member || now.Member == "" {
				t.Errorf("after %s has ended, it is told %v", first.Member, now)
			}
		}
		member.Close()
	}
	if e := b.refused("GET", at("value", "key", "a"), nil); e.Code != Unavailable {
		t.Errorf("without any member: %v", e)
	}
	if status, text := b.ask("GET", "/api/v1/targets", nil); status != http.StatusOK || !strings.Contains(text, `"id":"etcd"`) {
		t.Errorf("the targets: %d %s", status, text)
	}
}

// silence is a connection to a member that hangs: what is sent there has no answer, and nobody hangs up.
type silence struct {
	net.Conn
	of *atomic.Value // its address
}

func (s silence) Write(text []byte) (int, error) {
	if s.of.Load() == s.RemoteAddr().String() {
		return len(text), nil
	}
	return s.Conn.Write(text)
}

// A member hangs, and does not even close its connections. The page goes on with another one all the same.
func TestMemberHangs(t *testing.T) {
	t.Parallel()
	_, etcd, _ := cluster(t, "a", "b", "c")
	putKey(t, etcd, "a", "1")
	var hangs atomic.Value
	place := placeAt(keyspace.Target{Endpoints: etcd.Endpoints(), Dial: func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		return silence{conn, &hangs}, err
	}})
	b := open(t, &Local{Places: []Place{place}})
	lines := b.watch()
	first := answering(t, lines)
	hangs.Store(strings.TrimPrefix(first.Member, "http://"))
	if rows := linesOf[LevelLine](b, "level"); len(rows) != 2 || rows[0].Row == nil {
		t.Errorf("the level has %v", rows)
	}
	if now := answering(t, lines); now.Away != first.Member || now.Member == first.Member {
		t.Errorf("%s hangs, and it is told %v", first.Member, now)
	}
}

// answering reads a watch up to where it tells which member answers.
func answering(t *testing.T, watch *bufio.Scanner) (now Answering) {
	t.Helper()
	for watch.Scan() {
		if watch.Text() != "event: member" {
			continue
		}
		watch.Scan()
		if err := json.Unmarshal([]byte(strings.TrimPrefix(watch.Text(), "data: ")), &now); err != nil {
			t.Fatalf("%q: %v", watch.Text(), err)
		}
		return now
	}
	t.Fatalf("the watch has ended: %v", watch.Err())
	return now
}
