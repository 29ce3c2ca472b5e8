package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
)

// mergePlan lists the segments to merge into a backup. The zero value selects the backup as it is.
type mergePlan struct {
	segments archive.Index
	target   archive.Target
}

// point returns nil for the zero plan.
func (p mergePlan) point() *backupformat.Point {
	if p.target.Revision == 0 {
		return nil
	}
	point := &backupformat.Point{Revision: p.target.Revision, Time: p.target.Time.UTC().Truncate(time.Millisecond), Segments: len(p.segments)}
	if len(p.segments) > 0 {
		point.LastSegment = p.segments[len(p.segments)-1].Base()
	}
	return point
}

func (s Selector) hasTarget() bool { return s.Revision != 0 || !s.NotAfter.IsZero() }

// planMerge finds the selector's target in the archive of a backup. It reads at most two segments, and decrypts none.
func (s Selector) planMerge(ctx context.Context, st Store, found inventory, base backupformat.Manifest) (plan mergePlan, err error) {
	if !s.hasTarget() || s.NewCluster == s.Cluster { // The target of a recovery may be left from an earlier one.
		if err := found.checkNoTimelineWithoutBase(base); err != nil {
			return mergePlan{}, err
		}
	}
	connected, beyondGap := found.segments.Continue(base, s.Exclude)
	reader, period := SegmentReader{Store: st, Trust: s.Trust}, archive.PeriodOf(base, connected)
	switch {
	case s.Revision > period.LastRevision:
		return mergePlan{}, s.newNotArchivedError(found.periods(s.Exclude))
	case s.Revision != 0:
		plan, err = planToRevision(ctx, reader, base, connected, s.Revision)
	case !s.hasTarget() && len(beyondGap) > 0:
		return mergePlan{}, backupformat.NotArchived.Errorf("the archive lacks the revisions %d to %d, and no backup follows that gap. %s",
			period.LastRevision+1, beyondGap[0].After, describeExclusion(period, beyondGap[0]))
	case !s.hasTarget():
		plan = planToEnd(connected)
	case !s.NotAfter.After(connected.End()):
		plan, err = planToTime(ctx, reader, base, connected, s.NotAfter)
	case s.NotAfter.After(period.From) && found.segments.End().After(base.CreatedAt):
		return mergePlan{}, s.newNotArchivedError(found.periods(s.Exclude))
	}
	return plan, addSegmentAdvice(err, base, connected, s.hasTarget())
}

func planToEnd(connected archive.Index) mergePlan {
	return mergePlan{connected, archive.Target{Revision: connected.LastRevision(), Time: connected.End(), AtLeastBase: true}}
}

func planToRevision(ctx context.Context, reader SegmentReader, base backupformat.Manifest, connected archive.Index, revision int64) (mergePlan, error) {
	if revision == base.Revision {
		return mergePlan{target: archive.Target{Revision: revision, Time: base.CreatedAt}}, nil
	}
	last := slices.IndexFunc(connected, func(n backupformat.SegmentName) bool { return n.Last >= revision })
	at, err := reader.findTime(ctx, connected[last], revision)
	return mergePlan{connected[:last+1], archive.Target{Revision: revision, Time: at}}, err
}

func planToTime(ctx context.Context, reader SegmentReader, base backupformat.Manifest, connected archive.Index, at time.Time) (mergePlan, error) {
	start := records.Mark{Revision: base.Revision, UnixMilli: min(at.UnixMilli(), archive.PeriodOf(base, nil).From.UnixMilli())}
	mark, err := reader.findMarkInRun(ctx, connected, start, at)
	return mergePlan{connected[:findFirstReaching(connected, at)+1], archive.Target{Revision: mark.Revision, Time: time.UnixMilli(mark.UnixMilli)}}, err
}

// repeatPlan returns the plan of an earlier Job, from the backupformat.Point in the selector.
func (s Selector) repeatPlan(ctx context.Context, st Store, base backupformat.Manifest) (mergePlan, error) {
	plan := mergePlan{target: archive.Target{Revision: s.Revision, Time: s.NotAfter}}
	if s.LastSegment == "" {
		return plan, nil
	}
	index, err := listArchive(ctx, st, base.Cluster)
	connected, _ := index.Continue(base, nil)
	last := slices.IndexFunc(connected, func(n backupformat.SegmentName) bool { return n.Base() == s.LastSegment })
	if err == nil && last < 0 {
		err = backupformat.NotArchived.Errorf("segments up to revision %d were deleted since it was selected. Bring them back, or start again", s.Revision)
	}
	plan.segments = connected[:last+1]
	return plan, err
}

// addSegmentAdvice adds the last moment before an unusable segment to its error. It returns other errors unchanged.
func addSegmentAdvice(err error, base backupformat.Manifest, segments archive.Index, hasTarget bool) error {
	unusable, ok := errors.AsType[*archive.SegmentError](err)
	if !ok {
		return err
	}
	period := archive.PeriodOf(base, segments[:max(0, slices.Index(segments, unusable.Name))])
	if hasTarget {
		return fmt.Errorf("%w. The nearest moment before it is %s. The segment is %s", err, describeMoment(period.To, period.LastRevision), unusable.Name.Key())
	}
	return fmt.Errorf("%w. %s", err, describeExclusion(period, unusable.Name))
}

func describeExclusion(reachable backupformat.Period, segment backupformat.SegmentName) string {
	return fmt.Sprintf("To restore until %s and lose all later writes, %s", describeMoment(reachable.To, reachable.LastRevision),
		excludeAdvice([]string{segment.Base()}))
}

func describeMoment(at time.Time, revision int64) string {
	return fmt.Sprintf("%s (revision %d)", backupformat.FormatMoment(at), revision)
}

// newNotArchivedError names the ends of the periods that are nearest to the selector's target.
func (s Selector) newNotArchivedError(periods []backupformat.Period) error {
	target, name := records.Mark{Revision: s.Revision, UnixMilli: s.NotAfter.UnixMilli()}, backupformat.FormatMoment(s.NotAfter)
	compare := func(a, b records.Mark) int { return cmp.Compare(a.UnixMilli, b.UnixMilli) }
	if s.Revision != 0 {
		name, compare = fmt.Sprint("revision ", s.Revision), func(a, b records.Mark) int { return cmp.Compare(a.Revision, b.Revision) }
	}
	var ends []records.Mark
	for _, p := range periods {
		ends = append(ends, records.Mark{Revision: p.FirstRevision, UnixMilli: p.From.UnixMilli()},
			records.Mark{Revision: p.LastRevision, UnixMilli: p.To.UnixMilli()})
	}
	if len(ends) == 0 {
		return backupformat.NotArchived.Errorf("the store has no archive with %s", name)
	}
	slices.SortStableFunc(ends, compare)
	next, _ := slices.BinarySearchFunc(ends, target, compare)
	var nearest []string
	for _, end := range ends[max(0, next-1):min(len(ends), next+1)] {
		nearest = append(nearest, describeMoment(time.UnixMilli(end.UnixMilli), end.Revision))
	}
	place := "in a gap between the states"
	switch next {
	case 0:
		place = "before the oldest state"
	case len(ends):
		place = "after the newest state"
	}
	return backupformat.NotArchived.Errorf("%s is %s in the store. The nearest moment that works is %s", name, place, strings.Join(nearest, " or "))
}
