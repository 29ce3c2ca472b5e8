package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// burnPeriod is the interval at which a backup at 32 MiB/s processes a buffer.
const burnPeriod = 8 * time.Millisecond

// burn prints the time, and then uses CPU in phases of the form CORES:DURATION, without any I/O.
func burn(ctx context.Context, phases string) error {
	fmt.Println(time.Now().UnixNano())
	for phase := range strings.SplitSeq(phases, ",") {
		coresText, durationText, _ := strings.Cut(phase, ":")
		cores, coresErr := strconv.ParseFloat(coresText, 64)
		duration, durationErr := time.ParseDuration(durationText)
		if err := errors.Join(coresErr, durationErr); err != nil {
			return fmt.Errorf("phase %q: %w", phase, err)
		}
		burnCores(ctx, cores, duration)
	}
	return ctx.Err()
}

// burnCores counts CPU time and not elapsed time, so that it uses its share on a busy machine too.
func burnCores(ctx context.Context, cores float64, duration time.Duration) {
	start, usedBefore := time.Now(), usedCPU()
	var threads sync.WaitGroup
	for range max(1, int(math.Ceil(cores))) {
		threads.Go(func() {
			buffer := make([]byte, 64<<10)
			for time.Since(start) < duration && ctx.Err() == nil {
				periodEnd := time.Since(start).Truncate(burnPeriod) + burnPeriod
				if (usedCPU() - usedBefore).Seconds() < cores*periodEnd.Seconds() {
					buffer[0] = sha256.Sum256(buffer)[0]
				} else {
					time.Sleep(time.Until(start.Add(periodEnd)))
				}
			}
		})
	}
	threads.Wait()
}

func usedCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
