package member

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/quorate/quorate/internal/lib/history"
)

// TestListChanges verifies that a user gets all changes of its own keys until the last compaction, and none of other keys.
func TestListChanges(t *testing.T) {
	t.Parallel()
	m := newSharedMember(t)
	list := func(c *clientv3.Client, key, end string) (lines []string, err error) {
		for page := (history.Page{First: 1, Oldest: -1}); err == nil && !page.IsComplete(); {
			page, err = history.List(m.ctx, c.ActiveConnection(), &pb.RangeRequest{Key: []byte(key), RangeEnd: []byte(end), Revision: page.First - 1})
			for _, c := range page.Changes {
				lines = append(lines, fmt.Sprintf("%d %t %d %s %s", c.Revision, c.Deleted, c.Keys, c.FirstKey, c.LastKey))
			}
		}
		return lines, err
	}
	requireChanges := func(c *clientv3.Client, key, end string, want ...string) {
		t.Helper()
		if got, err := list(c, key, end); err != nil || !slices.Equal(got, want) {
			t.Errorf("from %q to %q: got %q, want %q: %v", key, end, got, want, err)
		}
	}
	first := putKey(t, m.blue, "/blue/a", "1")
	must(t, m.do(m.blue, txnOf(clientv3.OpPut("/blue/c", ""), clientv3.OpPut("/blue/b", "")))())
	putKey(t, m.green, "/green/a", "1")
	m.succeed(m.blue.Delete(m.ctx, "/blue/", clientv3.WithPrefix()))
	want := []string{
		fmt.Sprintf("%d true 3 /blue/a /blue/c", first+3), fmt.Sprintf("%d false 2 /blue/b /blue/c", first+1), fmt.Sprintf("%d false 1 /blue/a ", first),
	}
	requireChanges(m.blue, "/blue/", "/blue0", want...)
	requireChanges(m.blue, "/blue/a", "", fmt.Sprintf("%d true 1 /blue/a ", first+3), want[2])
	requireChanges(m.root, "/c", "\x00", fmt.Sprintf("%d false 1 /green/a ", first+2))

	for _, keys := range [][2]string{{"/green/", "/green0"}, {"/green/a", ""}, {"/blue/", "\x00"}, {"/blue/", "/h"}, {"\x00", "\x00"}} {
		m.requireRefused("permission denied", func() error { _, err := list(m.blue, keys[0], keys[1]); return err })
	}
	m.requireRefused("key is not provided", func() error { _, err := list(m.blue, "", "\x00"); return err })
	stranger := etcdClientWithTLS(t, m.cas.client.clientTLS("stranger"), m.pod)
	m.requireRefused("permission denied", func() error { _, err := list(stranger, "/blue/", "/blue0"); return err })

	m.succeed(m.root.Compact(m.ctx, first+1))
	requireChanges(m.blue, "/blue/", "/blue0", want[0])
}

