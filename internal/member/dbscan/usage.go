package dbscan

import (
	"cmp"
	"context"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/lib/cgroup"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	usageInterval = time.Second
	// usageRetryDelay keeps a member from reading an unreadable database continuously.
	usageRetryDelay = 30 * time.Second
	// commitsUntilSizeSettles is the number of commits after which bbolt counts the pages of a compaction as free.
	commitsUntilSizeSettles = 4
	// rateIntervals is the number of intervals over which the write rate is smoothed.
	rateIntervals = 10
)

// usageMonitor reads all records once after each compaction, and then only the new ones.
type usageMonitor struct {
	latest atomic.Pointer[memberapi.Usage]

	// Only measureUsage uses the other fields.
	counter        *usageCounter
	commits        int // intervals with writes since the counter was created
	bytesPerSecond int64
}

// usageFacts describes the database at the start of a measurement.
type usageFacts struct{ size, inUse, compacted, revision int64 }

// isWorthMeasuring reports whether a database is at least half as large as one whose history needs a compaction.
func (s *Scanner) isWorthMeasuring(size int64) bool {
	return size >= min(etcdline.Quota(s.etcd)/4, debug.SetMemoryLimit(-1)/16)
}

// ReportUsage returns the latest measurement of a database of the given size, without reading it.
func (s *Scanner) ReportUsage(size int64) *memberapi.Usage {
	if !s.isWorthMeasuring(size) {
		return nil
	}
	usage := *cmp.Or(s.usage.latest.Load(), &memberapi.Usage{})
	usage.Hashing = s.hashing.isRecent()
	if limit := debug.SetMemoryLimit(-1); limit != cgroup.Unlimited {
		usage.MemoryLimitBytes = limit
	}
	return &usage
}

// measureUsage brings the measurement up to date. The previous one stays while a compaction is in progress.
func (s *Scanner) measureUsage() {
	if !s.hasJoined() { // etcd may replace the database without locking
		return
	}
	var facts usageFacts
	err := s.WithBackend(func(db etcdline.Backend) {
		if facts.size, facts.inUse = db.Size(), db.SizeInUse(); s.isWorthMeasuring(facts.size) {
			facts.compacted, facts.revision = historyDatabase{s}.Bounds()
		}
	})
	m := &s.usage
	switch {
	case err != nil || facts.revision == 0:
		m.counter = nil
		m.latest.Store(nil)
		return
	case m.counter != nil && m.counter.usage.Compacted == facts.compacted:
	case facts.compacted > 0 && !s.hasCompacted(facts.compacted):
		return
	default:
		m.counter, m.commits = newUsageCounter(facts.compacted), 0
	}
	if err := s.countNewRecords(facts); err != nil {
		m.counter = nil
		select {
		case <-time.After(usageRetryDelay):
		case <-s.etcd.StoppingNotify():
		}
	}
}

func (s *Scanner) countNewRecords(facts usageFacts) error {
	m := &s.usage
	counted, bytesBefore := m.counter.usage.Revision, m.counter.totalBytes()
	if counted == 0 {
		defer s.EnableReadAhead()()
	}
	if err := s.WalkRecords(context.Background(), counted+1, facts.revision, m.counter.add); err != nil {
		return err
	}
	m.counter.advanceTo(facts.revision)
	if counted > 0 {
		m.bytesPerSecond = (m.bytesPerSecond*(rateIntervals-1) + m.counter.totalBytes() - bytesBefore) / rateIntervals
		if facts.revision > counted {
			m.commits++
		}
	}
	usage := m.counter.result()
	usage.BytesPerSecond = m.bytesPerSecond
	if m.commits >= commitsUntilSizeSettles {
		usage.OverheadBytes = max(0, facts.inUse-m.counter.totalBytes())
	}
	m.latest.Store(&usage)
	return nil
}
