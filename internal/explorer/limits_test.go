package explorer

import (
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// TestDecodeQueueIsFair verifies that a cluster waits for only one request of another cluster, however many are queued.
func TestDecodeQueueIsFair(t *testing.T) {
	for name, request := range map[string]func(*call){
		"new key":  func(c *call) { _, _ = c.renderPreview(editPlan{value: "1"}, kubevalue.Masked) },
		"conflict": func(c *call) { _ = c.newConflictError(&keyspace.Conflict{Current: &keyspace.KeyValue{}}) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := &Server{}
				server.limits.init()
				slot := server.limits.decodeSlots
				must(t, slot.Acquire(t.Context(), maxConcurrentDecodes))
				startRequests := func(target string, requests int) *atomic.Int32 {
					var done atomic.Int32
					for range requests {
						go func() {
							request(&call{Server: server, r: httptest.NewRequest("POST", "/", nil), resolved: ResolvedTarget{Target: Target{ID: target}}})
							done.Add(1)
						}()
					}
					synctest.Wait()
					return &done
				}
				busyDone, otherDone := startRequests("busy", 100), startRequests("other", 1)
				go func() { _ = slot.Acquire(t.Context(), maxConcurrentDecodes) }() // Block the queue after the requests that are waiting now.
				synctest.Wait()
				slot.Release(maxConcurrentDecodes)
				synctest.Wait()
				if busyDone.Load() != 1 || otherDone.Load() != 1 {
					t.Errorf("the queue had %d requests of the busy cluster, and %d of the other one", busyDone.Load(), otherDone.Load())
				}
				slot.Release(maxConcurrentDecodes)
				synctest.Wait()
				if busyDone.Load() != 100 {
					t.Errorf("%d of 100 requests have ended", busyDone.Load())
				}
			})
		})
	}
}