// TestListWriters verifies that the member names the writer of each kind of write, and only to a user who may read one of its keys.
func TestListWriters(t *testing.T) {
	t.Parallel()
	m := newSharedMember(t)
	list := func(c *clientv3.Client, prefix string, revision int64) ([]*history.Writer, error) {
		query := history.WritersQuery{Key: []byte(prefix), End: []byte(clientv3.GetPrefixRangeEnd(prefix)), Revisions: []int64{revision}}
		return history.ListWriters(m.ctx, c.ActiveConnection(), query)
	}
	// requireWriters checks the answers to root, blue and green.
	requireWriters := func(revision int64, want string) {
		t.Helper()
		var got []string
		for i, c := range []*clientv3.Client{m.root, m.blue, m.green} {
			writers, err := list(c, []string{"/", "/blue/", "/green/"}[i], revision)
			if must(t, err); writers[0] == nil {
				writers[0] = &history.Writer{User: "-"}
			}
			got = append(got, writers[0].User)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("revision %d: got %q, want %s", revision, got, want)
		}
	}
	write := func(err error) int64 { must(t, err); return m.member.View().Server.Server.KV().Rev() }
	grant := func() clientv3.LeaseID {
		lease, err := m.root.Grant(m.ctx, 3600)
		must(t, err)
		return lease.ID
	}
	put, deletePrefix := clientv3.OpPut, func(prefix string) clientv3.Op { return clientv3.OpDelete(prefix, clientv3.WithPrefix()) }

	bluePut := putKey(t, m.blue, "/blue/a", "1")
	// A request without an effect gets the revision of the last write.
	m.succeed(m.green.Delete(m.ctx, "/green/missing"))
	m.succeed(m.green.Txn(m.ctx).If(clientv3.Compare(clientv3.Version("/green/a"), ">", 0)).Then(put("/green/a", "")).Else(deletePrefix("/green/")).Commit())
	m.succeed(m.green.Revoke(m.ctx, grant()))
	requireWriters(bluePut, "blue blue -")
	requireWriters(write(m.do(m.root, txnOf(txnOf(put("/blue/b", "")), put("/green/b", "")))()), "root root root")
	requireWriters(write(m.do(m.root, txnOf(put("/a", ""), put("/z", "")))()), "root - -")

	lease := grant()
	lock, err := v3lockpb.NewLockClient(m.green.ActiveConnection()).Lock(m.ctx, &v3lockpb.LockRequest{Name: []byte("/green/lock"), Lease: int64(lease)})
	requireWriters(write(err), "green - green")
	_, err = v3lockpb.NewLockClient(m.green.ActiveConnection()).Unlock(m.ctx, &v3lockpb.UnlockRequest{Key: lock.Key})
	requireWriters(write(err), "green - green")

	var leased, plain []clientv3.Op
	for i := range 100 {
		leased, plain = append(leased, put(fmt.Sprint("/green/hidden", i), "", clientv3.WithLease(lease))), append(plain, put(fmt.Sprint("/blue/hidden", i), ""))
	}
	must(t, m.do(m.root, txnOf(leased...))())
	_, err = m.green.Revoke(m.ctx, lease)
	revocation := write(err)
	requireWriters(revocation, "green - green")
	must(t, m.do(m.root, txnOf(plain...))())
	deletion := write(m.do(m.root, deletePrefix("/blue/"))())
	requireWriters(deletion, "root root -")
	for _, fields := range []string{
		fmt.Sprintf(`"revision":%d,"count":100,"user":"green","address":"127.`, revocation), fmt.Sprintf(`"revision":%d,"count":102,"user":"root"`, deletion),
	} {
		if !strings.Contains(m.logs.String(), fields) {
			t.Errorf("the log lacks %s", fields)
		}
	}
	for line := range strings.Lines(m.logs.String()) {
		if strings.Contains(line, "deleted many keys") && (strings.Contains(line, "/blue") || strings.Contains(line, "/green")) {
			t.Errorf("the log has a key: %s", line)
		}
	}

	m.succeed(m.root.Compact(m.ctx, putKey(t, m.root, "/a", ""), clientv3.WithCompactPhysical()))
	requireWriters(deletion, "root root -")
	requireWriters(revocation, "green - green")
	for _, prefix := range []string{"/green/", "/"} {
		m.requireRefused("permission denied", func() error { _, err := list(m.blue, prefix, revocation); return err })
	}
	stranger := etcdClientWithTLS(t, m.cas.client.clientTLS("stranger"), m.pod)
	m.requireRefused("permission denied", func() error { _, err := list(stranger, "/blue/", bluePut); return err })
}

// TestHistoryInTurn verifies that the many calls of one user delay that of another by few of them.
func TestHistoryInTurn(t *testing.T) {
	m := newSharedMember(t)
	putMiB(t, m.green, "/green/key", 40)

	const calls, requests = 60, `quorate_member_user_requests_total{user="blue"}`
	ctx, cancel := context.WithCancel(m.ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	var served atomic.Int64
	before := m.readMetric(requests)
	for range calls {
		running.Go(func() {
			for ctx.Err() == nil {
				_, _ = history.List(ctx, m.blue.ActiveConnection(), &pb.RangeRequest{Key: []byte("/blue/key")})
				served.Add(1)
			}
		})
	}
	waitFor(t, "all calls of blue wait", func() bool { return m.readMetric(requests) >= before+calls })
	servedBefore := served.Load()
	m.succeed(history.List(ctx, m.green.ActiveConnection(), &pb.RangeRequest{Key: []byte("/green/key")}))
	if ahead := served.Load() - servedBefore; ahead > calls/2 {
		t.Errorf("green has waited for %d calls of blue", ahead)
	}
}
