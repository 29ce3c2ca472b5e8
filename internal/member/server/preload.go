package server

import (
	"context"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/member/etcdline"
)

const (
	// coldPages is how many pages a hash fetches one by one before it reads the whole file.
	coldPages = 256
	// sequentialGain is about how many times as fast a disk gives a file in order as page by page.
	sequentialGain = 10
)

// touch brings a value of the database into memory.
func touch(value []byte) {
	if len(value) == 0 {
		return
	}
	read := value[len(value)-1]
	for at := 0; at < len(value); at += os.Getpagesize() {
		read ^= value[at]
	}
	touched.Store(uint32(read))
}

// touched keeps the compiler from leaving out what touch reads.
var touched atomic.Uint32

// diskWaits counts the pages that this process has had to fetch from a disk.
func diskWaits() int64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for wrong arguments
	return usage.Majflt
}

// preloadIfCold preloads once for each hash: a file that is larger than the memory stays cold.
func (s *Server) preloadIfCold(ctx context.Context) {
	if s.hashing.coldAt != 0 && diskWaits() >= s.hashing.coldAt {
		s.hashing.coldAt = 0
		s.preload(ctx)
	}
}

// preload reads the database's file in order, so that a walk finds the records in memory. etcd turns the kernel's
// read-ahead off: each page that has left the page cache would be a request of its own to the disk.
// It only saves time, so a file that cannot be read is no error here.
func (s *Server) preload(ctx context.Context) {
	var size, used int64
	if err := s.reading(func(db etcdline.Backend) { size, used = db.Size(), db.SizeInUse() }); err != nil || used*sequentialGain < size {
		return
	}
	file, err := os.Open(s.Server.Cfg.BackendPath())
	if err != nil {
		return
	}
	defer func() { _ = file.Close() }() // only read from
	var pace halfTime
	piece := make([]byte, pieceSize)
	for at := int64(0); at < size; at += pieceSize {
		began := time.Now()
		if _, err := file.Read(piece); err != nil || pace.rest(ctx, began) != nil {
			return
		}
	}
}
