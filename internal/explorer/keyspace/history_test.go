package keyspace

import (
	"errors"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// TestListChangesOfPlainEtcd verifies the search by a watch, and that it stops where the watch would become expensive.
func TestListChangesOfPlainEtcd(t *testing.T) {
	t.Parallel()
	c, _, _ := startCluster(t, "a")
	checkListChanges(t, c)

	etcd := c.clusterClient
	putKey(t, etcd, "old", "")
	var writers errgroup.Group
	writers.SetLimit(50)
	put := func(count int) {
		for range count {
			writers.Go(func() error { _, err := etcd.Put(t.Context(), "other", ""); return err })
		}
		must(t, writers.Wait())
	}
	put(maxWatchLagRevisions)
	deletion, err := etcd.Delete(t.Context(), "old")
	must(t, err)
	put(maxWatchLagRevisions + 1)
	page, err := c.ListChanges(t.Context(), "", 0)
	if err != nil || len(page.Changes) != maxWatchLagRevisions || page.IsComplete() {
		t.Fatalf("got %d changes from revision %d: %v", len(page.Changes), page.First, err)
	}
	if _, err := c.ListChanges(t.Context(), "", page.First-1); !errors.Is(err, ErrHistoryOutOfReach) {
		t.Errorf("the next page: %v", err)
	}
	if got, err := c.FindLastRevision(t.Context(), "old", 0, time.Minute); got != deletion.Header.Revision-1 {
		t.Errorf("a key that was deleted before these revisions last existed at %d: %v", got, err)
	}
}

// checkListChanges needs a cluster without keys under "h/". It compacts the cluster.
func checkListChanges(t *testing.T, c *Client) {
	etcd := c.clusterClient
	requireChanges := func(last int64, want ...int64) {
		t.Helper()
		page, err := c.ListChanges(t.Context(), "h/", last)
		var got []int64
		for _, change := range page.Changes {
			got = append(got, change.Revision)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("up to revision %d: got %v, want %v: %v", last, got, want, err)
		}
	}
	requireChanges(0)
	first := putKey(t, etcd, "h/a", "")
	putKey(t, etcd, "h/b", "")
	_, err := etcd.Delete(t.Context(), "h/", clientv3.WithPrefix())
	must(t, err)
	putKey(t, etcd, "i", "")
	requireChanges(0, first+2, first+1, first)
	requireChanges(first+1, first+1, first)
	_, err = etcd.Compact(t.Context(), first+1)
	must(t, err)
	requireChanges(0, first+2)
	requireChanges(first)
	if got, err := c.FindRevisions(t.Context(), ""); got.Oldest != first+1 || got.Current != first+3 || got.ClusterID == 0 {
		t.Errorf("got the revisions %+v: %v", got, err)
	}
}

// TestPinnedClient verifies that a past revision never turns into the current one.
func TestPinnedClient(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	past := c.At(putKey(t, etcd, "a", "old"))
	putKey(t, etcd, "a", "new")
	current := putKey(t, etcd, "b", "")
	kv, err := past.Get(t.Context(), "a", 0)
	if rows, keys := listAllRows(t, past, "", 0), scanKeys(t, past, ScanOptions{}); kv.Value != "old" || len(rows) != 1 || len(keys) != 1 {
		t.Errorf("got the value %q, the rows %q and the keys %q: %v", kv.Value, rows, keys, err)
	}
	_, err = etcd.Compact(t.Context(), current)
	must(t, err)
	_, listErr := past.ListLevel(t.Context(), Page{}, func(Row) {})
	_, scanErr := past.Scan(t.Context(), ScanOptions{SurviveCompaction: true}, func([]KeyValue, int64) error { return nil })
	if !errors.Is(listErr, ErrCompacted) || !errors.Is(scanErr, ErrCompacted) {
		t.Errorf("after a compaction: %v; %v", listErr, scanErr)
	}
}

// TestRateLimitIsNotTooLarge verifies that the refusal of a member keeps its cause.
func TestRateLimitIsNotTooLarge(t *testing.T) {
	if isTooLarge(status.Error(codes.ResourceExhausted, "etcdserver: user orders exceeds its limit requestsPerSecond=5")) {
		t.Error("a rate limit is reported as a request that is too large")
	}
}
