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

// TestEdit verifies that writes detect conflicts, and that updating and renaming a key keep its lease.
func TestEdit(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, etcd, _ := startCluster(t, "a")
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
	requireSuccess := func(_ int64, err error) {
		t.Helper()
		must(t, err)
	}
	expectConflict := func(wantValue string) func(int64, error) {
		return func(_ int64, err error) {
			t.Helper()
			var c *Conflict
			if !errors.As(err, &c) || (c.Current == nil) != (wantValue == "") || wantValue != "" && c.Current.Value != wantValue {
				t.Errorf("want a conflict with %q, got %v", wantValue, err)
			}
		}
	}

	requireSuccess(c.Create(ctx, "a", "1", int64(lease.ID)))
	expectConflict("1")(c.Create(ctx, "a", "2", 0))
	original := get("a")
	requireSuccess(c.Put(ctx, original, "2", original.Lease))
	expectConflict("2")(c.Put(ctx, original, "3", original.Lease))
	expectConflict("2")(c.Delete(ctx, original))
	requireSuccess(c.Create(ctx, "b", "other", 0))
	expectConflict("other")(c.Rename(ctx, get("a"), "b"))
	original = get("a")
	requireSuccess(c.Rename(ctx, original, "c"))
	expectConflict("")(c.Put(ctx, original, "3", original.Lease))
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
	if l, err := c.Lease(ctx, int64(lease.ID)); err != nil || strings.Join(l.Keys, " ") != "c" || l.GrantedTTL != 600 || l.TTL < 1 {
		t.Errorf("the lease is %+v, %v", l, err)
	}
	if _, err := etcd.Revoke(ctx, lease.ID); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Lease(ctx, int64(lease.ID)); !errors.Is(err, ErrNoLease) {
		t.Errorf("revoked lease: %v", err)
	}
	if _, err := c.Get(ctx, "c", 0); !errors.Is(err, ErrNoKey) {
		t.Errorf("key of the revoked lease: %v", err)
	}
}

func TestWatch(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	startRevision := putKey(t, etcd, "a/1", "x")
	for _, op := range []clientv3.Op{clientv3.OpPut("a/2", "y"), clientv3.OpPut("b", "z"), clientv3.OpDelete("a/1")} {
		if _, err := etcd.Do(t.Context(), op); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	var received []string
	err := c.Watch(ctx, "a/", startRevision, func(events []Event) {
		for _, e := range events {
			received = append(received, e.Key+"="+e.Value)
			if e.Deleted {
				cancel()
			}
		}
	})
	if got := strings.Join(received, " "); !errors.Is(err, context.Canceled) || got != "a/2=y a/1=" {
		t.Errorf("seen %s, %v", got, err)
	}
	lastRevision := putKey(t, etcd, "b", "")
	if _, err := etcd.Compact(t.Context(), lastRevision); err != nil {
		t.Fatal(err)
	}
	if err := c.Watch(t.Context(), "", 1, func([]Event) {}); !errors.Is(err, ErrCompacted) {
		t.Errorf("from a compacted revision on: %v", err)
	}
}

// TestFailover verifies that reads go to a follower, fail over when it stops, and need no quorum.
func TestFailover(t *testing.T) {
	t.Parallel()
	c, etcd, members := startCluster(t, "a", "b", "c")
	for _, key := range []string{"a", "b/c"} {
		putKey(t, etcd, key, "x")
	}
	for range 2 {
		statuses := c.Members(t.Context())
		active := c.activeIndex.Load()
		if m := members[active]; len(statuses) != 3 || m.Server.Lead() == uint64(m.Server.MemberID()) {
			t.Errorf("the active member %s is the leader", m.Name)
		}
		members[active].Close()
		if rows := strings.Join(listAllRows(t, c, "", 9), " "); rows != "a b/" {
			t.Errorf("without %s there are %s", members[active].Name, rows)
		}
		if c.activeIndex.Load() == active {
			t.Errorf("%s is still the active member", members[active].Name)
		}
	}
}

// TestFailoverDuringListing verifies that no row is lost or repeated when the active member stops during ListLevel.
func TestFailoverDuringListing(t *testing.T) {
	t.Parallel()
	c, etcd, members := startCluster(t, "a", "b", "c")
	const folders = 50
	var lastRevision int64 // a follower may be a write behind
	for i := range folders {
		lastRevision = putKey(t, etcd, fmt.Sprintf("k/%02d/x", i), "")
	}
	initial, _ := c.ActiveMember()
	var rows []string
	_, err := c.ListLevel(t.Context(), Page{Prefix: "k/", Revision: lastRevision}, func(r Row) {
		if rows = append(rows, r.Name); len(rows) != folders/2 {
			return
		}
		for _, m := range members {
			if m.ClientURL == initial {
				m.Close()
			}
		}
	})
	if err != nil || len(rows) != folders || rows[0] != "00" || rows[folders-1] != fmt.Sprint(folders-1) {
		t.Errorf("rows %q, %v", rows, err)
	}
	if active, unavailable := c.ActiveMember(); unavailable != initial || active == initial {
		t.Errorf("after %s stopped: active = %s, unavailable = %q", initial, active, unavailable)
	}
}

// TestMemberReturns verifies that the Client detects the recovery of a member to which it sends no reads.
func TestMemberReturns(t *testing.T) {
	t.Parallel()
	c, _, members := startCluster(t, "a", "b", "c")
	initial, _ := c.ActiveMember()
	stoppedMember := members[slices.IndexFunc(members, func(m *realetcd.Member) bool { return m.ClientURL == initial })]
	config := stoppedMember.Config()
	stoppedMember.Close()
	if _, err := c.Get(t.Context(), "a", 0); !errors.Is(err, ErrNoKey) {
		t.Errorf("Get after failover: %v", err)
	}
	if active, unavailable := c.ActiveMember(); unavailable != initial || active == initial {
		t.Errorf("after %s stopped: active = %s, unavailable = %q", initial, active, unavailable)
	}
	stoppedMember.Start(t, filepath.Dir(config.Dir), "existing", config.InitialCluster)
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		_, unavailable := c.ActiveMember()
		if unavailable == "" {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s has recovered, but is still reported as unavailable", unavailable)
		}
	}
}

// TestExpiredCertificate verifies that Open reports an expired client certificate instead of unreachable members.
func TestExpiredCertificate(t *testing.T) {
	t.Parallel()
	notAfter := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: "reader"}, NotAfter: notAfter}
	target := Target{Endpoints: []string{"https://127.0.0.1:1"}, TLS: &tls.Config{Certificates: []tls.Certificate{{Leaf: leaf}}}}
	if _, err := Open(t.Context(), target); err == nil || !strings.Contains(err.Error(), "of reader expired on 2026-01-02 03:04:05") {
		t.Errorf("Open returned %v", err)
	}
	if err := checkCertificateExpiry(target.TLS, notAfter); err != nil {
		t.Errorf("in its last second: %v", err)
	}
}
