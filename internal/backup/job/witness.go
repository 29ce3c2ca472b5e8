package job

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// Witness returns how far a timeline has come according to the store, and which timeline has taken its place. dir is the directory
// of its cluster, such as prod/demo/.
//
// It writes and decrypts nothing, and usually reads one segment of each timeline. Objects that are unreadable or not trusted do not
// count. If the store fails, the result is an error and never a lower answer.
func (r Reader) Witness(ctx context.Context, dir string, q backupformat.Witness) (backupformat.Testimony, error) {
	inv, err := r.readWitnessInventory(ctx, dir, q)
	if err != nil {
		return backupformat.Testimony{}, err
	}
	for _, c := range inv.backups {
		if err := onlyOutage(ctx, c.problem); err != nil {
			return backupformat.Testimony{}, err
		}
	}

	var (
		revision    int64
		revisionErr error
		running     sync.WaitGroup
	)
	running.Go(func() { revision, revisionErr = r.findHighestRevision(ctx, inv, q) })
	answer, err := r.witnessSuccessor(ctx, inv.withoutExcludedOfOthers(q), q)
	running.Wait()

	answer.Revision = revision
	return answer, cmp.Or(revisionErr, err)
}

// maxUnprovenSearch limits the search in other directories whose result stops nothing. Clients wait for it, and other tenants can
// make it slow.
const maxUnprovenSearch = 5 * time.Second

// witnessSuccessor returns a testimony without the revision. Without signatures, only the cluster's own directory is evidence.
func (r Reader) witnessSuccessor(ctx context.Context, inv *Inventory, q backupformat.Witness) (backupformat.Testimony, error) {
	if len(r.Trust.SignedBy) > 0 {
		successors, err := r.findSuccessors(ctx, inv, q.Timeline, q.Exclude, q.Before)
		return backupformat.Testimony{Successor: firstSuccessor(successors)}, err
	}

	own, err := r.readSpans(ctx, inv.withoutLater(q.Timeline, q.Before))
	if successor := firstSuccessor(listSuccessors(inv.dir, q.Timeline, own, q.Exclude)); successor != nil || err != nil {
		return backupformat.Testimony{Successor: successor}, err
	}

	ctx, cancel := context.WithTimeout(ctx, maxUnprovenSearch)
	defer cancel()
	related, _ := r.readRelatedSpans(ctx, inv.dir, q.Timeline, own) // A failure costs only a Warning.
	return backupformat.Testimony{Unproven: firstSuccessor(listSuccessors(inv.dir, q.Timeline, slices.Concat(own, related), q.Exclude))}, nil
}

func firstSuccessor(successors []backupformat.Successor) *backupformat.Successor {
	if len(successors) == 0 {
		return nil
	}
	return &successors[0]
}

// readWitnessInventory lists as little as it can while clients wait for the answer.
func (r Reader) readWitnessInventory(ctx context.Context, dir string, q backupformat.Witness) (*Inventory, error) {
	if q.Revision > 0 && q.Before.IsZero() {
		if inv, err := r.readRecentInventory(ctx, dir, q.Timeline, q.Revision); inv != nil || err != nil {
			return inv, err
		}
	}
	return r.ReadInventory(ctx, dir)
}

// withoutExcludedOfOthers returns an inventory that lacks the excluded objects of other timelines. Those of the question's timeline
// stay, because they still show until when it ran.
func (inv *Inventory) withoutExcludedOfOthers(q backupformat.Witness) *Inventory {
	if len(q.Exclude) == 0 {
		return inv
	}

	isExcluded := func(c candidate) bool {
		return c.TimelineID() != q.Timeline && slices.Contains(q.Exclude, c.Name.Base())
	}
	narrowed := *inv
	narrowed.backups = slices.DeleteFunc(slices.Clone(inv.backups), isExcluded)
	narrowed.Segments = inv.Segments.Filter(func(n backupformat.SegmentName) bool {
		return n.Timeline == q.Timeline || !slices.Contains(q.Exclude, n.Base())
	})
	return &narrowed
}

