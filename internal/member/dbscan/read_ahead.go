package dbscan

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
)

// readAhead counts the scans of the whole database that are in progress.
type readAhead struct {
	mu    sync.Mutex
	scans int
}

// EnableReadAhead turns on the kernel's read-ahead for the database until the last caller has released it. bbolt turns it
// off, so a scan of 8 GiB outside the page cache would be two million disk requests. Unlike a preload, read-ahead also
// helps if the file does not fit in memory. It helps little if the pages are in random order.
func (s *Scanner) EnableReadAhead() (release func()) {
	s.countScans(1)
	return func() { s.countScans(-1) }
}

func (s *Scanner) countScans(delta int) {
	s.readAhead.mu.Lock()
	defer s.readAhead.mu.Unlock()
	advice := syscall.MADV_RANDOM
	if s.readAhead.scans += delta; s.readAhead.scans > 0 {
		advice = syscall.MADV_NORMAL
	}
	adviseMappings(s.etcd.Cfg.BackendPath(), advice)
}

// adviseMappings calls madvise for each memory mapping of a file, because etcd does not expose the address. etcd may unmap
// the file meanwhile, so the advice must be harmless for any memory. It is only a hint, and errors are ignored.
func adviseMappings(path string, advice int) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return
	}
	mappings, _ := os.ReadFile("/proc/self/maps")
	for line := range strings.Lines(string(mappings)) {
		if !strings.HasSuffix(line, path+"\n") {
			continue
		}
		var from, to uintptr
		if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err == nil {
			_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, from, to-from, uintptr(advice))
		}
	}
}
