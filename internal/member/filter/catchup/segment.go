package catchup

import (
	"bytes"
	"cmp"
	"slices"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// minSegmentBytes is the least that a segment counts for, which limits their number.
const minSegmentBytes = 4 << 10

// segment is a copy of the records of the revisions from first to last, inclusive. It is safe for concurrent use.
type segment struct {
	first, last int64
	changes     []change // in the order of revisions
	bytes       int
	// keys has the key of each change, sorted. ranks[i] is the index in keys for changes[i]. So a watch compares two numbers for each
	// change, and skips a segment without its keys.
	keys  [][]byte
	ranks []int32
	// events has the changes that a watch has needed, decoded.
	events []atomic.Pointer[mvccpb.Event]
}

type change struct {
	revision     int64
	key, encoded []byte
	isDeletion   bool
}

// readSegment reads from the revision first on, in one transaction. It ends at current, before nextCached, or after about maxBytes.
// It trusts only the records that it has seen, because the database can be older than current while etcd applies a snapshot. So
// last may be below first.
func readSegment(db Database, first, current, nextCached int64, maxBytes int) (*segment, error) {
	s := &segment{first: first, last: first - 1}
	err := db.VisitRecords(first, current, func(r records.Record) bool {
		revision := r.Revision()
		if revision >= nextCached || s.bytes >= maxBytes && revision != s.last {
			s.last = min(revision, nextCached) - 1
			return false
		}

		r.Value = bytes.Clone(r.Value) // It is valid only during the transaction.
		s.changes = append(s.changes, change{revision: revision, key: r.UserKey(), encoded: r.Value, isDeletion: r.IsTombstone()})
		s.last, s.bytes = revision, s.bytes+len(r.Key)+len(r.Value)
		return true
	})

	s.bytes = max(s.bytes, minSegmentBytes)
	s.index()
	return s, err
}

func (s *segment) index() {
	order := make([]int32, len(s.changes))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortFunc(order, func(a, b int32) int { return bytes.Compare(s.changes[a].key, s.changes[b].key) })

	s.keys, s.ranks, s.events = make([][]byte, len(order)), make([]int32, len(order)), make([]atomic.Pointer[mvccpb.Event], len(order))
	for rank, i := range order {
		s.keys[rank], s.ranks[i] = s.changes[i].key, int32(rank)
	}
}

// memory returns the bytes that the segment takes once all of it is decoded.
func (s *segment) memory() int { return 2 * (s.bytes + len(s.changes)*eventOverhead) }

// findRanks returns the ranks from the first key of a range to just after its last one.
func (s *segment) findRanks(keys etcdrpc.KeyRange) (from, to int32) {
	rank := func(key []byte) int32 {
		i, _ := slices.BinarySearchFunc(s.keys, key, bytes.Compare)
		return int32(i)
	}

	switch string(keys.End) {
	case "":
		return rank(keys.Key), rank(append(slices.Clip(keys.Key), 0))
	case "\x00":
		return rank(keys.Key), int32(len(s.keys))
	default:
		return rank(keys.Key), rank(keys.End)
	}
}

// collect continues a chunk whose next revision is in this segment. It stops at the end of the segment or of the gap, or between two
// revisions once the chunk has maxBytes.
func (s *segment) collect(c *chunk, missing gap, maxBytes int) error {
	start, _ := slices.BinarySearchFunc(s.changes, c.through+1, func(ch change, revision int64) int { return cmp.Compare(ch.revision, revision) })
	c.through = min(s.last, missing.last)

	from, to := s.findRanks(missing.watch.keys)
	if from >= to {
		return nil
	}
	for i := start; i < len(s.ranks); i++ {
		if s.ranks[i] < from || s.ranks[i] >= to || missing.watch.skips(s.changes[i].isDeletion) {
			continue
		}

		revision := s.changes[i].revision
		if revision > c.through || c.bytes >= maxBytes && revision != c.events[len(c.events)-1].Kv.ModRevision {
			c.through = min(c.through, revision-1)
			return nil
		}

		event, err := s.decode(i)
		if err != nil {
			return err
		}
		c.events, c.bytes = append(c.events, event), c.bytes+weigh(event)
	}
	return nil
}

// decode returns the event of a change. Watches share it, so it must not be modified.
func (s *segment) decode(i int) (*mvccpb.Event, error) {
	if event := s.events[i].Load(); event != nil {
		return event, nil
	}

	event := &mvccpb.Event{Kv: &mvccpb.KeyValue{}}
	if err := etcdrpc.Unmarshal(s.changes[i].encoded, event.Kv); err != nil {
		return nil, err
	}
	if s.changes[i].isDeletion { // A tombstone has only its key.
		event.Type, event.Kv.ModRevision = etcdline.DeleteEvent, s.changes[i].revision
	}
	s.events[i].Store(event)
	return event, nil
}
