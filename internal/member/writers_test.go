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

// brief is for writes that are dropped when leadership moves: they hang.
const brief = 300 * time.Millisecond

// writers put one new key after another.
type writers struct {
	stop func() // returns once all have ended

	mu     sync.Mutex
	keys   []string      // whose writes a client was told of
	gap    time.Duration // the longest pause between two of these
	failed int
}

// startWriters writes through each client, for so long at most a key, until stop or the end of the test.
func startWriters(t *testing.T, attempt time.Duration, clients ...*clientv3.Client) *writers {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	w, last := &writers{stop: func() { cancel(); running.Wait() }}, time.Now()
	t.Cleanup(w.stop)
	for n, c := range clients {
		running.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				key := fmt.Sprintf("written-%d-%d", n, i)
				try, cancel := context.WithTimeout(ctx, attempt)
				_, err := c.Put(try, key, "v")
				cancel()
				w.mu.Lock()
				if err != nil {
					w.failed++
				} else {
					w.keys, w.gap, last = append(w.keys, key), max(w.gap, time.Since(last)), time.Now()
				}
				w.mu.Unlock()
			}
		})
	}
	return w
}

// acknowledged is how many writes have succeeded so far.
func (w *writers) acknowledged() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.keys)
}

// wantAllAt checks that a member has every key that writers who have stopped were told of.
func (w *writers) wantAllAt(t *testing.T, p *pod) {
	t.Helper()
	there, lost := everyKey(t, p), 0
	for _, key := range w.keys {
		if _, ok := there[key]; !ok {
			lost++
		}
	}
	if lost > 0 {
		promise.Broken(t, "of %d acknowledged writes %d are lost", len(w.keys), lost)
	}
}

// fill puts keys one after the other.
func fill(t *testing.T, p *pod, keys, size int) {
	t.Helper()
	c, value := p.etcd(), string(make([]byte, size))
	for i := range keys {
		putKey(t, c, fmt.Sprintf("filled-%d", i), value)
	}
}

// fillFast puts keys from many clients at once.
func fillFast(t *testing.T, p *pod, keys, size int) {
	t.Helper()
	c, value := p.etcd(), strings.Repeat("v", size)
	var running sync.WaitGroup
	for w := range 20 {
		running.Go(func() {
			for i := w; i < keys; i += 20 {
				if _, err := c.Put(t.Context(), fmt.Sprintf("filled-%d", i), value); err != nil {
					t.Error(err)
				}
			}
		})
	}
	running.Wait()
}

// awaitLastWrite waits until a member reports the revision that another one serves, and returns it. Two reports
// cannot be compared instead: while its database is slow, a member reports what it read last.
func awaitLastWrite(t *testing.T, p, serving *pod) int64 {
	t.Helper()
	got, err := serving.etcd().Get(t.Context(), "any")
	must(t, err)
	waitFor(t, "the last write", func() bool { return p.report().Etcd.Revision == got.Header.Revision })
	return got.Header.Revision
}

// wantKey checks that a member has a key that was written before.
func wantKey(t *testing.T, p *pod, key string) {
	t.Helper()
	got, err := p.etcd().Get(t.Context(), key)
	must(t, err)
	if len(got.Kvs) != 1 {
		promise.Broken(t, "the key %s is lost: got %v", key, got.Kvs)
	}
}
