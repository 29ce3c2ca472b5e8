package dbscan

import (
	"bytes"
	"os"
	"syscall"
	"time"
	"unsafe"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// etcd's compaction hashes a batch of values while it blocks writes, on all members at once. Old revisions have
// often left the page cache, and etcd disables read-ahead, so each page of a large value is a separate disk request.

const (
	prefetchInterval = 100 * time.Millisecond
	// coldFaultsPerInterval is the number of major page faults that indicates a database outside the page cache.
	coldFaultsPerInterval = 32
)

// compactionPrefetcher is not safe for concurrent use.
type compactionPrefetcher struct {
	scanner *Scanner
	faults  int64  // majorFaults at the previous call
	end     []byte // the revision key of the last compaction that was prefetched
}

// prefetchIfCold reads ahead of a compaction that waits for the disk. It does so once per compaction, because a
// file that is larger than the memory stays cold.
func (p *compactionPrefetcher) prefetchIfCold() {
	s, faults := p.scanner, majorFaults()
	isCold := faults-p.faults >= coldFaultsPerInterval
	p.faults = faults
	if !isCold || !s.hasJoined() { // Before the join, etcd may replace the database without locking.
		return
	}
	var end []byte
	if err := s.readConcurrently(func(tx etcdline.ReadTx) { end = runningCompaction(tx) }); err != nil || end == nil || bytes.Equal(end, p.end) {
		return
	}
	p.end = end
	for from := records.RevisionKey(0); from != nil; {
		if err := s.readConcurrently(func(tx etcdline.ReadTx) { from = requestValues(tx, from, end) }); err != nil {
			return
		}
	}
}

// runningCompaction returns the revision key up to which etcd is compacting, or nil.
func runningCompaction(tx etcdline.ReadTx) []byte {
	_, scheduled := tx.UnsafeRange(etcdline.MetaBucket, []byte(records.MetaScheduledCompaction), nil, 0)
	_, finished := tx.UnsafeRange(etcdline.MetaBucket, []byte(records.MetaFinishedCompaction), nil, 0)
	if len(scheduled) == 0 || len(finished) == 1 && bytes.Equal(scheduled[0], finished[0]) {
		return nil
	}
	return bytes.Clone(scheduled[0])
}

// requestValues asks the kernel to load the values of a few records in [from, end), and does not wait for them. It
// returns the key at which to continue, or nil.
func requestValues(tx etcdline.ReadTx, from, end []byte) []byte {
	keys, values := tx.UnsafeRange(etcdline.KeyBucket, from, end, lookAheadRecords)
	for _, value := range values {
		if len(value) < os.Getpagesize() {
			continue
		}
		address := uintptr(unsafe.Pointer(&value[0]))
		offset := address % uintptr(os.Getpagesize())
		_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, address-offset, uintptr(len(value))+offset, syscall.MADV_WILLNEED) // only a hint
	}
	if len(keys) < lookAheadRecords {
		return nil
	}
	return append(bytes.Clone(keys[len(keys)-1]), 0)
}
