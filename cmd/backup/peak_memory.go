package main

import (
	"os"
	"strconv"
	"strings"
)

// peakMemoryBytes returns the peak resident set size of this process, or zero if the kernel does not report it. It
// does not use getrusage, which also counts the memory that the process used before exec.
func peakMemoryBytes() int64 {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(status)) {
		if fields := strings.Fields(line); len(fields) == 3 && fields[0] == "VmHWM:" {
			kib, _ := strconv.ParseInt(fields[1], 10, 64)
			return kib << 10
		}
	}
	return 0
}
