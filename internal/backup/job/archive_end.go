package job

import (
	"context"
	"math"
	"path"
	"slices"
	"strconv"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// A week of a busy cluster's archive has 120,000 segments, and a store lists 1,000 with each request. Clients wait for the check of a
// cold start, which needs only the end. A segment's name begins with the revision before it, so a prefix of digits lists a range.

const (
	// shortArchive is the number of segments from which only the end is listed.
	shortArchive = 1000
	// firstRange is the number of revisions in the first listing. Each further one in the same direction has ten times as many.
	firstRange       = 1000
	maxBackwardRange = 1_000_000
	// lastMinute is the number of segments that a busy cluster writes in a minute.
	lastMinute = 12
)

// readRecentInventory returns an inventory of dir that may lack the older segments of one timeline, and those of the timelines that
// it supersedes. revision is the one that its members have. The result is nil if the end of the archive was not found that way.
func (r Reader) readRecentInventory(ctx context.Context, dir string, id etcd.ClusterID, revision int64) (*Inventory, error) {
	root := backupformat.ArchiveRoot + dir
	own, err := listArchiveEnd(ctx, r.Store, root+id.String()+"/", revision)
	if len(own) == 0 || err != nil {
		return nil, err
	}
	last, err := r.readStored(ctx, own[len(own)-1])
	if err != nil {
		return nil, onlyOutage(ctx, err)
	}

	dirs, err := r.Store.ListDirectories(ctx, root)
	if err != nil {
		return nil, err
	}
	inv := &Inventory{dir: dir, Segments: own}
	for _, other := range dirs {
		if slices.ContainsFunc(last.Timeline.WithSuperseded(), func(id etcd.ClusterID) bool { return id.String() == path.Base(other) }) {
			continue
		}
		segments, err := ListSegments(ctx, r.Store, other)
		if err != nil {
			return nil, err
		}
		inv.Segments = append(inv.Segments, segments...)
	}

	slices.SortFunc(inv.Segments, backupformat.SegmentName.Compare)
	return inv, inv.readBackups(ctx, r.Store, nil)
}

// listArchiveEnd returns the last segments in the directory of a timeline, back to its last put at least. The search begins at the
// revision that the members have. It returns nil if the archive neither reaches that revision nor ends shortly before it: the
// revision may then lie in a gap.
func listArchiveEnd(ctx context.Context, st Store, dir string, revision int64) (archive.Index, error) {
	first, err := listFirstSegments(ctx, st, dir)
	if len(first) < shortArchive || err != nil {
		return first, err
	}

	found := listedRange{store: st, dir: dir, from: revision, to: revision}
	if ok, err := found.extend(ctx, revision, firstRange); !ok {
		return nil, err
	}
	for size := int64(firstRange); !found.reachesBack(first[0]); size *= 10 {
		if size > maxBackwardRange {
			return nil, nil
		}
		if ok, err := found.extend(ctx, found.from-1, size); !ok {
			return nil, err
		}
	}
	for size := int64(firstRange); found.segments.LastRevision() >= found.to; size *= 10 {
		if ok, err := found.extend(ctx, found.segments.LastRevision(), size); !ok {
			return nil, err
		}
	}

	end := found.segments.LastRevision()
	if recentWrites := end - found.segments[max(0, len(found.segments)-lastMinute)].After; revision-end > recentWrites {
		return nil, nil
	}
	return found.segments, nil
}

// listFirstSegments returns the first shortArchive segments that the store lists, or all.
func listFirstSegments(ctx context.Context, st Store, dir string) (first archive.Index, _ error) {
	err := st.List(ctx, dir, func(o store.Object) bool {
		if n, ok := backupformat.ParseSegmentKey(o.Key); ok {
			first = append(first, n)
		}
		return len(first) < shortArchive
	})
	slices.SortFunc(first, backupformat.SegmentName.Compare)
	return first, err
}

// listedRange has the segments of a timeline for which from <= After < to.
type listedRange struct {
	store    Store
	dir      string
	from, to int64
	segments archive.Index
}

// reachesBack reports whether the range has a put and a minute of segments, or else the oldest one.
func (l *listedRange) reachesBack(oldest backupformat.SegmentName) bool {
	hasPut := slices.ContainsFunc(l.segments, func(n backupformat.SegmentName) bool { return n.Puts > 0 })
	return hasPut && len(l.segments) >= lastMinute || slices.Contains(l.segments, oldest)
}

// extend adds the segments whose After differs from revision only in the digits below size, which is a power of ten. It returns false
// after an error, and if no digit is left for a prefix.
func (l *listedRange) extend(ctx context.Context, revision, size int64) (bool, error) {
	if revision < size || revision > math.MaxInt64/10 {
		return false, nil
	}
	listed, err := ListSegments(ctx, l.store, l.dir+strconv.FormatInt(revision/size, 10))
	if err != nil {
		return false, err
	}

	// The prefix also matches numbers of other lengths.
	from := revision - revision%size
	l.segments = append(l.segments, listed.Filter(func(n backupformat.SegmentName) bool {
		isKnown := l.from <= n.After && n.After < l.to
		return from <= n.After && n.After < from+size && !isKnown
	})...)
	slices.SortFunc(l.segments, backupformat.SegmentName.Compare)

	l.from, l.to = min(l.from, from), max(l.to, from+size)
	return true, nil
}