// findHighestRevision returns the highest revision in the backups and segments of the question's timeline, or zero.
func (r Reader) findHighestRevision(ctx context.Context, inv *Inventory, q backupformat.Witness) (int64, error) {
	base := backupformat.Manifest{Timeline: timeline.Record{ID: q.Timeline}}
	for _, c := range inv.backups {
		isOwn := c.problem == nil && c.TimelineID() == q.Timeline && r.Trust.checkTrusted(r.Store, c.Manifest) == nil
		// The end counts, because a backup that began while clients were kept out may have waited for them to be admitted.
		isLate := !q.Before.IsZero() && c.CreatedAt.Add(time.Duration(c.DurationMillis)*time.Millisecond).After(q.Before)
		isExcluded := slices.Contains(q.Exclude, c.Name.Base())
		if isOwn && !isLate && !isExcluded && c.Revision > base.Revision {
			base.Revision, base.CreatedAt = c.Revision, c.CreatedAt
		}
	}

	// As in a recovery, the archive ends before an excluded segment. A gap does not end it: the revisions after it were served too.
	connected, beyondGap := inv.Segments.Continue(base, q.Exclude)
	segments := markedBefore(slices.Concat(connected, beyondGap), q.Before).Filter(func(n backupformat.SegmentName) bool { return n.Last > base.Revision })
	slices.SortStableFunc(segments, func(a, b backupformat.SegmentName) int { return cmp.Compare(b.Last, a.Last) })

	search := segmentSearch{Reader: r, needsMark: !q.Before.IsZero()}
	revision, err := search.findHighest(ctx, segments)
	if err == nil && revision == 0 {
		err = search.refusal // The store lists objects, and hands out none of them.
	}
	return max(base.Revision, revision), err
}

// markedBefore returns the segments whose names have a time of their own up to cutoff, or all if that is zero. A segment without
// marks repeats the time of the previous one, however late it was written.
func markedBefore(segments archive.Index, cutoff time.Time) archive.Index {
	if cutoff.IsZero() {
		return segments
	}

	var previous time.Time
	return segments.Filter(func(n backupformat.SegmentName) bool {
		isRepeated := n.Time.Equal(previous)
		previous = n.Time
		return !isRepeated && !n.Time.After(cutoff)
	})
}

// segmentSearch looks for the highest revision that a segment proves.
type segmentSearch struct {
	Reader
	// needsMark is true if a revision counts only with a mark, which shows when the cluster had it.
	needsMark bool
	// refusal is the last error with which the store has refused to return a segment.
	refusal error
}

// findHighest returns the revision of the first segment that proves one, or zero. The segments are sorted by revision, the highest
// first. After maxUnusable failures its steps double, because a change of keys makes a whole archive untrusted.
func (s *segmentSearch) findHighest(ctx context.Context, segments archive.Index) (int64, error) {
	for next, step := 0, 1; next < len(segments); {
		i := min(next+step, len(segments)) - 1
		revision, err := s.readRevision(ctx, segments[i])
		if err != nil {
			return 0, err
		}
		if revision > 0 {
			skipped, err := s.findHighest(ctx, segments[next:i])
			return max(revision, skipped), err
		}

		if next = i + 1; next >= maxUnusable {
			step *= 2
		}
	}
	return 0, nil
}

// readRevision returns the revision that a segment proves, or zero. Only an outage is an error.
func (s *segmentSearch) readRevision(ctx context.Context, name backupformat.SegmentName) (int64, error) {
	stored, err := s.readStored(ctx, name)
	if _, isUnusable := errors.AsType[*archive.SegmentError](err); err != nil && !isUnusable {
		s.refusal = err
	}

	switch {
	case err != nil:
		return 0, onlyOutage(ctx, err)
	case !s.needsMark:
		return name.Last, nil
	case len(stored.Marks) == 0:
		return 0, nil
	}
	return stored.Marks[len(stored.Marks)-1].Revision, nil
}
