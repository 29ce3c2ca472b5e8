package keyspace

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/realetcd"
)

// TestRestrictedUser verifies that listings, searches and watches show each readable key once, with permissions that
// overlap, select one key, have no upper bound, or allow only writes.
func TestRestrictedUser(t *testing.T) {
	t.Parallel()
	checkRestrictedUser(t, realetcd.StartCluster(t, "a")[0].ClientURL)
}

func checkRestrictedUser(t *testing.T, endpoint string) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	check := func(_ any, err error) { t.Helper(); must(t, err) }
	open := func(user string) *Client {
		c, err := Open(ctx, Target{Endpoints: []string{endpoint}, Username: user, Password: realetcd.Password})
		must(t, err)
		t.Cleanup(c.Close)
		return c
	}
	realetcd.EnableAuthWithReader(t, open("").clusterClient, "reader", "a/b/")
	root := open("root").clusterClient
	for key, end := range map[string]string{"a/": "", "a/b/c": "a/d", "a/b/c/": "a/b/c0", "k": "", "y": unbounded} {
		check(root.RoleGrantPermission(ctx, "reader", key, end, clientv3.PermissionType(clientv3.PermReadWrite)))
	}
	check(root.RoleGrantPermission(ctx, "reader", "w/", "w0", clientv3.PermissionType(clientv3.PermWrite)))
	c, want := open("reader"), strings.Fields("a/ a/b/1 a/b/c/1 a/c k z/1")

	var watched, scanned []string
	watchCtx, stopWatch := context.WithCancel(ctx)
	defer stopWatch()
	unwritten := append(strings.Fields("a/a a/d k2 w/1"), want...)
	err := c.Watch(watchCtx, "", 0, func(events []Event) {
		for ; len(unwritten) > 0; unwritten = unwritten[1:] {
			check(root.Put(ctx, unwritten[0], ""))
		}
		for _, e := range events {
			if watched = append(watched, e.Key); len(watched) == len(want) {
				stopWatch()
			}
		}
	})
	collect := func(batch []KeyValue, _ int64) error {
		for _, kv := range batch {
			scanned = append(scanned, kv.Key)
		}
		return nil
	}
	check(c.Scan(ctx, ScanOptions{SkipUnreadable: true}, collect))
	slices.Sort(watched)
	for name, got := range map[string][]string{"watch": watched, "scan": scanned, "tree": listRowByRow(t, c, "")} {
		if !slices.Equal(got, want) {
			t.Errorf("the %s has %q, want %q; the watch ended with %v", name, got, want, err)
		}
	}
	checkSizes(t, c, Page{Limit: 1}, want, 0)
	checkSizes(t, c, Page{Prefix: "a/", Limit: 2}, want, 0)
	if _, err := c.Scan(ctx, ScanOptions{Prefix: "a/"}, collect); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		t.Errorf("a scan that must be complete returned %v", err)
	}
	check(root.RoleRevokePermission(ctx, "reader", "y", unbounded))
	if got := listRowByRow(t, c, ""); !slices.Equal(got, want[:len(want)-1]) {
		t.Errorf("after a revocation, the tree has %q", got)
	}
}

// listRowByRow returns the keys of the tree under prefix. It reads pages of one row.
func listRowByRow(t *testing.T, c *Client, prefix string) (keys []string) {
	for page := (Page{Prefix: prefix, Limit: 1}); ; {
		var err error
		page, err = c.ListLevel(t.Context(), page, func(r Row) {
			if r.Folder {
				keys = append(keys, listRowByRow(t, c, prefix+r.Name+"/")...)
			} else {
				keys = append(keys, prefix+r.Name)
			}
		})
		if must(t, err); page.From == "" {
			return keys
		}
	}
}
