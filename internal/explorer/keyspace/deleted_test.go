package keyspace

import (
	"errors"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// TestFindLastRevision verifies that the last revision of a deleted key is found until it is compacted.
func TestFindLastRevision(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, etcd, _ := startCluster(t, "a")
	applyOp := func(op clientv3.Op) int64 {
		t.Helper()
		resp, err := etcd.Do(ctx, op)
		must(t, err)
		if op.IsPut() {
			return resp.Put().Header.Revision
		}
		return resp.Del().Header.Revision
	}
	checkLastRevision := func(revision, want int64) {
		t.Helper()
		got, err := c.FindLastRevision(ctx, "a", revision, time.Minute)
		if got != want || (want == 0) != errors.Is(err, ErrNoKey) {
			t.Errorf("FindLastRevision(%d) = %d, want %d: %v", revision, got, want, err)
		}
	}
	checkLastRevision(0, 0)
	applyOp(clientv3.OpPut("a", "1"))
	firstDeletion := applyOp(clientv3.OpDelete("a"))
	checkLastRevision(0, firstDeletion-1)
	writeRevision := applyOp(clientv3.OpPut("a", "2"))
	for range 50 {
		applyOp(clientv3.OpPut("b", ""))
	}
	secondDeletion := applyOp(clientv3.OpDelete("a"))
	for range 5 {
		applyOp(clientv3.OpPut("b", ""))
		checkLastRevision(0, secondDeletion-1)
	}
	checkLastRevision(firstDeletion, firstDeletion-1)
	briefRevision := applyOp(clientv3.OpPut("brief", ""))
	applyOp(clientv3.OpDelete("brief"))
	for range 5 {
		applyOp(clientv3.OpPut("b", ""))
		if got, err := c.FindLastRevision(ctx, "brief", 0, time.Minute); got != briefRevision {
			t.Fatalf("a key that existed for one revision: got %d, want %d: %v", got, briefRevision, err)
		}
	}
	// Compaction keeps a value that was not yet deleted at the compacted revision.
	if _, err := etcd.Compact(ctx, secondDeletion-1); err != nil {
		t.Fatal(err)
	}
	checkLastRevision(0, secondDeletion-1)
	if v, err := c.Get(ctx, "a", secondDeletion-1); err != nil || v.Value != "2" || v.Modified != writeRevision {
		t.Errorf("last value = %+v, %v", v, err)
	}
	if _, err := etcd.Compact(ctx, secondDeletion); err != nil {
		t.Fatal(err)
	}
	checkLastRevision(0, 0)
}
