package job

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// fork derives the first state of a timeline from its parent. It is the base of the states between a restore and the next backup.
type fork struct {
	timeline etcd.ClusterID
	parent   candidate
	plan     mergePlan
}

// storedBackup returns the manifest of the backup, or of the one from which its fork is merged.
func (c candidate) storedBackup() backupformat.Manifest {
	if c.fork != nil {
		return c.fork.parent.storedBackup()
	}
	return c.Manifest
}

// explainError adds the way out to the error of an unusable segment before the fork. It returns other errors unchanged.
func (f *fork) explainError(err error) error {
	if unusable, ok := errors.AsType[*archive.SegmentError](err); ok && unusable.Name.Timeline == f.parent.Timeline.ID {
		return offerExclude(fmt.Errorf("%w. Timeline %s has no backup, and cannot be continued without it", err, f.timeline),
			"shows the other choices", unusable.Name.Base())
	}
	return err
}

// findWithoutBase returns the timelines that have no backup, and were archived after a backup, which may be zero. If its timeline
// has run again since a failover, they may be older than that backup.
func (found view) findWithoutBase(selected candidate) (ids []etcd.ClusterID) {
	oldest := selected.CreatedAt
	for _, c := range found.backups {
		if c.problem == nil && c.Timeline.ID == selected.Timeline.ID && c.CreatedAt.Before(oldest) {
			oldest = c.CreatedAt
		}
	}

	for _, segments := range found.segments.Timelines() {
		id, end := segments[0].Timeline, segments.End()
		hasBackup := slices.ContainsFunc(found.backups, func(c candidate) bool { return c.Timeline.ID == id })
		mayBeFork := end.After(oldest) && segments[0].After > selected.Revision && !selected.Timeline.Supersedes(id)
		if !hasBackup && (end.After(selected.CreatedAt) || mayBeFork) {
			ids = append(ids, id)
		}
	}
	return ids
}

// addForks adds the first state of each timeline that has none of the backups that the selection allows, is later than those, and
// can be continued exactly. checkNoTimelineWithoutBase reports the timelines that remain without any backup.
func (r Reader) addForks(ctx context.Context, s backupformat.Selection, found *view) error {
	var newest candidate
	allowed := view{backups: filterByMoment(s, found.backups), segments: found.segments}
	if heads := allowed.backups.heads(); len(heads) > 0 {
		newest = heads[0]
	}
	for _, id := range allowed.findWithoutBase(newest) {
		if c, err := r.findFork(ctx, *found, id); err == nil {
			found.backups = append(found.backups, c)
		} else if ReasonOf(err) != backupformat.NotArchived {
			return err
		}
	}
	slices.SortStableFunc(found.backups, func(a, b candidate) int { return b.CreatedAt.Compare(a.CreatedAt) })
	return nil
}

// findFork returns the first state of a timeline with segments. If that cannot be exact, the error has the reason NotArchived, and
// the candidate has only its Timeline, as far as that is known.
func (r Reader) findFork(ctx context.Context, found view, id etcd.ClusterID) (c candidate, _ error) {
	own := found.segments.OfTimeline(id)
	first, err := r.readStored(ctx, own[0])
	if _, isUnusable := errors.AsType[*archive.SegmentError](err); isUnusable {
		if last, err := r.readStored(ctx, own[len(own)-1]); err == nil { // Every header has the record.
			c.Timeline = last.Timeline
		}
		return c, backupformat.NotArchived.Errorf("%v", err)
	} else if err != nil {
		return c, err
	}
	t := first.Timeline
	c.Timeline, c.Revision, c.CreatedAt, c.archivedUntil, c.segments = t, t.FirstRevision, own[0].Time, own.End(), own
	if len(first.Marks) > 0 {
		c.CreatedAt = time.UnixMilli(first.Marks[0].UnixMilli).UTC()
	}
	switch connected, _ := own.Continue(c.Manifest, found.exclude); {
	case len(t.Ancestors) == 0 || !t.RaisesRevision():
		return c, backupformat.NotArchived.Errorf("it did not begin with a restore of another timeline")
	case len(connected) == 0 || own[0].After != t.FirstRevision || first.Previous != "":
		return c, backupformat.NotArchived.Errorf("its archive lacks its beginning")
	}
	if c.fork, err = r.planFork(ctx, found.withGivenUp(), t); err == nil {
		c.Name, c.storedAt = c.fork.parent.Name, c.CreatedAt
	}
	return c, err
}

