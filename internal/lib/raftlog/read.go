package raftlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ErrNoLog means that a directory has no segment of a write-ahead log.
var ErrNoLog = errors.New("no write-ahead log")

// reader collects a Page from the newest segment to the oldest.
type reader struct {
	page   Page
	limit  int
	prefix []byte
	// index is Query.Index. before is Query.Before, lowered to the first index that a newer segment has written.
	index, before uint64
	applied       Position
	hasApplied    bool
	unknown       []indexRange
}

// Read returns the entries that q selects from the log in dir. Damaged records are reported in the Page, together with
// the readable entries. Read needs memory for the Page and the largest record, and time for each segment back to the
// oldest entry that it returns.
//
// An entry is committed if a later hard state in the log says so. etcd does not flush that at the idle end of the log,
// so the position that readApplied returns counts too, if the log has the same index and term. The index alone would
// not do: etcd can apply an entry before it has overwritten a former leader's entry at that index. readApplied is
// called twice and must agree, because etcd does not update index and term atomically. It returns zero if it cannot tell.
func Read(ctx context.Context, dir string, q Query, readApplied func() Position) (Page, error) {
	files, err := listSegments(dir)
	if err != nil {
		return Page{}, err
	}
	if q.Index != 0 {
		q = Query{Index: q.Index, Limit: 1}
	}
	r := reader{
		page: Page{Entries: []Entry{}}, limit: int(min(cmp.Or(q.Limit, MaxEntries), MaxEntries)), prefix: []byte(q.Prefix),
		index: q.Index, before: cmp.Or(q.Before, math.MaxUint64), applied: readApplied(),
	}
	for _, file := range slices.Backward(files) {
		err := r.readSegment(ctx, file)
		if errors.Is(err, fs.ErrNotExist) && !file.isLast {
			break // etcd has just purged it.
		}
		if err != nil {
			return Page{}, fmt.Errorf("read the write-ahead log: %w", err)
		}
		if r.page.Older != 0 || r.before <= r.index {
			break
		}
	}
	if r.hasApplied && readApplied() == r.applied {
		r.page.CommitIndex = max(r.page.CommitIndex, r.applied.Index)
	}
	for i := range r.page.Entries {
		r.page.Entries[i].State = r.stateOf(r.page.Entries[i].Index)
	}
	return r.page, nil
}

type segmentFile struct {
	path                 string
	sequence             uint64
	isLast, hasSuccessor bool
}

// listSegments returns the segments, oldest first.
func listSegments(dir string) (files []segmentFile, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		file := segmentFile{path: filepath.Join(dir, e.Name()), isLast: true}
		if _, err := fmt.Sscanf(e.Name(), "%016x-", &file.sequence); err != nil || !strings.HasSuffix(e.Name(), ".wal") {
			continue
		}
		if len(files) > 0 {
			previous := &files[len(files)-1]
			previous.isLast, previous.hasSuccessor = false, previous.sequence+1 == file.sequence
		}
		files = append(files, file)
	}
	if len(files) == 0 {
		return nil, ErrNoLog
	}
	return files, nil
}

func (r *reader) selects(index uint64, entry message) bool {
	return index < r.before && (r.index == 0 || r.index == index) && (len(r.prefix) == 0 || touchesPrefix(entry, r.prefix))
}

func (r *reader) stateOf(index uint64) State {
	switch {
	case slices.ContainsFunc(r.unknown, func(u indexRange) bool { return u.after < index && index <= u.last }):
		return Unknown
	case index <= r.page.CommitIndex:
		return Committed
	default:
		return Uncommitted
	}
}

func (r *reader) readSegment(ctx context.Context, file segmentFile) error {
	f, err := os.Open(file.path)
	if err != nil {
		return err
	}
	defer f.Close()
	s, err := r.scanSegment(ctx, f)
	if err != nil {
		return err
	}
	r.reportDamage(file, s)
	p := &r.page
	p.ClusterID, p.MemberID, p.LastIndex = cmp.Or(p.ClusterID, s.ClusterID), cmp.Or(p.MemberID, s.MemberID), cmp.Or(p.LastIndex, s.LastIndex)
	p.Term, p.CommitIndex, p.Older = max(p.Term, s.Term), max(p.CommitIndex, s.CommitIndex), s.Older
	r.before, r.hasApplied, r.unknown = min(r.before, s.lowestIndex), r.hasApplied || s.hasApplied, append(r.unknown, s.unknown...)
	var record message
	for _, match := range slices.Backward(s.matches) {
		if len(p.Entries) == r.limit {
			p.Older = p.Entries[r.limit-1].Index
			break
		}
		record = slices.Grow(record[:0], match.size)[:match.size]
		if _, err := f.ReadAt(record, match.offset); err != nil {
			return err
		}
		p.Entries = append(p.Entries, decodeEntry(record.content(recordData), r.index != 0))
	}
	return nil
}

func (r *reader) reportDamage(file segmentFile, s *segment) {
	name, damage := filepath.Base(file.path), s.damage
	switch {
	case s.MemberID == 0:
		damage = errors.New("it does not start like a file of etcd's log")
	case file.isLast && errors.Is(damage, errUnwritten):
		return
	case file.isLast && errors.Is(damage, errIncomplete):
		r.page.Torn = fmt.Sprintf("The log ends with a torn write: in %s, %v. A crash, or a copy during a write, causes this. "+
			"etcd discards this record when it starts. The entries before it are intact.", name, damage)
		return
	case damage == nil && (file.isLast || file.hasSuccessor):
		return
	case damage == nil:
		damage = errors.New("the next file is missing")
	}
	r.unknown = append(r.unknown, indexRange{s.CommitIndex, r.before - 1})
	r.page.Corruption = cmp.Or(r.page.Corruption, fmt.Sprintf("The log is damaged at %s: %v. Entries are missing from there. "+
		"Read the log of another member.", name, damage))
}
