package member

import (
	"fmt"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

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
