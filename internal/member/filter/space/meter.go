// Package space measures the size of the live keys and values below some prefixes, from a member's own database.
//
// A Meter reads the whole database once for new prefixes, in small steps, and from then on only the new records. Its memory depends on the
// number of prefixes alone. All members have the same data, so each arrives at the same figures without asking another.
package space

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/lib/records"
)

// Database is the key space of a member.
type Database interface {
	// Bounds returns the revision of the last compaction, and the current one.
	Bounds() (compacted, current int64)
	// VisitRecords visits the records of the revisions from first to last, inclusive, until visit returns false.
	VisitRecords(first, last int64, visit func(records.Record) bool) error
	// ReadKey returns a key as it was at a revision. It returns nil if the key did not exist, or if the revision is compacted.
	ReadKey(key []byte, revision int64) (*mvccpb.KeyValue, error)
}

// unknown is the published size of a prefix that has not been scanned.
const unknown = -1

// phase says which live keys a counter includes.
type phase int

const (
	// pending includes none. The counter waits for the next scan.
	pending phase = iota
	// scanning includes the keys whose last change is outside Meter.unscanned.
	scanning
	// complete includes all.
	complete
)

// counter is the size below one prefix at Meter.revision.
type counter struct {
	phase     phase
	bytes     int64
	published atomic.Int64
}

// revisions is a range that includes both ends.
type revisions struct{ first, last int64 }

func (r revisions) contains(revision int64) bool { return r.first <= revision && revision <= r.last }
func (r revisions) isEmpty() bool                { return r.first > r.last }

// Meter measures the prefixes that it tracks. It is safe for concurrent use.
type Meter struct {
	db       Database
	counters atomic.Pointer[map[string]*counter] // by prefix; the map is immutable

	mu sync.Mutex
	// lengths has each length of a tracked prefix, in ascending order.
	lengths  []int
	revision int64
	// unscanned is what the scan in progress has yet to read.
	unscanned revisions
}

// NewMeter returns a Meter that tracks no prefix.
func NewMeter(db Database) *Meter {
	m := &Meter{db: db, unscanned: revisions{first: 1}}
	m.counters.Store(&map[string]*counter{})
	return m
}

// Track replaces the set of prefixes. Those that stay keep their figures.
func (m *Meter) Track(prefixes []string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	previous, counters, lengths := *m.counters.Load(), map[string]*counter{}, map[int]bool{}
	for _, prefix := range prefixes {
		c := previous[prefix]
		if c == nil {
			c = &counter{}
			c.published.Store(unknown)
		}
		counters[prefix], lengths[len(prefix)] = c, true
	}
	m.counters.Store(&counters)
	m.lengths = slices.Sorted(maps.Keys(lengths))
}

// Bytes returns the total size below prefixes, of which none may begin with another. It never waits.
func (m *Meter) Bytes(prefixes []string) (total int64, isKnown bool) {
	counters := *m.counters.Load()
	for _, prefix := range prefixes {
		c := counters[prefix]
		if c == nil {
			return 0, false
		}
		bytes := c.published.Load()
		if bytes == unknown {
			return 0, false
		}
		total += bytes
	}
	return total, true
}

// Update brings the known figures up to date, and takes one step of a scan for the others. It reports whether more steps are needed.
// After an error, all figures are unknown until they have been scanned again.
func (m *Meter) Update() (hasMore bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.lengths) == 0 {
		return false, nil
	}

	if err = m.followChanges(); err == nil {
		err = m.scanStep()
	}
	for _, c := range *m.counters.Load() {
		if err != nil {
			c.phase = pending
		}
		if c.phase == complete {
			c.published.Store(c.bytes)
		} else {
			c.published.Store(unknown)
			hasMore = true
		}
	}

	if errors.Is(err, errCompacted) {
		return true, nil
	}
	return hasMore && err == nil, err
}

func (m *Meter) hasCounterIn(p phase) bool {
	for _, c := range *m.counters.Load() {
		if c.phase == p {
			return true
		}
	}
	return false
}

// moveCounters changes the phase of all counters that are in another one.
func (m *Meter) moveCounters(from, to phase) {
	for _, c := range *m.counters.Load() {
		if c.phase != from {
			continue
		}
		if c.phase = to; from == pending {
			c.bytes = 0
		}
	}
}

// followChanges advances the counters to the current revision.
func (m *Meter) followChanges() error {
	_, current := m.db.Bounds()
	if !m.hasCounterIn(scanning) && !m.hasCounterIn(complete) {
		m.revision = current
	}

	for m.revision < current {
		batch, err := m.readBatch(revisions{m.revision + 1, current}, func(c *counter) bool { return c.phase != pending })
		if err != nil {
			return err
		}
		for key, change := range batch.changes {
			if err := m.applyChange([]byte(key), change); err != nil {
				return err
			}
		}
		if err := m.checkHistory(); err != nil {
			return err
		}
		m.revision = batch.last
	}
	return nil
}

// applyChange replaces the size that a key had at Meter.revision with its new one.
func (m *Meter) applyChange(key []byte, change change) (err error) {
	var old *mvccpb.KeyValue
	if change.existedBefore {
		if old, err = m.db.ReadKey(key, m.revision); err != nil {
			return err
		}
	}

	for c := range m.countersOf(key) {
		c.bytes += change.bytes
		if old != nil && (c.phase == complete || !m.unscanned.contains(old.ModRevision)) {
			c.bytes -= int64(len(old.Key) + len(old.Value))
		}
	}
	return nil
}

// scanStep adds the live keys of the next records to the counters that are being scanned. It begins a scan if none is in progress.
func (m *Meter) scanStep() error {
	if !m.hasCounterIn(scanning) {
		if !m.hasCounterIn(pending) {
			return nil
		}
		m.moveCounters(pending, scanning)
		m.unscanned = revisions{1, m.revision}
	}

	batch, err := m.readBatch(m.unscanned, func(c *counter) bool { return c.phase == scanning })
	if err != nil {
		return err
	}
	for key, change := range batch.changes {
		if err := m.addIfLive([]byte(key), change); err != nil {
			return err
		}
	}
	if err := m.checkHistory(); err != nil {
		return err
	}

	if m.unscanned.first = batch.last + 1; m.unscanned.isEmpty() {
		m.moveCounters(scanning, complete)
	}
	return nil
}

// addIfLive counts a change that the scan has read, unless the key has changed again until Meter.revision.
func (m *Meter) addIfLive(key []byte, change change) error {
	live, err := m.db.ReadKey(key, m.revision)
	if live == nil || live.ModRevision != change.revision {
		return err
	}

	for c := range m.countersOf(key) {
		if c.phase == scanning {
			c.bytes += change.bytes
		}
	}
	return nil
}

var errCompacted = errors.New("the revision of the figures was compacted")

// checkHistory must follow the reads at Meter.revision, because they cannot tell a compaction from a missing key.
func (m *Meter) checkHistory() error {
	if compacted, _ := m.db.Bounds(); compacted > m.revision {
		return errCompacted
	}
	return nil
}
