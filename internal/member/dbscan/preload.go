package dbscan

import (
	"context"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/member/etcdline"
)

const (
	// maxColdPages is the number of pages that a hash fetches individually before it preloads the entire file.
	maxColdPages = 256
	// sequentialSpeedup estimates how many times faster a sequential read is than a read page by page.
	sequentialSpeedup = 10
)

// touchPages loads the pages of a memory-mapped value into memory.
func touchPages(value []byte) {
	if len(value) == 0 {
		return
	}
	sum := value[len(value)-1]
	for offset := 0; offset < len(value); offset += os.Getpagesize() {
		sum ^= value[offset]
	}
	touchSink.Store(uint32(sum))
}

// touchSink keeps the compiler from optimizing away the reads in touchPages.
var touchSink atomic.Uint32

// majorFaults returns the number of pages that this process had to fetch from disk.
func majorFaults() int64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for wrong arguments
	return usage.Majflt
}

// preloadIfCold preloads at most once per hash, because a file that is larger than the memory stays cold.
func (s *Scanner) preloadIfCold(ctx context.Context) {
	if s.hashing.preloadThreshold != 0 && majorFaults() >= s.hashing.preloadThreshold {
		s.hashing.preloadThreshold = 0
		s.Preload(ctx)
	}
}

// Preload reads the database file sequentially, so that a scan finds the records in the page cache. etcd disables
// the kernel's read-ahead, so each uncached page would be a separate disk request. The preload is only an optimization
// and ignores errors.
func (s *Scanner) Preload(ctx context.Context) {
	var size, used int64
	if err := s.WithBackend(func(db etcdline.Backend) { size, used = db.Size(), db.SizeInUse() }); err != nil || used*sequentialSpeedup < size {
		return
	}
	file, err := os.Open(s.etcd.Cfg.BackendPath())
	if err != nil {
		return
	}
	defer func() { _ = file.Close() }() // only read from
	var limiter throttle
	chunk := make([]byte, chunkBytes)
	for offset := int64(0); offset < size; offset += chunkBytes {
		startTime := time.Now()
		if _, err := file.Read(chunk); err != nil || limiter.sleepAfterWork(ctx, startTime) != nil {
			return
		}
	}
}
