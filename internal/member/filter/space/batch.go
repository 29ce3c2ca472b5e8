package space

import (
	"iter"

	"github.com/quorate/quorate/internal/lib/records"
)

// A batch ends with the revision in which it has read this much.
const (
	maxBatchRecords = 2048
	maxBatchBytes   = 4 << 20
)

// change is what a batch of records does to one key.
type change struct {
	// existedBefore is true if the key existed before the batch.
	existedBefore bool
	// revision and bytes are those of the last record. bytes is 0 for a deletion.
	revision, bytes int64
}

// batch holds the changes of some consecutive revisions.
type batch struct {
	changes map[string]change // by key
	last    int64
}

// readBatch reads the first revisions of a range. It keeps the changes of the keys that count in a wanted counter.
func (m *Meter) readBatch(r revisions, isWanted func(*counter) bool) (batch, error) {
	b := batch{changes: map[string]change{}, last: r.last}
	var count, bytes int
	var previous int64

	err := m.db.VisitRecords(r.first, r.last, func(record records.Record) bool {
		if isFull := count >= maxBatchRecords || bytes >= maxBatchBytes; isFull && record.Revision() > previous {
			b.last = previous
			return false
		}
		count, bytes, previous = count+1, bytes+len(record.Value), record.Revision()

		for c := range m.countersOf(record.UserKey()) {
			if isWanted(c) {
				b.add(record)
				break
			}
		}
		return true
	})
	return b, err
}

func (b batch) add(record records.Record) {
	key := record.UserKey()
	c, isKnown := b.changes[string(key)]
	if !isKnown {
		c.existedBefore = record.IsTombstone() || record.Version() > 1
	}

	c.revision, c.bytes = record.Revision(), 0
	if !record.IsTombstone() {
		c.bytes = int64(len(key) + len(record.UserValue()))
	}
	b.changes[string(key)] = c
}

// countersOf returns the counters of all prefixes of a key.
func (m *Meter) countersOf(key []byte) iter.Seq[*counter] {
	return func(yield func(*counter) bool) {
		counters := *m.counters.Load()
		for _, length := range m.lengths {
			if length > len(key) {
				return
			}
			if c := counters[string(key[:length])]; c != nil && !yield(c) {
				return
			}
		}
	}
}
