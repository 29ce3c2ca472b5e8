package member

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/promise"
)

// shortWriteTimeout is for tests in which a write may be dropped. Such a write hangs until its timeout.
const shortWriteTimeout = 300 * time.Millisecond

// writerGroup is a group of clients that continuously put new keys.
type writerGroup struct {
	stop   func() // returns once all writers have stopped
	finish func() // is like stop, but does not cancel the writes in flight

	mu      sync.Mutex
	keys    []string      // keys whose writes were acknowledged
	maxGap  time.Duration // the longest time between two acknowledged writes
	longest time.Duration // the longest write
	failed  int
	lastErr error
}

// startWriters writes through each client until stop is called or the test ends. timeout limits each write.
func startWriters(t *testing.T, timeout time.Duration, clients ...*clientv3.Client) *writerGroup {
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	running, finish := context.WithCancel(ctx)
	w, lastAck := &writerGroup{stop: func() { cancel(); wg.Wait() }, finish: func() { finish(); wg.Wait() }}, time.Now()
	t.Cleanup(w.stop)
	for n, c := range clients {
		wg.Go(func() {
			for i := 0; running.Err() == nil; i++ {
				key := fmt.Sprintf("written-%d-%d", n, i)
				putCtx, cancel := context.WithTimeout(ctx, timeout)
				start := time.Now()
				_, err := c.Put(putCtx, key, "v")
				cancel()
				w.mu.Lock()
				if w.longest = max(w.longest, time.Since(start)); err != nil {
					w.failed, w.lastErr = w.failed+1, err
				} else {
					w.keys, w.maxGap, lastAck = append(w.keys, key), max(w.maxGap, time.Since(lastAck)), time.Now()
				}
				w.mu.Unlock()
			}
		})
	}
	return w
}

// ackCount returns the number of acknowledged writes so far.
func (w *writerGroup) ackCount() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.keys)
}

// requireNoLostWrites checks that p has every acknowledged key. The writers must be stopped.
func (w *writerGroup) requireNoLostWrites(t *testing.T, p *pod) {
	t.Helper()
	stored, lost := getAllKeys(t, p), 0
	for _, key := range w.keys {
		if _, ok := stored[key]; !ok {
			lost++
		}
	}
	if lost > 0 {
		promise.Broken(t, "of %d acknowledged writes %d are lost", len(w.keys), lost)
	}
}

// putKeys puts keys with values of size bytes, one after the other.
func putKeys(t *testing.T, p *pod, keys, size int) {
	t.Helper()
	c, value := p.etcd(), string(make([]byte, size))
	for i := range keys {
		putKey(t, c, fmt.Sprintf("filled-%d", i), value)
	}
}

// putKeysParallel is like putKeys, with 20 concurrent writers.
func putKeysParallel(t *testing.T, p *pod, keys, size int) {
	t.Helper()
	c, value := p.etcd(), strings.Repeat("v", size)
	var wg sync.WaitGroup
	for w := range 20 {
		wg.Go(func() {
			for i := w; i < keys; i += 20 {
				if _, err := c.Put(t.Context(), fmt.Sprintf("filled-%d", i), value); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
}

// awaitLastWrite waits until p reports the revision that reference serves, and returns it. Comparing two reports would
// not work, because a member with a slow database reports cached values.
func awaitLastWrite(t *testing.T, p, reference *pod) int64 {
	t.Helper()
	got, err := reference.etcd().Get(t.Context(), "any")
	must(t, err)
	waitFor(t, "the last write", func() bool { return p.report().Etcd.Revision == got.Header.Revision })
	return got.Header.Revision
}

// requireKey checks that a member has a key that was written earlier.
func requireKey(t *testing.T, p *pod, key string) {
	t.Helper()
	got, err := p.etcd().Get(t.Context(), key)
	must(t, err)
	if len(got.Kvs) != 1 {
		promise.Broken(t, "the key %s is lost: got %v", key, got.Kvs)
	}
}
