package explorer

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/realmember"
)

func commit(t *testing.T, etcd *clientv3.Client, operations ...clientv3.Op) (revision int64) {
	t.Helper()
	for batch := range slices.Chunk(operations, maxBatchWrites) {
		resp, err := etcd.Txn(t.Context()).Then(batch...).Commit()
		must(t, err)
		revision = resp.Header.Revision
	}
	return revision
}

func formatAppKey(i int) string { return fmt.Sprintf("app/%04d", i) }

func putAppKeys(t *testing.T, etcd *clientv3.Client, count int) (revision int64) {
	var puts []clientv3.Op
	for i := range count {
		puts = append(puts, clientv3.OpPut(formatAppKey(i), "old"))
	}
	return commit(t, etcd, puts...)
}

// TestRevertReadsOnlyChanges verifies that the history gives the same plan as a scan, for a user who may read only the prefix.
func TestRevertReadsOnlyChanges(t *testing.T) {
	t.Parallel()
	const keyCount = 5000
	cluster, err := realmember.Start(t.Context(), t.TempDir(), 1)
	t.Cleanup(cluster.Close)
	must(t, err)
	etcd, put, del := cluster.Etcd, clientv3.OpPut, clientv3.OpDelete

	long := "app/0100" + strings.Repeat("x", history.MaxKeyBytes)
	commit(t, etcd, put(long+"a", "old"), put(long+"b", "old"))
	past := putAppKeys(t, etcd, keyCount)
	changed := commit(t, etcd, del(long+"b"))
	random := rand.New(rand.NewPCG(1, 2))
	for range 40 {
		i := random.IntN(keyCount)
		key := formatAppKey(i)
		changes := [][]clientv3.Op{
			{del(key)}, {put(key, "new")}, {put(key, "old")}, {put(key+"/created", "")}, {put("other", key)},
			{del(key, clientv3.WithRange(formatAppKey(i+20)))},
			{put(key, "new"), put(formatAppKey((i+keyCount/2)%keyCount), "new")},
			{put(key, "new"), put(formatAppKey(i+3), "new"), put(formatAppKey(i+9), "new"), del(formatAppKey(i + 5))},
		}
		changed = commit(t, etcd, changes[random.IntN(len(changes))]...)
	}
	commit(t, etcd, put(long+"b", "later"), del(long+"a"))

	realetcd.EnableAuthWithReader(t, etcd, "reader", "app/")
	connect := func() *keyspace.Client {
		config, err := cluster.ClientTLS("reader")
		must(t, err)
		c, err := keyspace.Open(t.Context(), keyspace.Target{Endpoints: cluster.Endpoints, TLS: config})
		must(t, err)
		t.Cleanup(c.Close)
		return c
	}
	c := connect()
	plan := func(source *keyspace.Client) (_ *RevertPlan, read int) {
		p, err := PlanRevert(t.Context(), source.At(past), c.At(changed), c, RevertOptions{Prefix: "app/", Prune: true}, func(keys int) { read = keys })
		must(t, err)
		return p, read
	}

	want, scanned := plan(connect()) // Another connection may be another cluster, so its history is not used.
	got, read := plan(c)
	if scanned < keyCount || read > keyCount/10 {
		t.Errorf("the scan has read %d keys, and the plan from the history %d", scanned, read)
	}
	if !reflect.DeepEqual(got, want) || len(got.Keys) != 4 {
		t.Errorf("the history gives %v and %d unchanged keys, and the scan %v and %d", got.Keys, got.Unchanged, want.Keys, want.Unchanged)
	}

	_, err = etcd.Compact(t.Context(), past+1)
	must(t, err)
	if _, err := PlanRevert(t.Context(), c.At(past), c.At(changed), c, RevertOptions{Prefix: "app/"}, func(int) {}); !errors.Is(err, keyspace.ErrCompacted) {
		t.Errorf("after a compaction: %v", err)
	}
}

// TestRevertInterrupted verifies that the outcome of a canceled revert is exact, and that a new plan has only the rest.
func TestRevertInterrupted(t *testing.T) {
	t.Parallel()
	const keyCount = 3 * maxConcurrentBatches * maxBatchWrites
	target, etcd, _ := startCluster(t, "a")
	revision := putAppKeys(t, etcd, keyCount)
	commit(t, etcd, clientv3.OpDelete("app/", clientv3.WithPrefix()))
	c, err := target.Connect(t.Context())
	must(t, err)
	defer c.Close()
	plan := func() *RevertPlan {
		p, err := PlanRevert(t.Context(), c.At(revision), c, c, RevertOptions{}, func(int) {})
		must(t, err)
		return p
	}

	ctx, cancel := context.WithCancel(t.Context())
	first, err := plan().Apply(ctx, c, func(int) { cancel() })
	count, _ := c.Count(t.Context(), "")
	if err == nil || len(first.Written) != int(count) || count == 0 || count > maxConcurrentBatches*maxBatchWrites {
		t.Fatalf("reported %d writes, and etcd has %d keys: %v", len(first.Written), count, err)
	}
	if first.First != revision+2 || first.Last != revision+1+count/maxBatchWrites {
		t.Errorf("reported the revisions %d to %d for %d keys after revision %d", first.First, first.Last, count, revision+1)
	}

	rest, last := plan(), formatAppKey(keyCount-1)
	_, err = etcd.Compact(t.Context(), putKey(t, etcd, last, "newer"))
	must(t, err)
	outcome, err := rest.Apply(t.Context(), c, func(int) {})
	kv, _ := c.Get(t.Context(), last, 0)
	if err != nil || len(outcome.Written) != keyCount-1-int(count) || len(outcome.Conflicts) != 1 || kv.Value != "newer" {
		t.Errorf("wrote %d keys, left %q, and the last key is %q: %v", len(outcome.Written), outcome.Conflicts, kv.Value, err)
	}
}

func TestRequestGroup(t *testing.T) {
	for name, test := range map[string]struct {
		bytes, accepted int
		want            time.Duration
	}{
		"small requests overlap":                {0, 8, 2 * time.Second},
		"large ones do not":                     {maxBytesInFlight, 8, 16 * time.Second},
		"a rate limit slows, and fails nothing": {0, 1, 16 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var running, done atomic.Int32
				start, requests := time.Now(), newRequestGroup(t.Context(), 8)
				for range 16 {
					requests.start(test.bytes, func() error {
						if int(running.Add(1)) > test.accepted {
							running.Add(-1)
							return status.Error(codes.ResourceExhausted, "too many requests")
						}
						time.Sleep(time.Second)
						running.Add(-1)
						done.Add(1)
						return nil
					})
				}

				if err := requests.wait(); err != nil || done.Load() != 16 || time.Since(start) != test.want {
					t.Errorf("%d requests took %s: %v", done.Load(), time.Since(start), err)
				}
			})
		})
	}
}
