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
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/records"
)

// mergePlan lists the segments to merge into a backup. The zero value selects the backup as it is.
type mergePlan struct {
	segments archive.Index
	target   archive.Target
	// otherHistory is that of backupformat.Point.
	otherHistory string
}

// point returns nil for the zero plan.
func (p mergePlan) point() *backupformat.Point {
	if p.target.Revision == 0 {
		return nil
	}
	point := &backupformat.Point{Revision: p.target.Revision, Time: p.target.Time.UTC().Truncate(time.Millisecond), Segments: len(p.segments)}
	if point.OtherHistory = p.otherHistory; len(p.segments) > 0 {
		point.LastSegment = p.segments[len(p.segments)-1].Base()
	}
	return point
}

// planMerge finds the selected moment in the archive of a backup. It reads at most two segments, and decrypts none.
func (r Reader) planMerge(ctx context.Context, s backupformat.Selection, found view, base candidate) (plan mergePlan, err error) {
	if !s.HasMoment() || s.NewCluster+"/" == s.Dir() { // The moment of a recovery may be left from an earlier one.
		if err := r.checkNoTimelineWithoutBase(ctx, found, base); err != nil {
			return mergePlan{}, err
		}
	}
	connected, beyondGap := found.segments.Continue(base.Manifest, s.Exclude)
	period := archive.PeriodOf(base.Manifest, connected)
	switch {
	case s.Revision > period.LastRevision:
		return mergePlan{}, addGap(newNotArchivedError(s, found.periods()), period, beyondGap)
	case s.Revision != 0:
		plan, err = r.planToRevision(ctx, base, connected, s.Revision)
	case !s.HasMoment() && len(beyondGap) > 0:
		return mergePlan{}, offerToEndBefore(backupformat.NotArchived.Errorf("the archive lacks the revisions %d to %d, and no backup follows that gap",
			period.LastRevision+1, beyondGap[0].After), period, beyondGap[0])
	case !s.HasMoment():
		plan = planToEnd(connected)
	case !s.At.After(connected.End()):
		plan, err = r.planToTime(ctx, base.Manifest, connected, s.At)
	case base.fork != nil || s.At.After(period.From) && found.segments.End().After(base.CreatedAt):
		return mergePlan{}, addGap(newNotArchivedError(s, found.periods()), period, beyondGap)
	}
	return plan, addSegmentAdvice(err, base.Manifest, connected, s.HasMoment())
}

// addGap adds to an error why a period has ended, if the archive goes on after it.
func addGap(err error, period backupformat.Period, beyondGap archive.Index) error {
	if len(beyondGap) == 0 || beyondGap[0].After <= period.LastRevision {
		return err
	}
	return fmt.Errorf("%w. The archive lacks the revisions %d to %d, so later ones need a later backup", err, period.LastRevision+1, beyondGap[0].After)
}

func planToEnd(connected archive.Index) mergePlan {
	return mergePlan{segments: connected, target: archive.Target{Revision: connected.LastRevision(), Time: connected.End(), AtLeastBase: true}}
}

func (r Reader) planToRevision(ctx context.Context, base candidate, connected archive.Index, revision int64) (mergePlan, error) {
	if revision == base.Revision && base.fork == nil {
		return mergePlan{target: archive.Target{Revision: revision, Time: base.CreatedAt}}, nil
	}
	last := slices.IndexFunc(connected, func(n backupformat.SegmentName) bool { return n.Last >= revision })
	at, err := r.findTime(ctx, connected[last], revision)
	return mergePlan{segments: connected[:last+1], target: archive.Target{Revision: revision, Time: at}}, err
}

func (r Reader) planToTime(ctx context.Context, base backupformat.Manifest, connected archive.Index, at time.Time) (mergePlan, error) {
	start := records.Mark{Revision: base.Revision, UnixMilli: min(at.UnixMilli(), archive.PeriodOf(base, nil).From.UnixMilli())}
	mark, err := r.findMarkInRun(ctx, connected, start, at)
	target := archive.Target{Revision: mark.Revision, Time: time.UnixMilli(mark.UnixMilli)}
	return mergePlan{segments: connected[:findFirstReaching(connected, at)+1], target: target}, err
}

// repeatPlan returns the base and the plan with which an earlier Job has reached a point from a backup.
func (r Reader) repeatPlan(ctx context.Context, base candidate, point backupformat.Point) (candidate, mergePlan, error) {
	plan := mergePlan{target: archive.Target{Revision: point.Revision, Time: point.Time}}
	if point.LastSegment == "" {
		return base, plan, nil
	}
	index, err := r.listSegmentsUntil(ctx, base.Manifest, point)
	isLast := func(n backupformat.SegmentName) bool { return n.Base() == point.LastSegment }
	if i := slices.IndexFunc(index, isLast); err == nil && i >= 0 && index[i].Timeline != base.Timeline.ID {
		base, err = r.findFork(ctx, view{backups: candidates{base}, segments: index}, index[i].Timeline)
	}
	connected, _ := index.Continue(base.Manifest, nil)
	last := slices.IndexFunc(connected, isLast)
	if err == nil && last < 0 {
		err = backupformat.Advise(backupformat.NotArchived.Errorf("segments up to revision %d were deleted since it was selected", point.Revision), advice.AuditStore)
	}
	plan.segments = connected[:last+1]
	return base, plan, err
}

