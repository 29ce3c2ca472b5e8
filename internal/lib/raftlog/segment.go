package raftlog

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// maxLocations limits the memory for one segment, which can have a million entries.
const maxLocations = 4096

// location is the place of an entry's record in a segment.
type location struct {
	index  uint64
	offset int64
	size   int
}

// indexRange holds the indexes above after, up to and including last.
type indexRange struct{ after, last uint64 }

// segment is the result of scanning one file of the log.
type segment struct {
	Summary
	// matches are the last entries that the query selects, oldest first. Summary.Older is set if there were more.
	matches []location
	// lowestIndex is the index from which this segment overwrites older ones.
	lowestIndex uint64
	hasApplied  bool
	// unknown holds the indexes that snapshots from the leader have replaced.
	unknown []indexRange
	// damage is the reason why the scan ended before the end of the file.
	damage error
}

// scanSegment reads all valid records. It returns an error only for I/O errors and cancellation.
func (r *reader) scanSegment(ctx context.Context, file io.Reader) (*segment, error) {
	s := &segment{lowestIndex: math.MaxUint64}
	records := recordReader{reader: bufio.NewReaderSize(file, 128<<10)}
	for ctx.Err() == nil {
		offset := records.offset
		switch record, err := records.next(); {
		case err == nil && record.varint(recordType) == entryRecord:
			entry := record.content(recordData)
			index := entry.varint(entryIndex)
			s.hasApplied = s.hasApplied || index == r.applied.Index && entry.varint(entryTerm) == r.applied.Term
			s.addEntry(location{index, offset + lengthBytes, len(record)}, r.selects(index, entry))
		case err == nil:
			s.addRecord(record)
		case errors.Is(err, io.EOF):
			return s, nil
		case errors.Is(err, errUnwritten), errors.Is(err, errIncomplete), errors.Is(err, errChecksum):
			s.damage = fmt.Errorf("the record at byte %d %w", offset, err)
			return s, nil
		default:
			return nil, err
		}
	}
	return nil, ctx.Err()
}

// addEntry appends an entry, which replaces all entries from its index onward.
func (s *segment) addEntry(entry location, isMatch bool) {
	for len(s.matches) > 0 && s.matches[len(s.matches)-1].index >= entry.index {
		s.matches = s.matches[:len(s.matches)-1]
	}
	s.LastIndex, s.lowestIndex, s.Older = entry.index, min(s.lowestIndex, entry.index), min(s.Older, entry.index)
	if !isMatch {
		return
	}
	if s.matches = append(s.matches, entry); len(s.matches) == maxLocations {
		s.matches = slices.Delete(s.matches, 0, maxLocations/2)
		s.Older = s.matches[0].index
	}
}

func (s *segment) addRecord(record message) {
	switch m := record.content(recordData); record.varint(recordType) {
	case metadataRecord:
		const member, cluster = 1, 2
		s.MemberID, s.ClusterID = etcd.MemberID(m.varint(member)), etcd.ClusterID(m.varint(cluster))
	case stateRecord:
		const term, commit = 1, 3
		s.Term, s.CommitIndex = m.varint(term), m.varint(commit)
	case snapshotRecord:
		// A member's own snapshot follows the commit of its index. Only one from the leader can be ahead of that.
		if index := m.varint(1); index > s.CommitIndex {
			s.unknown, s.LastIndex = append(s.unknown, indexRange{s.CommitIndex, index}), index
		}
	}
}
