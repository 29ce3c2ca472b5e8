package queryserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/lib/records"
)

func (a *clusterArchive) findTimes(ctx context.Context, revisions []int64) ([]query.ChangeTime, error) {
	if len(revisions) > query.MaxTimes {
		return nil, fmt.Errorf("a query can have at most %d revisions", query.MaxTimes)
	}
	times := make([]query.ChangeTime, len(revisions))
	l, err := a.list(ctx, time.Time{})
	if err != nil || len(l.chain) == 0 {
		return nil, cmp.Or(err, errEmpty)
	}
	var names archive.Index
	positions := map[string][]int{}
	for position, revision := range revisions {
		switch i := l.chain.search(revision); {
		case i == len(l.chain):
			times[position] = query.ChangeTime{Time: l.chain.end().Time, Precision: query.After}
		case revision <= l.chain[i].After:
			times[position] = query.ChangeTime{Time: l.chain[i].Time, Precision: query.Before}
		default:
			key := l.chain[i].Key()
			if positions[key] = append(positions[key], position); len(positions[key]) == 1 {
				names = append(names, l.chain[i])
			}
		}
	}
	a.reading.Lock()
	defer a.reading.Unlock()
	setTimes := func(segment archive.Segment) error {
		for _, position := range positions[segment.Name.Key()] {
			times[position] = l.chain.findTime(revisions[position], segment.Marks)
		}
		return nil
	}
	for {
		err := a.Reader.Visit(ctx, names, setTimes)
		unusable, ok := errors.AsType[*archive.SegmentError](err)
		if !ok {
			return times, err
		}
		// A segment from before the store's keys must not hide the other times. Its name still bounds its own.
		for _, position := range positions[unusable.Name.Key()] {
			times[position] = query.ChangeTime{Time: unusable.Name.Time, Precision: query.Before}
		}
		names = names[slices.Index(names, unusable.Name)+1:]
	}
}

// findTime returns the time of the first mark that has the revision. marks belongs to the revision's segment.
func (c chain) findTime(revision int64, marks []records.Mark) query.ChangeTime {
	i := c.search(revision)
	previous, next := c[:i].end().Time, time.Time{}
	for _, mark := range marks {
		at := time.UnixMilli(mark.UnixMilli).UTC()
		if mark.Revision >= revision {
			next = at
			break
		}
		previous = at
	}
	for j := i + 1; next.IsZero() && j < len(c); j++ { // The segment ended between two marks.
		if c[j].Time.After(c[i].Time) {
			next = c[j].Time
		}
	}
	switch {
	case next.IsZero():
		return query.ChangeTime{Time: c[i].Time, Precision: query.After}
	case next.Sub(previous) > archive.MaxMarkDistance:
		return query.ChangeTime{Time: next, Precision: query.Before}
	}
	return query.ChangeTime{Time: next}
}

func (a *clusterArchive) findRevision(ctx context.Context, q query.RevisionQuery) (int64, error) {
	l, err := a.listUntil(ctx, func(end backupformat.SegmentName) bool { return end.Last >= q.Current || !end.Time.Before(q.At) })
	switch end := l.chain.end(); {
	case err != nil:
		return 0, err
	case end.Last == q.Current && end.After == end.Last && q.At.After(end.Time):
		return end.Last, nil
	case end.Last == q.Current && q.At.After(end.Time): // Its records may go beyond its last mark.
		if mark, err := a.findMark(ctx, l.all.OfTimeline(end.Timeline), end.Time); err != nil || mark.Revision == q.Current {
			return mark.Revision, err
		}
	}
	earlier := backupformat.SegmentName{Timeline: l.chain[0].Timeline}
	for i, name := range slices.Backward(l.chain) {
		if !name.Time.After(q.At) && (i == 0 || !name.Time.Equal(l.chain[i-1].Time)) { // A segment without marks repeats a time.
			earlier = name
			break
		}
	}
	mark, err := a.findMark(ctx, l.all.OfTimeline(earlier.Timeline), q.At)
	if q.OrEarlier && job.ReasonOf(err) == backupformat.NotArchived {
		return earlier.After, nil
	}
	return mark.Revision, err
}

func (a *clusterArchive) findMark(ctx context.Context, index archive.Index, at time.Time) (records.Mark, error) {
	a.reading.Lock()
	defer a.reading.Unlock()
	return a.Reader.FindMark(ctx, index, at)
}

var errEmpty = backupformat.NotFound.Errorf("the store has no archive of the cluster. Check the condition Archiving of its EtcdBackupSchedule")
