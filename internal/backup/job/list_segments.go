package job

import (
	"context"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

const (
	// maxSegments bounds the memory of a listing to about 1 GiB. At the default interval, it is more than half a year.
	maxSegments = 4_000_000
	// parallelListings bounds the pages in memory. More would not help, because decoding them takes as long as waiting for them.
	parallelListings = 16
	// timelineDepth is the number of slashes in the key of a segment.
	timelineDepth = 4
)

// ListSegments returns the segments whose keys begin with prefix, such as a backupformat.ArchiveDir.
//
// A store returns one page after the other, and a week has 120 of them. So a long listing is split by the leading digits of the
// names, and its parts run in parallel.
func ListSegments(ctx context.Context, st Store, prefix string) (archive.Index, error) {
	l := &segmentListing{store: st, prefix: prefix, slots: semaphore.NewWeighted(parallelListings), progress: beginStep(ctx, backupformat.StepList, 0)}
	defer l.progress.end()

	l.parts, ctx = errgroup.WithContext(ctx)
	l.startPart(ctx, prefix)
	if err := l.parts.Wait(); err != nil {
		return nil, err
	}

	index := slices.Concat(l.found...)
	slices.SortFunc(index, backupformat.SegmentName.Compare)
	return index, nil
}

// segmentListing is one call of ListSegments. No two of its parts cover the same key.
type segmentListing struct {
	store    Store
	prefix   string
	parts    *errgroup.Group
	slots    *semaphore.Weighted
	progress *step

	mu    sync.Mutex
	found []archive.Index
}

func (l *segmentListing) startPart(ctx context.Context, prefix string) {
	l.parts.Go(func() error {
		if err := l.slots.Acquire(ctx, 1); err != nil {
			return err
		}
		defer l.slots.Release(1)
		return l.listPart(ctx, prefix)
	})
}

// listPart lists the keys with a prefix, or hands some of them to further parts.
func (l *segmentListing) listPart(ctx context.Context, prefix string) error {
	page := make([]string, 0, store.ListPageSize)
	maySplit, needsDirectories, lastKey := l.store.IsRemote(), false, ""

	err := l.store.List(ctx, prefix, func(o store.Object) bool {
		if !strings.HasPrefix(o.Key, prefix) { // The prefix was narrowed, and another part has the rest.
			return false
		}
		// Some stores list in no order. A whole page in order shows that this is not one of them.
		maySplit, lastKey = maySplit && o.Key > lastKey, o.Key
		if page = append(page, o.Key); len(page) < store.ListPageSize {
			return true
		}

		if needsDirectories = maySplit && strings.Count(prefix, "/") < timelineDepth && strings.HasSuffix(prefix, "/"); needsDirectories {
			page = nil
			return false
		}
		if maySplit {
			prefix = l.splitAfter(ctx, prefix, page[0], o.Key)
		}
		l.add(page)
		page = page[:0]
		return l.progress.done.Load() <= maxSegments
	})

	switch l.add(page); {
	case err != nil:
		return err
	case l.progress.done.Load() > maxSegments:
		return backupformat.TooLarge.Errorf("%s has more than %d segments, which is the limit for one cluster", l.store.URL(l.prefix), maxSegments)
	case !needsDirectories:
		return nil
	}

	directories, err := l.store.ListDirectories(ctx, prefix)
	for _, directory := range directories {
		l.startPart(ctx, directory)
	}
	return err
}

// splitAfter narrows a prefix to the leading digits that the first and the last key of a page share, and starts a part for each
// prefix of digits that sorts after those. Only a hyphen can follow in place of a digit, and that sorts before them.
func (l *segmentListing) splitAfter(ctx context.Context, prefix, first, last string) string {
	if strings.Count(prefix, "/") != timelineDepth || strings.Trim(prefix[strings.LastIndex(prefix, "/")+1:], "0123456789") != "" {
		return prefix
	}

	for i := len(prefix); i < min(len(first), len(last)) && first[i] == last[i] && '0' <= last[i] && last[i] <= '9'; i++ {
		for digit := last[i] + 1; digit <= '9'; digit++ {
			l.startPart(ctx, prefix+string(digit))
		}
		prefix = last[:i+1]
	}
	return prefix
}

func (l *segmentListing) add(keys []string) {
	index, parser := make(archive.Index, 0, len(keys)), backupformat.SegmentKeyParser{}
	for _, key := range keys {
		if n, ok := parser.Parse(key); ok {
			index = append(index, n)
		}
	}
	l.progress.done.Add(int64(len(index)))

	l.mu.Lock()
	defer l.mu.Unlock()
	l.found = append(l.found, index)
}