// planFork finds the newest state of the parent from which its archive reaches the revision of the fork.
func (r Reader) planFork(ctx context.Context, found view, t timeline.Record) (*fork, error) {
	segments := found.segments.OfTimeline(t.Ancestors[0])
	// A survivor also keeps the entries that only its own log had. The lost majority may have given their revisions to other writes.
	if last := segments.LastRevision(); t.Recoveries > 0 && last > t.ForkRevision {
		return nil, backupformat.NotArchived.Errorf("its survivor lacked the revisions %d to %d of timeline %s, and may have had other writes before them",
			t.ForkRevision+1, last, t.Ancestors[0])
	}
	bases := slices.DeleteFunc(slices.Clone(found.backups), func(c candidate) bool {
		return c.problem != nil || c.Timeline.ID != t.Ancestors[0] || c.Revision > t.ForkRevision
	})
	if slices.ContainsFunc(bases, candidate.isDiverged) { // The record of a fork does not say which history it continues.
		return nil, backupformat.NotArchived.Errorf("it began with revision %d of timeline %s, which has two histories", t.ForkRevision, t.Ancestors[0])
	}
	if len(bases) == 0 && len(segments) > 0 && segments[0].After <= t.ForkRevision {
		// The parent is a fork without a backup too. Each step begins at a lower revision, so the recursion ends.
		if parent, err := r.findFork(ctx, found, t.Ancestors[0]); err == nil {
			bases = append(bases, parent)
		} else if ReasonOf(err) != backupformat.NotArchived {
			return nil, err
		}
	}
	for _, base := range bases {
		connected, _ := segments.Continue(base.Manifest, found.exclude)
		needed := slices.IndexFunc(connected, func(n backupformat.SegmentName) bool { return n.Last >= t.ForkRevision }) + 1
		if base.Revision == t.ForkRevision {
			needed = 0
		} else if needed == 0 {
			continue
		}
		return &fork{t.ID, base, mergePlan{segments: connected[:needed], target: archive.Target{Revision: t.ForkRevision, FirstRevision: t.FirstRevision}}}, nil
	}
	return nil, backupformat.NotArchived.Errorf("it began with revision %d of timeline %s, which this store cannot restore", t.ForkRevision, t.Ancestors[0])
}

// checkNoTimelineWithoutBase fails if a timeline has no backup, and was archived after the selected one, which may be zero.
func (r Reader) checkNoTimelineWithoutBase(ctx context.Context, found view, selected candidate) error {
	ids := found.findWithoutBase(selected)
	if len(ids) == 0 {
		return nil
	}
	lost, cause := r.findFork(ctx, found, ids[0])
	problem, outcome, undone := "has no backup to start from", "gives up its writes", ""
	if ReasonOf(cause) == backupformat.NotArchived {
		problem += ", and " + cause.Error()
	} else if cause != nil {
		return cause
	}
	if selected.Name != "" {
		connected, _ := found.segments.Continue(selected.Manifest, found.exclude)
		period := archive.PeriodOf(selected.Manifest, connected)
		outcome += " and uses the timeline that reaches " + describeMoment(period.To, period.LastRevision)
		undone = describeUndone(lost.Timeline, selected.TimelineID(), period)
	}
	end := backupformat.FormatMoment(found.segments.OfTimeline(ids[0]).End())
	err := backupformat.NotArchived.Errorf("timeline %s was archived until %s, but %s", ids[0], end, problem)
	return offerExclude(backupformat.Advise(err, advice.BackUpTimeline), outcome+undone, ids[0].String())
}

// describeUndone returns a sentence for advice that gives up a timeline in favor of an earlier one, or "". The earlier one may end
// with the very mistake that a restore has undone. givenUp is zero if its record cannot be read.
func describeUndone(givenUp timeline.Record, earlier etcd.ClusterID, reached backupformat.Period) string {
	switch isParent := len(givenUp.Ancestors) > 0 && givenUp.Ancestors[0] == earlier; {
	case isParent && reached.LastRevision > givenUp.ForkRevision && givenUp.Recoveries > 0:
		return ". That includes the writes that the survivor lacked"
	case isParent && reached.LastRevision > givenUp.ForkRevision:
		return fmt.Sprintf(". That brings back the changes after revision %d, which a restore had undone, unless revision: %[1]d is set too",
			givenUp.ForkRevision)
	case isParent && reached.LastRevision < givenUp.ForkRevision:
		return fmt.Sprintf(". That also loses the revisions %d to %d", reached.LastRevision+1, givenUp.ForkRevision)
	case isParent && givenUp.Recoveries == 0: // Changes of users and roles have no revision.
		return ". That brings back any changes of users and roles that a restore had undone"
	case !isParent && givenUp.Supersedes(earlier):
		return ". That brings back data which a restore had replaced"
	case givenUp.ID == 0:
		return ". If the cluster was restored since then, that brings back what the restore had undone"
	}
	return ""
}
