package member

import (
	"context"
	"os"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/lib/cgroup"
)

// FollowMemoryLimit keeps Go's soft memory limit equal to the container's limit, also after an in-place resize, until
// ctx is done. It does nothing if GOMEMLIMIT is set.
func FollowMemoryLimit(ctx context.Context) {
	if os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	for {
		setMemoryLimit()
		select {
		case <-ctx.Done():
			return
		case <-time.After(30 * time.Second):
		}
	}
}

// collectsRarely is true between collectRarely and its end.
var collectsRarely atomic.Bool

func setMemoryLimit() {
	limit := cgroup.MemoryLimit()
	if collectsRarely.Load() { // The heap is expected to reach the soft limit, so the hard one needs a margin.
		limit -= limit / 4
	}
	debug.SetMemoryLimit(limit)
}

// collectRarely makes garbage collections less frequent until end is called. When etcd starts, it decodes every value, and keeps
// only the keys. collectRarely does nothing without a memory limit, or if the user has configured the collector.
func collectRarely() (end func()) {
	const percent = 400
	if cgroup.MemoryLimit() == cgroup.Unlimited || os.Getenv("GOGC")+os.Getenv("GOMEMLIMIT") != "" || collectsRarely.Swap(true) {
		return func() {}
	}
	setMemoryLimit()
	previous := debug.SetGCPercent(percent)
	return func() {
		debug.SetGCPercent(previous)
		collectsRarely.Store(false)
		setMemoryLimit()
	}
}
