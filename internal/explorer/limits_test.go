package explorer

import (
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// However many requests one cluster has, another cluster waits for only one of them.
func TestClusterHasOnePlaceInTheDecodeQueue(t *testing.T) {
	for name, request := range map[string]func(*call){
		"new key":  func(c *call) { _, _ = c.newKey("a", Edit{Text: "1"}) },
		"conflict": func(c *call) { _ = c.conflict(&keyspace.Conflict{Present: &keyspace.KeyValue{}}) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := &Server{}
				server.limits.init()
				slot := server.limits.decoding
				must(t, slot.Acquire(t.Context(), maxDecoded))
				start := func(target string, requests int) *atomic.Int32 {
					var done atomic.Int32
					for range requests {
						go func() {
							request(&call{Server: server, r: httptest.NewRequest("POST", "/", nil), place: Place{Target: Target{ID: target}}})
							done.Add(1)
						}()
					}
					synctest.Wait()
					return &done
				}
				busy, other := start("busy", 100), start("other", 1)
				go func() { _ = slot.Acquire(t.Context(), maxDecoded) }() // stops the queue behind those that are in it now
				synctest.Wait()
				slot.Release(maxDecoded)
				synctest.Wait()
				if busy.Load() != 1 || other.Load() != 1 {
					t.Errorf("the queue had %d requests of the busy cluster, and %d of the other one", busy.Load(), other.Load())
				}
				slot.Release(maxDecoded)
				synctest.Wait()
				if busy.Load() != 100 {
					t.Errorf("%d of 100 requests have ended", busy.Load())
				}
			})
		})
	}
}
