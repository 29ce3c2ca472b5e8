package queryserver

import (
	"bytes"
	"context"
	"errors"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/lib/history"
)

// A step of a search ends after the segment that reaches one of these limits.
const (
	maxStepSegments = 2048
	maxStepBytes    = 256 << 20
	enoughChanges   = 1000
	// maxSegmentRevisions splits a segment with many small writes. It bounds the size of an answer.
	maxSegmentRevisions = 10_000
)

var errStepFull = errors.New("the step has reached a limit")

func (a *clusterArchive) listChanges(ctx context.Context, q query.ChangesQuery) (query.Changes, error) {
	l, err := a.listUntilRevision(ctx, q.Revision)
	if err != nil {
		return query.Changes{}, err
	}
	names, planned := l.chain.planStep(q)
	page := query.Changes{Page: planned, BeforeFork: a.timelineOf(l.chain, planned.Last) != a.timelineOf(l.chain, q.Revision)}
	page.First = page.Last + 1
	readBytes := 0
	a.reading.Lock()
	defer a.reading.Unlock()
	err = a.Reader.Visit(ctx, names, func(segment archive.Segment) error {
		last := min(page.First-1, segment.Name.Last)
		page.First = max(segment.Name.After, last-maxSegmentRevisions) + 1

		lastKept := a.findLastKept(l, segment.Name.Timeline)
		for _, change := range summarizeChanges(segment, q, page.First, last) {
			change.Discarded = change.Revision > lastKept
			page.Changes = append(page.Changes, change)
		}

		if readBytes += len(segment.Content); readBytes >= maxStepBytes || len(page.Changes) >= enoughChanges || page.First > segment.Name.After+1 {
			return errStepFull
		}
		return nil
	})
	switch {
	case err == nil:
		page.First = planned.First
	case page.First <= page.Last: // If a segment is damaged, the next step begins with it and fails.
		err = nil
	}
	return page, err
}

// planStep returns the segments to read, newest first, and an empty page for their revisions. A page never spans a gap.
func (c chain) planStep(q query.ChangesQuery) (names archive.Index, page history.Page) {
	i := min(c.search(q.Revision), len(c)-1)
	for i >= 0 && (c[i].After >= q.Revision || c[i].After == c[i].Last) {
		i--
	}
	if i < 0 {
		return nil, history.Page{First: q.Revision + 1, Last: q.Revision, Oldest: q.Revision}
	}
	last := min(q.Revision, c[i].Last)
	page = history.Page{First: last + 1, Last: last, Oldest: c[0].After}
	for ; i >= 0 && c[i].Last >= page.First-1 && len(names) < maxStepSegments; i-- {
		if c[i].After < page.First-1 && (c[i].Deletes > 0 || !q.OnlyDeletions) {
			names = append(names, c[i])
		}
		page.First = c[i].After + 1
	}
	return names, page
}

func summarizeChanges(segment archive.Segment, q query.ChangesQuery, first, last int64) []history.Change {
	var summary history.Summary
	for batch := range segment.Batches() {
		for r := range batch.All() {
			if r.Revision() >= first && r.Revision() <= last && (r.IsTombstone() || !q.OnlyDeletions) && bytes.HasPrefix(r.UserKey(), q.Prefix) {
				summary.Add(r.Revision(), r.UserKey(), r.IsTombstone())
			}
		}
	}
	return summary.NewestFirst()
}
