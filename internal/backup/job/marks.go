package job

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/records"
)

// FindMark returns the last revision that one timeline is known to have had until a time. If the archive does not tell,
// the error has the reason NotArchived and names the nearest times.
func (r Reader) FindMark(ctx context.Context, index archive.Index, at time.Time) (records.Mark, error) {
	var known []backupformat.Period
	for _, run := range index.Runs() {
		if !run.End().Before(at) {
			if mark, err := r.findMarkInRun(ctx, run, records.Mark{}, at); err != nil || mark.Revision != 0 {
				return mark, err
			}
		}
		known = append(known, backupformat.Period{From: run[0].Time, To: run.End(), FirstRevision: run[0].Last, LastRevision: run.LastRevision()})
	}
	return records.Mark{}, newNotArchivedError(backupformat.Selection{At: at}, known)
}

// findMarkInRun is FindMark for segments without a gap that reach the time. If they have no earlier mark, start is used, which may be zero.
func (r Reader) findMarkInRun(ctx context.Context, run archive.Index, start records.Mark, at time.Time) (records.Mark, error) {
	i := findFirstReaching(run, at)
	marks, err := r.readMarks(ctx, run[i])
	if err == nil && i > 0 && (len(marks) == 0 || marks[0].UnixMilli > at.UnixMilli()) {
		var earlier []records.Mark
		earlier, err = r.readMarks(ctx, run[findFirstReaching(run, run[:i].End())])
		marks = append(earlier, marks...)
	}
	if err != nil {
		return records.Mark{}, err
	}
	return selectMark(start, marks, at)
}

// findFirstReaching returns the index of the segment with the first mark at or after a time, or -1.
func findFirstReaching(segments archive.Index, at time.Time) int {
	return slices.IndexFunc(segments, func(n backupformat.SegmentName) bool { return !n.Time.Before(at) })
}

func (r Reader) readMarks(ctx context.Context, name backupformat.SegmentName) ([]records.Mark, error) {
	stored, err := r.readStored(ctx, name)
	return stored.Marks, err
}

// selectMark returns the last mark until a time, or before if there is none. If the cluster was idle, the result has that very time.
func selectMark(before records.Mark, marks []records.Mark, at time.Time) (records.Mark, error) {
	for _, next := range marks {
		switch {
		case next.UnixMilli <= at.UnixMilli():
			before = next
			continue
		case next.Revision == before.Revision:
			before.UnixMilli = at.UnixMilli()
		case before.Revision != 0 && before.UnixMilli < at.UnixMilli() && next.UnixMilli-before.UnixMilli > archive.MaxMarkDistance.Milliseconds():
			return records.Mark{}, backupformat.Advise(backupformat.NotArchived.Errorf("the archive has the writes around %s, but not their times, "+
				"because the archiver was not running. %s, %s, and the revisions between them can be restored",
				backupformat.FormatMoment(at),
				describeMoment(time.UnixMilli(before.UnixMilli), before.Revision), describeMoment(time.UnixMilli(next.UnixMilli), next.Revision)),
				advice.ChooseArchivedMoment)
		}
		break
	}
	return before, nil
}

// findTime returns the time of the first mark that includes a revision, or else that of the segment with the revision.
func (r Reader) findTime(ctx context.Context, name backupformat.SegmentName, revision int64) (time.Time, error) {
	marks, err := r.readMarks(ctx, name)
	if i := slices.IndexFunc(marks, func(m records.Mark) bool { return m.Revision >= revision }); i >= 0 {
		return time.UnixMilli(marks[i].UnixMilli).UTC(), nil
	}
	return name.Time, err
}
