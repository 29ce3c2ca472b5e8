package server

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"
	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
)

func TestHashOfAColdDatabase(t *testing.T) {
	t.Parallel()
	requireReadAhead(t, func(s *Server) {
		_, err := s.HashKV(t.Context(), s.Server.KV().Rev())
		must(t, err)
	})
}

func TestDefragmentationOfAColdDatabase(t *testing.T) {
	t.Parallel()
	requireReadAhead(t, func(s *Server) {
		var d Defragmenter
		d.run(s, zap.NewNop())
		if _, last := d.Status(); last.Error != "" {
			t.Error(last.Error)
		}
	})
}

func TestUsageOfAColdDatabase(t *testing.T) {
	t.Parallel()
	requireReadAhead(t, func(s *Server) {
		s = &Server{Etcd: s.Etcd} // The original measures its usage in the background.
		s.usage.counter = newUsageCounter(0)
		must(t, s.countNewRecords(databaseFacts{revision: s.Server.KV().Rev()}))
	})
}

func TestPreload(t *testing.T) {
	t.Parallel()
	requireReadAhead(t, func(s *Server) {
		s.hashing.preloadThreshold = majorFaults() + maxColdPages
		must(t, s.walkRecords(t.Context(), 0, s.Server.KV().Rev(), s.preloadIfCold, func(records.Record) {}))
	})
}

func TestReadAheadEndsWithTheLastScan(t *testing.T) {
	t.Parallel()
	s := startSingleMember(t)
	for i, release := range []func(){s.enableReadAhead(), s.enableReadAhead()} {
		release()
		mappings, err := os.ReadFile("/proc/self/smaps")
		must(t, err)
		_, mapping, _ := strings.Cut(string(mappings), s.Server.Cfg.BackendPath()+"\n")
		_, flags, _ := strings.Cut(mapping, "VmFlags:")
		flags, _, _ = strings.Cut(flags, "\n")
		if isRandom := strings.Contains(flags, " rr"); isRandom != (i == 1) {
			t.Errorf("after %d of 2 scans, the mapping has the flags%s", i+1, flags)
		}
	}
}

// The compaction is only marked as scheduled, because a real one would race with the prefetch.
func TestCompactionOfAColdDatabase(t *testing.T) {
	t.Parallel()
	requireReadAhead(t, func(s *Server) {
		revision, tx := s.Server.KV().Rev(), s.Server.Backend().BatchTx()
		tx.LockOutsideApply()
		tx.UnsafePut(etcdline.MetaBucket, []byte("scheduledCompactRev"), records.RevisionKey(revision))
		tx.Unlock()
		(&compactionPrefetcher{server: s, faults: -coldFaultsPerInterval}).prefetchIfCold()
		must(t, s.walkRecords(t.Context(), 0, revision, nil, func(records.Record) {}))
	})
}

// requireReadAhead verifies that read does not fetch a database that has left the page cache page by page.
func requireReadAhead(t *testing.T, read func(*Server)) {
	t.Helper()
	s := startSingleMember(t)
	const values, size = 256, 96 << 10
	c := v3client.New(s.Server)
	for i := range values {
		_, err := c.Put(t.Context(), fmt.Sprint(i), strings.Repeat("v", size))
		must(t, err)
	}
	s.Server.Backend().ForceCommit()
	evictFromPageCache(t, s.Server.Cfg.BackendPath())

	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after unix.Rusage
	must(t, unix.Getrusage(unix.RUSAGE_THREAD, &before))
	read(s)
	must(t, unix.Getrusage(unix.RUSAGE_THREAD, &after))
	if faults, pages := int(after.Majflt-before.Majflt), values*size/os.Getpagesize(); faults > pages/2 {
		t.Errorf("the read waited %d times for the disk, for %d pages", faults, pages)
	}
}

// evictFromPageCache drops a file from the page cache. The kernel keeps mapped pages, so the function releases those first.
func evictFromPageCache(t *testing.T, path string) {
	t.Helper()
	mappings, err := os.ReadFile("/proc/self/maps")
	must(t, err)
	for line := range strings.Lines(string(mappings)) {
		if !strings.HasSuffix(line, path+"\n") {
			continue
		}
		var from, to uintptr
		_, err := fmt.Sscanf(line, "%x-%x", &from, &to)
		must(t, err)
		if _, _, errno := unix.Syscall(unix.SYS_MADVISE, from, to-from, unix.MADV_DONTNEED); errno != 0 {
			t.Fatal(errno)
		}
	}
	file, err := os.Open(path)
	must(t, err)
	must(t, unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED))
	must(t, file.Close())
}
