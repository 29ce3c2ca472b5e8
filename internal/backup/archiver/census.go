package archiver

import (
	"context"
	"slices"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
)

const (
	// listedPerInspection is the average number of its own segments that an inspection lists. A longer archive is listed less often,
	// so that the requests to the store do not grow with it.
	listedPerInspection = 2 * store.ListPageSize
	// maxUncounted bounds the memory while the store has no base, or refuses listings.
	maxUncounted = 100_000
)

// census finds the segments that have disappeared from the store, although a recovery needs them.
type census struct {
	// expected has the segments after the base that are known to have been in the store.
	expected archive.Index
	// inspectionsToSkip is the pause after the last listing.
	inspectionsToSkip int
}

// countSegments records a missing segment as lost, which makes the schedule create a new base.
func (i *inspector) countSegments(ctx context.Context, base backupformat.Manifest) error {
	if i.census.inspectionsToSkip > 0 {
		i.census.inspectionsToSkip--
		return nil
	}

	// A segment that is stored during the listing need not be in it.
	var storedCount int
	var expected archive.Index
	i.withLock(func() { storedCount, expected = len(i.uncounted), slices.Concat(i.census.expected, i.uncounted) })
	listed, err := job.ListSegments(ctx, i.opened, i.directoryOf(i.Timeline.ID))
	if err != nil {
		return err
	}

	isNeeded := func(n backupformat.SegmentName) bool { return archive.Follows(n, base) }
	missing := expected.Filter(func(n backupformat.SegmentName) bool {
		_, isListed := slices.BinarySearchFunc(listed, n, backupformat.SegmentName.Compare)
		return !isListed && isNeeded(n)
	})
	i.census = census{expected: listed.Filter(isNeeded), inspectionsToSkip: len(listed) / listedPerInspection}
	i.withLock(func() { i.uncounted = slices.Clone(i.uncounted[storedCount:]) })
	if len(missing) > 0 {
		i.recordLoss(slices.MaxFunc(missing, backupformat.SegmentName.Compare))
	}
	return nil
}

// recordLoss notes that a segment has disappeared, so that no earlier backup counts as a base.
func (a *archiver) recordLoss(segment backupformat.SegmentName) {
	a.Log.Warn("a segment was deleted, so the archive needs a new base", "key", segment.Key())
	a.withLock(func() {
		if segment.Compare(a.lost) > 0 {
			a.lost = segment
		}
		a.status.CompleteAfter = max(a.status.CompleteAfter, segment.Last)
	})
}
