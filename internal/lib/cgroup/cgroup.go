// Package cgroup reads the limits of the container that the program runs in.
package cgroup

import (
	"math"
	"os"
	"strconv"
	"strings"
)

// Unlimited means that there is no limit, as in debug.SetMemoryLimit.
const Unlimited int64 = math.MaxInt64

// MemoryLimit returns the container's memory limit in bytes, or Unlimited. It supports cgroup v2 and v1.
func MemoryLimit() int64 {
	return readLimit("/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes")
}

// readLimit returns the limit from the first file that has one.
func readLimit(files ...string) int64 {
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		// Without a limit, cgroup v1 reports the largest multiple of the page size.
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && limit > 0 && limit < Unlimited/2 {
			return limit
		}
	}
	return Unlimited
}
