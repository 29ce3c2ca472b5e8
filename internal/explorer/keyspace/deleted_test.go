package keyspace

import (
	"errors"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A deleted key is found as it was last, however long ago that is, until it is compacted.
func TestDeleted(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, etcd, _ := opened(t, "a")
	do := func(op clientv3.Op) int64 {
		t.Helper()
		answer, err := etcd.Do(ctx, op)
		must(t, err)
		if op.IsPut() {
			return answer.Put().Header.Revision
		}
		return answer.Del().Header.Revision
	}
	is := func(revision, want int64) {
		t.Helper()
		got, err := c.LastThere(ctx, "a", revision)
		if got != want || (want == 0) != errors.Is(err, ErrNoKey) {
			t.Errorf("before revision %d it was there until %d, and not %d: %v", revision, got, want, err)
		}
	}
	is(0, 0)
	do(clientv3.OpPut("a", "1"))
	first := do(clientv3.OpDelete("a"))
	is(0, first-1)
	written := do(clientv3.OpPut("a", "2"))
	for range 50 {
		do(clientv3.OpPut("b", ""))
	}
	second := do(clientv3.OpDelete("a"))
	for range 20 {
		do(clientv3.OpPut("b", ""))
		is(0, second-1)
	}
	is(first, first-1)
	// What was written before the compaction is there after it, as long as it was not deleted.
	if _, err := etcd.Compact(ctx, second-1); err != nil {
		t.Fatal(err)
	}
	is(0, second-1)
	if v, err := c.Get(ctx, "a", second-1); err != nil || v.Value != "2" || v.Modified != written {
		t.Errorf("it was %+v, %v", v, err)
	}
	if _, err := etcd.Compact(ctx, second); err != nil {
		t.Fatal(err)
	}
	is(0, 0)
}
