package member

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/cgroup"
)

const (
	// maxHeapFloor is the heap below which garbage is not collected. Under load, a small heap would be collected many times a second.
	maxHeapFloor = 64 << 20
	// Go's default lets the heap grow by defaultGCPercent, and to at least defaultHeapFloor. A higher percentage raises that in proportion.
	defaultGCPercent, defaultHeapFloor = 100, 4 << 20
	// startGCPercent applies while etcd starts. It then decodes every value, and keeps only the keys.
	startGCPercent = 400
)

// collectorSettings are those of Go's garbage collector.
type collectorSettings struct {
	percent   int
	softLimit int64
}

// chooseCollectorSettings returns the settings for a container's memory limit and the bytes that the last collection has left.
func chooseCollectorSettings(memoryLimit, liveBytes int64, isStarting bool) collectorSettings {
	floor := min(maxHeapFloor, memoryLimit/8)
	reachesFloor := min(100*floor/max(liveBytes, 1)-100, defaultGCPercent*floor/defaultHeapFloor)
	// Each change of the percentage stops all goroutines, so it moves in steps.
	settings := collectorSettings{percent: max(defaultGCPercent, int(reachesFloor/50*50)), softLimit: memoryLimit}

	if isStarting && memoryLimit != cgroup.Unlimited { // The heap is expected to reach the soft limit, so the hard one needs a margin.
		settings.percent, settings.softLimit = max(settings.percent, startGCPercent), memoryLimit-memoryLimit/4
	}
	return settings
}

// collector holds what decides about the settings of the process.
var collector struct {
	sync.Mutex
	// memoryLimit is zero until TuneCollector has read it.
	memoryLimit int64
	isStarting  bool
	applied     collectorSettings
}

// TuneCollector adjusts Go's garbage collector to the heap and to the container's memory limit, also after an in-place resize, until
// ctx is done. It leaves alone what the user has set with GOGC or GOMEMLIMIT.
func TuneCollector(ctx context.Context) {
	collected := make(chan struct{}, 1)
	notifyAfterCollection(collected)
	limitChecks := time.NewTicker(30 * time.Second)
	defer limitChecks.Stop()

	for limit := cgroup.MemoryLimit(); ; {
		updateCollector(func() { collector.memoryLimit = limit })

		select {
		case <-ctx.Done():
			return
		case <-collected:
			notifyAfterCollection(collected)
		case <-limitChecks.C:
			limit = cgroup.MemoryLimit()
		}
	}
}

// notifyAfterCollection sends once. The object has a pointer, because Go may keep a tiny one without any alive with its neighbours.
func notifyAfterCollection(collected chan<- struct{}) {
	runtime.AddCleanup(new(*byte), func(c chan<- struct{}) { c <- struct{}{} }, collected)
}

// collectRarely makes garbage collections less frequent until end is called. It does nothing without a memory limit.
func collectRarely() (end func()) {
	updateCollector(func() { collector.isStarting = true })
	return func() { updateCollector(func() { collector.isStarting = false }) }
}

func updateCollector(change func()) {
	collector.Lock()
	defer collector.Unlock()
	if change(); collector.memoryLimit == 0 {
		return
	}

	hasOwnPercent, hasOwnLimit := os.Getenv("GOGC") != "", os.Getenv("GOMEMLIMIT") != ""
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	settings := chooseCollectorSettings(collector.memoryLimit, int64(live[0].Value.Uint64()), collector.isStarting && !hasOwnPercent && !hasOwnLimit)

	if settings.softLimit != collector.applied.softLimit && !hasOwnLimit {
		debug.SetMemoryLimit(settings.softLimit)
	}
	if settings.percent != collector.applied.percent && !hasOwnPercent {
		debug.SetGCPercent(settings.percent)
	}
	collector.applied = settings
}
