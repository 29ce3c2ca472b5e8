package keyspace

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/realetcd"
)

// A key is written, changed twice at once, renamed and deleted; its lease stays.
func TestEdit(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, etcd, _ := opened(t, "a")
	lease, err := etcd.Grant(ctx, 600)
	must(t, err)
	get := func(key string) KeyValue {
		t.Helper()
		v, err := c.Get(ctx, key, 0)
		if err != nil {
			t.Fatalf("%s: %v", key, err)
		}
		return v
	}
	done := func(_ int64, err error) {
		t.Helper()
		must(t, err)
	}
	conflict := func(present string) func(int64, error) {
		return func(_ int64, err error) {
			t.Helper()
			var c *Conflict
			if !errors.As(err, &c) || (c.Present == nil) != (present == "") || present != "" && c.Present.Value != present {
				t.Errorf("it should be in conflict with %q, and is %v", present, err)
			}
		}
	}

	done(c.Create(ctx, "a", "1", int64(lease.ID)))
	conflict("1")(c.Create(ctx, "a", "2", 0))
	read := get("a")
	done(c.Put(ctx, read, "2"))
	conflict("2")(c.Put(ctx, read, "3"))
	conflict("2")(c.Delete(ctx, read))
	done(c.Create(ctx, "b", "other", 0))
	conflict("other")(c.Rename(ctx, get("a"), "b"))
	read = get("a")
	done(c.Rename(ctx, read, "c"))
	conflict("")(c.Put(ctx, read, "3"))
	if _, err := c.Get(ctx, "a", 0); !errors.Is(err, ErrNoKey) {
		t.Errorf("the former name: %v", err)
	}
	if v := get("c"); v.Value != "2" || v.Lease != int64(lease.ID) {
		t.Errorf("the new name has %+v", v)
	}

	leases, err := c.Leases(ctx)
	if err != nil || len(leases) != 1 {
		t.Errorf("leases %v, %v", leases, err)
	}
	if l, err := c.Lease(ctx, int64(lease.ID)); err != nil || strings.Join(l.Keys, " ") != "c" || l.Granted != 600 || l.Seconds < 1 {
		t.Errorf("the lease is %+v, %v", l, err)
	}
	if _, err := etcd.Revoke(ctx, lease.ID); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Lease(ctx, int64(lease.ID)); !errors.Is(err, ErrNoLease) {
		t.Errorf("it was revoked: %v", err)
	}
	if _, err := c.Get(ctx, "c", 0); !errors.Is(err, ErrNoKey) {
		t.Errorf("its key: %v", err)
	}
}

func TestWatch(t *testing.T) {
	t.Parallel()
	c, etcd, _ := opened(t, "a")
	first := putKey(t, etcd, "a/1", "x")
	for _, op := range []clientv3.Op{clientv3.OpPut("a/2", "y"), clientv3.OpPut("b", "z"), clientv3.OpDelete("a/1")} {
		if _, err := etcd.Do(t.Context(), op); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	var seen []string
	err := c.Watch(ctx, "a/", first, func(events []Event) {
		for _, e := range events {
			seen = append(seen, e.Key+"="+e.Value)
			if e.Deleted {
				cancel()
			}
		}
	})
	if got := strings.Join(seen, " "); !errors.Is(err, context.Canceled) || got != "a/2=y a/1=" {
		t.Errorf("seen %s, %v", got, err)
	}
	last := putKey(t, etcd, "b", "")
	if _, err := etcd.Compact(t.Context(), last); err != nil {
		t.Fatal(err)
	}
	if err := c.Watch(t.Context(), "", 1, func([]Event) {}); !errors.Is(err, ErrCompacted) {
		t.Errorf("from a compacted revision on: %v", err)
	}
}

// The one that is asked goes away, and another one answers: a follower if there is one. Reading needs no quorum.
func TestMemberGoesAway(t *testing.T) {
	t.Parallel()
	c, etcd, members := opened(t, "a", "b", "c")
	for _, key := range []string{"a", "b/c"} {
		putKey(t, etcd, key, "x")
	}
	for range 2 {
		all := c.Members(t.Context())
		at := c.present.Load()
		if m := members[at]; len(all) != 3 || m.Server.Lead() == uint64(m.Server.MemberID()) {
			t.Errorf("%s is asked, and leads", m.Name)
		}
		members[at].Close()
		if rows := strings.Join(shown(t, c, "", 9), " "); rows != "a b/" {
			t.Errorf("without %s there are %s", members[at].Name, rows)
		}
		if c.present.Load() == at {
			t.Errorf("%s is still asked", members[at].Name)
		}
	}
}

// A member ends while a level is read: nothing is left out or told twice.
func TestMemberEndsWithinALevel(t *testing.T) {
	t.Parallel()
	c, etcd, members := opened(t, "a", "b", "c")
	const folders = 50
	var last int64 // a follower may be a write behind
	for i := range folders {
		last = putKey(t, etcd, fmt.Sprintf("k/%02d/x", i), "")
	}
	asked, _ := c.Answering()
	var rows []string
	_, err := c.Level(t.Context(), Page{Prefix: "k/", Revision: last}, func(r Row) {
		if rows = append(rows, r.Name); len(rows) != folders/2 {
			return
		}
		for _, m := range members {
			if m.Client == asked {
				m.Close()
			}
		}
	})
	if err != nil || len(rows) != folders || rows[0] != "00" || rows[folders-1] != fmt.Sprint(folders-1) {
		t.Errorf("rows %q, %v", rows, err)
	}
	if now, away := c.Answering(); away != asked || now == asked {
		t.Errorf("%s ended, and %s answers in place of %q", asked, now, away)
	}
}

// A member that did not answer is noticed when it does again, without a question to it.
func TestMemberReturns(t *testing.T) {
	t.Parallel()
	c, _, members := opened(t, "a", "b", "c")
	asked, _ := c.Answering()
	gone := members[slices.IndexFunc(members, func(m *realetcd.Member) bool { return m.Client == asked })]
	was := gone.Config()
	gone.Close()
	if _, err := c.Get(t.Context(), "a", 0); !errors.Is(err, ErrNoKey) {
		t.Errorf("the others say %v", err)
	}
	if now, away := c.Answering(); away != asked || now == asked {
		t.Errorf("%s ended, and %s answers in place of %q", asked, now, away)
	}
	gone.Start(t, filepath.Dir(was.Dir), "existing", was.InitialCluster)
	for end := time.Now().Add(30 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		_, away := c.Answering()
		if away == "" {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s answers again, and is still told not to", away)
		}
	}
}

// Who has a certificate that has ended is told so, and not only that no member answers.
func TestExpiredCertificate(t *testing.T) {
	t.Parallel()
	ended := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: "reader"}, NotAfter: ended}
	target := Target{Endpoints: []string{"https://127.0.0.1:1"}, TLS: &tls.Config{Certificates: []tls.Certificate{{Leaf: leaf}}}}
	if _, err := Open(t.Context(), target); err == nil || !strings.Contains(err.Error(), "of reader expired on 2026-01-02 03:04:05") {
		t.Errorf("it says %v", err)
	}
	if err := expired(target.TLS, ended); err != nil {
		t.Errorf("in its last second: %v", err)
	}
}
