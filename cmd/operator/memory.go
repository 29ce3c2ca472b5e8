package main

import (
	"os"
	"runtime/debug"

	"github.com/quorate/quorate/controllers"
	"github.com/quorate/quorate/internal/lib/cgroup"
)

// applyMemoryLimit sets Go's soft memory limit below the container's limit, and returns the memory that the operator may
// use, in bytes. GOMEMLIMIT overrides both.
func applyMemoryLimit(containerLimit int64) int64 {
	if goLimit := debug.SetMemoryLimit(-1); goLimit != cgroup.Unlimited {
		return min(goLimit, containerLimit)
	}
	if containerLimit == cgroup.Unlimited {
		return controllers.DefaultMemoryLimit
	}
	if os.Getenv("GOMEMLIMIT") != "off" {
		debug.SetMemoryLimit(containerLimit - containerLimit/8) // The container is also charged for the program's code and its sockets.
	}
	return containerLimit
}

// applyGCPercent lets the heap grow by half between collections, unless GOGC is set. Most of the heap is the cache, which
// rarely changes, so Go's default of doubling it would save little CPU time.
func applyGCPercent() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(50)
	}
}
