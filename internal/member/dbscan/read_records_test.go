package dbscan

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"

	"github.com/quorate/quorate/internal/lib/records"
)

// TestWritesWaitForSmallChunks verifies that reading the records never blocks a write for more than a few large
// values. The small values at the end are still in etcd's in-memory buffer.
func TestWritesWaitForSmallChunks(t *testing.T) {
	t.Parallel()
	s := startScanner(t)
	c := v3client.New(s.etcd)
	value := strings.Repeat("v", 1<<20)
	for i := range 40 {
		_, err := c.Put(t.Context(), fmt.Sprint("large-", i), value)
		must(t, err)
	}
	var smallPuts []clientv3.Op
	for i := range 2 * lookAheadRecords {
		smallPuts = append(smallPuts, clientv3.OpPut(fmt.Sprint("small-", i), "v"))
	}
	_, err := c.Txn(t.Context()).Then(smallPuts...).Commit()
	must(t, err)
	_, err = c.Get(t.Context(), "small-0")
	must(t, err)

	var writes atomic.Int64
	stop := simulateWrites(t, s, &writes)
	defer stop()
	count, size, maxSize, lastWrite := 0, 0, 0, int64(-1)
	must(t, s.WalkRecords(t.Context(), 0, s.etcd.KV().Rev(), func(r records.Record) {
		for s.hashing.closeMu.TryRLock() { // spin until the writer is waiting; a busy machine may not have scheduled it yet
			s.hashing.closeMu.RUnlock()
			runtime.Gosched()
		}
		if now := writes.Load(); now != lastWrite {
			size, lastWrite = 0, now
		}
		count, size = count+1, size+len(r.Value)
		maxSize = max(maxSize, size)
	}))
	if want := 40 + len(smallPuts); count != want {
		t.Errorf("%d records were read, want %d", count, want)
	}
	if maxSize > 10<<20 {
		t.Errorf("a write has waited for %d MiB", maxSize>>20)
	}
	want, _, err := s.etcd.KV().HashStorage().HashByRev(s.etcd.KV().Rev())
	must(t, err)
	got, err := s.HashKV(t.Context(), s.etcd.KV().Rev())
	must(t, err)
	if got.Hash != want.Hash {
		t.Errorf("the hash is %x, and etcd's %x", got.Hash, want.Hash)
	}
}

// simulateWrites repeatedly acquires the lock that every write needs, and counts the acquisitions.
func simulateWrites(t *testing.T, s *Scanner, writes *atomic.Int64) (stop func()) {
	t.Helper()
	lock, ok := s.etcd.Backend().ReadTx().(sync.Locker)
	if !ok {
		t.Fatal("etcd's lock for writes is somewhere else")
	}
	var stopped atomic.Bool
	done := make(chan struct{})
	go func() {
		defer close(done)
		for !stopped.Load() {
			s.hashing.closeMu.Lock() // etcd's own lock does not reveal that a writer is waiting
			lock.Lock()
			writes.Add(1)
			lock.Unlock()
			s.hashing.closeMu.Unlock()
		}
	}()
	return func() { stopped.Store(true); <-done }
}

// TestRecordsAreVisitedOnce reads just before and just after a commit, which leaves etcd's copy of its buffer in place.
func TestRecordsAreVisitedOnce(t *testing.T) {
	t.Parallel()
	s := startScanner(t)
	c := v3client.New(s.etcd)
	for puts := 1; puts <= 5; puts++ {
		_, err := c.Put(t.Context(), "key", "value")
		must(t, err)

		for range 2 {
			visited := 0
			must(t, s.VisitRecords(1, s.etcd.KV().Rev(), func(records.Record) bool { visited++; return true }))
			if visited != puts {
				t.Fatalf("after %d puts, %d records are visited", puts, visited)
			}
			s.etcd.Backend().ForceCommit()
		}
	}
}
