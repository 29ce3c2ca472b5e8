package server

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
)

// TestWritesWaitForSmallPieces: while the records are read, a write never waits for more than a few large
// values. The small ones at the end are those that etcd still keeps in memory.
func TestWritesWaitForSmallPieces(t *testing.T) {
	t.Parallel()
	s := alone(t)
	c := v3client.New(s.Server)
	value := strings.Repeat("v", 1<<20)
	for i := range 40 {
		_, err := c.Put(t.Context(), fmt.Sprint("large-", i), value)
		must(t, err)
	}
	var small []clientv3.Op
	for i := range 2 * lookAhead {
		small = append(small, clientv3.OpPut(fmt.Sprint("small-", i), "v"))
	}
	_, err := c.Txn(t.Context()).Then(small...).Commit()
	must(t, err)
	_, err = c.Get(t.Context(), "small-0")
	must(t, err)

	var turns atomic.Int64
	stop := write(t, s, &turns)
	defer stop()
	records, size, most, turn := 0, 0, 0, int64(-1)
	must(t, s.walk(t.Context(), 0, s.Server.KV().Rev(), func(r record) {
		for s.hashing.open.TryRLock() { // until the writer waits: a busy machine may not have let it run
			s.hashing.open.RUnlock()
			runtime.Gosched()
		}
		if now := turns.Load(); now != turn {
			size, turn = 0, now
		}
		records, size = records+1, size+len(r.value)
		most = max(most, size)
	}))
	if want := 40 + len(small); records != want {
		t.Errorf("%d records were read, want %d", records, want)
	}
	if most > 10<<20 {
		t.Errorf("a write has waited for %d MiB", most>>20)
	}
	want, _, err := s.Server.KV().HashStorage().HashByRev(s.Server.KV().Rev())
	must(t, err)
	got, err := s.HashKV(t.Context(), s.Server.KV().Rev())
	must(t, err)
	if got.Hash != want.Hash {
		t.Errorf("the hash is %x, and etcd's %x", got.Hash, want.Hash)
	}
}

// write takes the lock that each write takes, again and again, and counts.
func write(t *testing.T, s *Server, turns *atomic.Int64) (stop func()) {
	t.Helper()
	lock, ok := s.Server.Backend().ReadTx().(sync.Locker)
	if !ok {
		t.Fatal("etcd's lock for writes is somewhere else")
	}
	var ended atomic.Bool
	done := make(chan struct{})
	go func() {
		defer close(done)
		for !ended.Load() {
			s.hashing.open.Lock() // etcd's own lock does not show that somebody waits for it
			lock.Lock()
			turns.Add(1)
			lock.Unlock()
			s.hashing.open.Unlock()
		}
	}()
	return func() { ended.Store(true); <-done }
}
