package activity

import (
	"fmt"
	"math"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

var (
	start = time.Unix(1000, 0)
	root  = Viewer{SeesAddressesOf: func(string) bool { return true }, MayRead: func([]byte) bool { return true }}
)

func addressOf(i int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
}

func newRequest(user string, address int, key string) *Entry {
	return &Entry{Client: Client{user, addressOf(address)}, Prefix: []byte(key), Figures: load.Figures{Requests: 1}}
}

// requestsByName returns the rows of a report that covers one second.
func requestsByName(r *Recorder, viewer Viewer) map[string]float64 {
	report, rows := r.Report(start.Add(time.Second), slices.Values([]Entry{}), viewer), map[string]float64{}
	for _, c := range report.Clients {
		rows[c.User+"@"+strings.TrimPrefix(c.Address.String(), "invalid IP")] = c.Requests
	}
	for _, p := range report.Prefixes {
		rows[string(p.Prefix)] = p.Requests
	}
	return rows
}

func TestPrefixOf(t *testing.T) {
	for _, c := range []struct{ key, end, want string }{
		{"/a/b", "", "/a/b"},
		{"/a/", "/a0", "/a/"},
		{"/a/later-page\x00", "/a0", "/a/"},
		{"traefik", "traefil", "traefik"},
		{"/a/from", "/a/to", "/a/"},
		{"/a/1", "/b/1", "/"},
		{"/a/1", "\x00", ""},
		{"\x00", "\x00", ""},
		{"\xff", "\x00", ""},
	} {
		got := PrefixOf(etcdrpc.KeyRange{Key: []byte(c.key), End: []byte(c.end)})
		if string(got) != c.want || got == nil {
			t.Errorf("%q to %q: got %q, want %q", c.key, c.end, got, c.want)
		}
	}
}

func TestAncestors(t *testing.T) {
	for text, want := range map[string][]prefix{
		"/a/b/c":       {"/a/b/c", "/a/b/", "/a/"},
		"a//":          {"a//", "a/"},
		"/":            {"/"},
		"flat":         {"flat"},
		"/1/2/3/4/5/6": {"/1/2/3/4/5/", "/1/2/3/4/", "/1/2/3/", "/1/2/", "/1/"},
	} {
		var got []prefix
		for p := newPrefix([]byte(text)); p != ""; p = p.parent() {
			if got = append(got, p); p.level() != p.parent().level()+1 {
				t.Errorf("%q has the level %d", p, p.level())
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %q", text, got)
		}
	}
}

// TestHeavyHitters verifies that a hot key and a busy client keep their names among many others, and that no load is lost.
func TestHeavyHitters(t *testing.T) {
	r := NewRecorder(start)
	for i := range 10_000 {
		r.Add(newRequest("orders", i+1, fmt.Sprintf("/orders/%d/items/1", i)))
		r.Add(newRequest("orders", 0, "/orders/counter"))
		r.Add(newRequest("sessions", i+1, fmt.Sprint("session-", i)))
	}

	rows := requestsByName(r, root)
	for name, want := range map[string]float64{
		"/orders/counter": 10_000, "/orders/": 10_000, "": 10_000, "orders@10.0.0.0": 10_000, "orders@": 10_000, "sessions@": 10_000,
	} {
		if math.Abs(rows[name]-want) > maxRows {
			t.Errorf("%q has %v requests, want about %v", name, rows[name], want)
		}
	}
	var total float64
	for _, requests := range rows {
		total += requests
	}
	if total != 2*30_000 { // once by client, and once by prefix
		t.Errorf("the rows add up to %v", total)
	}
}

func TestMemoryIsBounded(t *testing.T) {
	heapWith := func(names int) int64 {
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		r := NewRecorder(start)
		for i := range names {
			r.Add(newRequest("user", i, fmt.Sprintf("/%d/key", i)))
		}
		runtime.GC()
		runtime.ReadMemStats(&after)
		runtime.KeepAlive(r)
		return int64(after.HeapAlloc) - int64(before.HeapAlloc)
	}

	// The rows of the last batch vary, up to maxRows.
	if thousand, million := heapWith(1000), heapWith(1_000_000); million > 2*thousand || million > 512<<10 {
		t.Errorf("a million names take %d bytes, and a thousand %d", million, thousand)
	}
}

func TestViewerSeesOnlyItsOwn(t *testing.T) {
	r := NewRecorder(start)
	r.Add(newRequest("blue", 1, "/blue/key"))
	r.Add(newRequest("green", 2, "/green/key"))
	r.Add(newRequest("green", 3, "/green/other"))

	got := requestsByName(r, Viewer{
		SeesAddressesOf: func(user string) bool { return user == "blue" },
		MayRead:         func(prefix []byte) bool { return strings.HasPrefix(string(prefix), "/blue/") },
	})
	if want := "map[:2 /blue/key:1 blue@10.0.0.1:1 green@:2]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestLoadExpires(t *testing.T) {
	r := NewRecorder(start)
	r.Add(newRequest("blue", 1, "/blue/key"))
	watch := slices.Values([]Entry{{Client: Client{"blue", addressOf(1)}, Figures: load.Figures{Watches: 1}}})

	for i, want := range []load.Figures{{Requests: 1 / period.Seconds(), Watches: 1}, {Watches: 1}} {
		now := start.Add(time.Duration(i+1) * period)
		r.Expire(now)
		if got := r.Report(now, watch, root).Clients; len(got) != 1 || got[0].Figures != want {
			t.Errorf("after %d periods: got %+v, want %+v", i+1, got, want)
		}
	}
}