// listSegmentsUntil returns an index with the segments that lead from a backup to a point. It may have others too.
func (r Reader) listSegmentsUntil(ctx context.Context, base backupformat.Manifest, point backupformat.Point) (archive.Index, error) {
	r.Inventories.mu.Lock()
	inv := r.Inventories.find(base.Name.Dir())
	r.Inventories.mu.Unlock()

	leadsToPoint := func(index archive.Index) bool {
		connected, _ := index.Continue(base, nil)
		return slices.ContainsFunc(connected, func(n backupformat.SegmentName) bool { return n.Base() == point.LastSegment })
	}
	if inv != nil && leadsToPoint(inv.Segments) {
		return inv.Segments, nil
	}

	// The names between two revisions begin with the digits that those share. The segment that has the backup's own may begin earlier.
	dir, from, digits := backupformat.ArchiveDir(base.Cluster.Namespace, base.Cluster.Name), fmt.Sprint(base.Revision), ""
	for len(digits) < len(from) && strings.HasPrefix(point.LastSegment, from[:len(digits)+1]) {
		digits = from[:len(digits)+1]
	}
	if digits != "" {
		if index, err := ListSegments(ctx, r.Store, dir+base.Timeline.ID.String()+"/"+digits); err != nil || leadsToPoint(index) && index[0].After < base.Revision {
			return index, err
		}
	}
	return ListSegments(ctx, r.Store, dir)
}

// replaceDeletedBase changes s to reach a point from an older backup, if cause shows that its base has gone. The newest backup before
// a moment may have expired a day ago, which a reader cannot know. Retention keeps an older base for every moment that it keeps.
func (r Reader) replaceDeletedBase(ctx context.Context, s *selected, base backupformat.Name, point *backupformat.Point, cause error) bool {
	isDeleted := ReasonOf(cause) == backupformat.NoBackup || ReasonOf(cause) == backupformat.NotFound
	needsSameBytes := s.SHA256 != "" || s.VerifyArchive
	if !isDeleted || needsSameBytes || point == nil || point.LastSegment == "" {
		return false
	}

	r.Inventories = nil
	found, err := r.readView(ctx, base.Dir(), s.Exclude)
	isStillListed := slices.ContainsFunc(found.backups, func(c candidate) bool { return c.Name == base })
	if err != nil || isStillListed { // Retention deletes the manifest first, so data that is missing beside one is damage.
		return false
	}

	for _, c := range found.backups {
		isEarlier := c.Revision <= point.Revision && !c.CreatedAt.After(point.Time)
		if c.problem != nil || c.isDiverged() || !isEarlier {
			continue
		}

		connected, _ := found.segments.Continue(c.Manifest, s.Exclude)
		if last := slices.IndexFunc(connected, func(n backupformat.SegmentName) bool { return n.Base() == point.LastSegment }); last >= 0 {
			s.base, s.plan.segments, s.plan.target = c, connected[:last+1], archive.Target{Revision: point.Revision, Time: point.Time}
			return true
		}
	}
	return false
}

// addSegmentAdvice adds the last moment before an unusable segment to its error. It returns other errors unchanged.
func addSegmentAdvice(err error, base backupformat.Manifest, segments archive.Index, hasTarget bool) error {
	unusable, ok := errors.AsType[*archive.SegmentError](err)
	if !ok || unusable.Name.Timeline != base.Timeline.ID {
		return err
	}
	period := archive.PeriodOf(base, segments[:max(0, slices.Index(segments, unusable.Name))])
	if hasTarget {
		err = fmt.Errorf("%w. The nearest moment before it is %s. The segment is %s", err, describeMoment(period.To, period.LastRevision), unusable.Name.Key())
		return backupformat.Advise(err, advice.ChooseArchivedMoment)
	}
	return offerToEndBefore(err, period, unusable.Name)
}

func offerToEndBefore(err error, reachable backupformat.Period, segment backupformat.SegmentName) error {
	return offerExclude(err, "restores until "+describeMoment(reachable.To, reachable.LastRevision)+", and loses all later writes", segment.Base())
}

func describeMoment(at time.Time, revision int64) string {
	return fmt.Sprintf("%s (revision %d)", backupformat.FormatMoment(at), revision)
}

// newNotArchivedError names the ends of the periods that are nearest to the selected moment.
func newNotArchivedError(s backupformat.Selection, periods []backupformat.Period) error {
	target, name := records.Mark{Revision: s.Revision, UnixMilli: s.At.UnixMilli()}, backupformat.FormatMoment(s.At)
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
	err := backupformat.NotArchived.Errorf("%s is %s in the store. The nearest moment that works is %s", name, place, strings.Join(nearest, " or "))
	return backupformat.Advise(err, advice.ChooseArchivedMoment)
}
