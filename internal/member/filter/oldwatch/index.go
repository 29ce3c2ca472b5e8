package oldwatch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// etcd serves a watch that is behind by a scan: it decodes all records from the position of the watch to the current
// revision, while all writes wait (syncWatchers in server/storage/mvcc). This file predicts those scans.
const (
	// revisionsPerScan is the most that one scan delivers to a watch. The next scan starts after them.
	revisionsPerScan = 1000
	// A scan takes recordTime and byteTime for each record of any user, and eventTime more for each watch that it matches.
	recordTime, byteTime, eventTime = 600 * time.Nanosecond, time.Nanosecond, 200 * time.Nanosecond

	// A segment ends with the revision at which a scan of it takes maxSegmentTime. Below minSegmentTime it is not kept.
	minSegmentTime, maxSegmentTime = 250 * time.Microsecond, 20 * time.Millisecond
)

func scanTime(r records.Record) time.Duration {
	return recordTime + time.Duration(len(r.Value))*byteTime
}

// segment lists the changes of the revisions from first to last, inclusive, without their values.
type segment struct {
	first, last int64
	keys        []string // sorted and distinct
	changes     []change // in the order of revisions
	scanTime    time.Duration
	bytes       int
}

type change struct {
	revision  int64
	key       int32 // an index into keys
	scanNanos int32
}

// readSegment ends at the last revision that it has seen, because the database can be older than the current revision while
// etcd applies a snapshot. Such a segment may have no changes.
func readSegment(visit records.Visitor, first, last int64) (*segment, error) {
	const changeBytes, stringBytes = 16, 16
	s, arrivals := &segment{first: first}, map[string]int32{}
	err := visit(first, last, func(r records.Record) bool {
		if s.scanTime >= maxSegmentTime && r.Revision() != s.last {
			return false
		}
		key := r.UserKey()
		arrival, isKnown := arrivals[string(key)]
		if !isKnown {
			arrival, s.bytes = int32(len(arrivals)), s.bytes+stringBytes+len(key)
			arrivals[string(key)] = arrival
		}
		s.last, s.scanTime = r.Revision(), s.scanTime+scanTime(r)
		s.changes = append(s.changes, change{revision: s.last, key: arrival, scanNanos: int32(scanTime(r))})
		return true
	})
	s.keys, s.bytes = slices.Sorted(maps.Keys(arrivals)), s.bytes+changeBytes*cap(s.changes)
	ranks := make([]int32, len(s.keys))
	for rank, key := range s.keys {
		ranks[arrivals[key]] = int32(rank)
	}
	for i := range s.changes {
		s.changes[i].key = ranks[s.changes[i].key]
	}
	return s, err
}

// findKeys returns the indexes from the first key in the range of a to just after the last one.
func (s *segment) findKeys(a etcdrpc.KeyRange) (from, to int) {
	from, exists := slices.BinarySearch(s.keys, string(a.Key))
	switch {
	case string(a.End) == "\x00":
		return from, len(s.keys)
	case len(a.End) > 0:
		to, _ = slices.BinarySearch(s.keys, string(a.End))
		return from, to
	case exists:
		return from, from + 1
	default:
		return from, from
	}
}

// watchIndex keeps segments, because after a rollout thousands of watches search the same history. The records of a
// revision never change, except that a compaction removes them. It is not safe for concurrent use.
type watchIndex struct {
	segments []*segment // sorted and disjoint
	bytes    int
	maxBytes int // Further segments are read again for each watch.
}

// findSegment returns the segment with the changes from revision on, and whether it had to be read from the database.
func (x *watchIndex) findSegment(visit records.Visitor, revision, current int64) (s *segment, wasRead bool, err error) {
	i, _ := slices.BinarySearchFunc(x.segments, revision, func(s *segment, revision int64) int { return cmp.Compare(s.last, revision) })
	if i < len(x.segments) {
		if x.segments[i].first <= revision {
			return x.segments[i], false, nil
		}
		current = x.segments[i].first - 1
	}
	switch s, err = readSegment(visit, revision, current); {
	case err != nil:
	case len(s.changes) == 0 && i < len(x.segments): // Revision 1 has no records, and that of a compaction may have none.
		s = x.segments[i]
	case s.scanTime >= minSegmentTime && x.bytes+s.bytes <= x.maxBytes:
		x.segments, x.bytes = slices.Insert(x.segments, i, s), x.bytes+s.bytes
	}
	return s, true, err
}

// forecast is what etcd will do for one watch, as far as the history has been searched.
type forecast struct {
	keys etcdrpc.KeyRange
	// start is the revision from which etcd has to scan: that of the first event, or else the last one searched.
	start int64
	// next is the first revision that has not been searched.
	next int64
	// scans is the number of scans that reach next. It is 0 until the first event, unless start cannot be moved.
	scans                  int64
	eventRevisions, latest int64 // the number of revisions with events, and the last of them
	scanTime, eventTime    time.Duration
}

// add continues the search with a segment that has the revision next.
func (f *forecast) add(s *segment) {
	from, to := s.findKeys(f.keys)
	skipped := f.next
	if from >= to && f.scans == 0 {
		skipped = s.last
	}
	i, _ := slices.BinarySearchFunc(s.changes, skipped, func(c change, revision int64) int { return cmp.Compare(c.revision, revision) })
	for _, c := range s.changes[i:] {
		if f.scans == 0 && c.revision != f.start {
			f.start, f.scanTime = c.revision, 0
		}
		if from <= int(c.key) && int(c.key) < to {
			if c.revision != f.latest {
				f.scans, f.eventRevisions, f.latest = f.eventRevisions/revisionsPerScan+1, f.eventRevisions+1, c.revision
			}
			f.eventTime += time.Duration(f.scans) * eventTime
		}
		f.scanTime += time.Duration(max(f.scans, 1) * int64(c.scanNanos))
	}
	f.next = s.last + 1
}
