package dbscan

import (
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/test/pagecache"
)

func TestHashOfAColdDatabase(t *testing.T) {
	t.Parallel()
	s := startScanner(t)
	pagecache.RequireReadAhead(t, s.etcd, func() {
		_, err := s.HashKV(t.Context(), s.etcd.KV().Rev())
		must(t, err)
	})
}

func TestUsageOfAColdDatabase(t *testing.T) {
	t.Parallel()
	s := startScanner(t)
	pagecache.RequireReadAhead(t, s.etcd, func() {
		s.usage.counter = newUsageCounter(0)
		must(t, s.countNewRecords(usageFacts{revision: s.etcd.KV().Rev()}))
	})
}

func TestPreload(t *testing.T) {
	t.Parallel()
	s := startScanner(t)
	pagecache.RequireReadAhead(t, s.etcd, func() {
		s.hashing.preloadThreshold = majorFaults() + maxColdPages
		must(t, s.walkChunks(t.Context(), 0, s.etcd.KV().Rev(), s.preloadIfCold, func(records.Record) {}))
	})
}

func TestReadAheadEndsWithTheLastScan(t *testing.T) {
	t.Parallel()
	s := startScanner(t)
	for i, release := range []func(){s.EnableReadAhead(), s.EnableReadAhead()} {
		release()
		mappings, err := os.ReadFile("/proc/self/smaps")
		must(t, err)
		_, mapping, _ := strings.Cut(string(mappings), s.etcd.Cfg.BackendPath()+"\n")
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
	s := startScanner(t)
	pagecache.RequireReadAhead(t, s.etcd, func() {
		revision, tx := s.etcd.KV().Rev(), s.etcd.Backend().BatchTx()
		tx.LockOutsideApply()
		tx.UnsafePut(etcdline.MetaBucket, []byte("scheduledCompactRev"), records.RevisionKey(revision))
		tx.Unlock()
		(&compactionPrefetcher{scanner: s, faults: -coldFaultsPerInterval}).prefetchIfCold()
		must(t, s.WalkRecords(t.Context(), 0, revision, func(records.Record) {}))
	})
}
