package queryserver

import (
	"context"
	"fmt"
	"path"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// listing is the content of the store at one time.
type listing struct {
	all     archive.Index
	chain   chain
	backups []backupformat.Manifest
}

// chain has the segments that lead to the current timeline, oldest first. Last never falls from one to the next.
type chain []backupformat.SegmentName

// newChain omits segments that others cover, and timelines whose revisions would be ambiguous.
func newChain(all archive.Index, timelines []etcd.ClusterID) (c chain) {
	var earlier []archive.Index
	for _, id := range timelines[1:] {
		if index := all.OfTimeline(id); len(index) > 0 {
			earlier = append(earlier, index)
		}
	}
	slices.SortFunc(earlier, func(a, b archive.Index) int { return b[0].Time.Compare(a[0].Time) })
	segments := all.OfTimeline(timelines[0])
	for _, index := range earlier {
		if len(segments) == 0 || index.LastRevision() < segments[0].After {
			segments = slices.Concat(index, segments)
		}
	}
	for _, name := range segments {
		if len(c) == 0 || name.Last > c.end().Last || name.Last == c.end().Last && name.After == name.Last && name.Time.After(c.end().Time) {
			c = append(c, name)
		}
	}
	return c
}

// end returns the last segment, or the zero value.
func (c chain) end() backupformat.SegmentName {
	if len(c) == 0 {
		return backupformat.SegmentName{}
	}
	return c[len(c)-1]
}

// search returns the index of the first segment that reaches the revision, or len(c).
func (c chain) search(revision int64) int {
	return sort.Search(len(c), func(i int) bool { return c[i].Last >= revision })
}

// timelineOf returns the timeline of a revision, or else the next one.
func (a *clusterArchive) timelineOf(c chain, revision int64) etcd.ClusterID {
	if i := c.search(revision); i < len(c) {
		return c[i].Timeline
	}
	return a.Timelines[0]
}

type listingCache struct {
	sync.Mutex
	listing
	startedAt, expiresAt time.Time
}

// list returns a listing that has started after notBefore. A week has over 100,000 names, so it reuses one for ten times as long as
// that took, and lists only what continues it.
func (a *clusterArchive) list(ctx context.Context, notBefore time.Time) (listing, error) {
	a.cache.Lock()
	defer a.cache.Unlock()
	start := time.Now()
	if start.Before(a.cache.expiresAt) {
		if a.cache.startedAt.After(notBefore) {
			return a.cache.listing, nil
		}
		if a.cache.chain.end().Timeline == a.Timelines[0] {
			a.cache.startedAt = start
			err := a.extend(ctx, &a.cache.listing)
			return a.cache.listing, err
		}
	}

	inv, err := a.Reader.ReadInventory(ctx, a.Namespace+"/"+a.Cluster+"/")
	if err != nil {
		return listing{}, err
	}
	a.cache.listing = listing{inv.Segments, newChain(inv.Segments, a.Timelines), inv.Listing().Backups}
	a.cache.startedAt, a.cache.expiresAt = start, time.Now().Add(10*time.Since(start))
	return a.cache.listing, nil
}

// extend adds the segments that continue a listing. The name of each begins with the last revision of the one before it.
func (a *clusterArchive) extend(ctx context.Context, l *listing) error {
	for {
		end := l.chain.end()
		next, err := job.ListSegments(ctx, a.Reader.Store, fmt.Sprintf("%s/%d-", path.Dir(end.Key()), end.Last))
		if next = next.Filter(func(n backupformat.SegmentName) bool { return n.Compare(end) > 0 }); len(next) == 0 {
			return err
		}

		all := slices.Concat(l.all, next)
		slices.SortFunc(all, backupformat.SegmentName.Compare)
		l.all = slices.Compact(all)
		if l.chain = newChain(l.all, a.Timelines); l.chain.end().Last == end.Last {
			return nil
		}
	}
}

// listUntil waits at most CatchUp for an archive with a sufficient end. etcd can compact a write before its segment is stored.
// It fails for an empty archive.
func (a *clusterArchive) listUntil(ctx context.Context, isSufficient func(end backupformat.SegmentName) bool) (listing, error) {
	deadline := time.Now().Add(a.CatchUp)
	for notBefore := (time.Time{}); ; notBefore = time.Now() {
		l, err := a.list(ctx, notBefore)
		if err == nil && len(l.chain) == 0 && notBefore.After(deadline) {
			err = errEmpty
		}
		if err != nil || len(l.chain) > 0 && isSufficient(l.chain.end()) || notBefore.After(deadline) {
			return l, err
		}
		select {
		case <-ctx.Done():
			return l, ctx.Err()
		case <-time.After(min(time.Second/2, time.Until(deadline))):
		}
	}
}

func (a *clusterArchive) listUntilRevision(ctx context.Context, revision int64) (listing, error) {
	return a.listUntil(ctx, func(end backupformat.SegmentName) bool { return end.Last >= revision })
}
