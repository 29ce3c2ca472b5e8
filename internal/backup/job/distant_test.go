package job

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/storeserver/network"
)

// openDistant returns the directory of a local store as a bucket with latency.
func openDistant(t *testing.T, local Store) (*store.Store, *network.Server) {
	t.Helper()
	secretDir := t.TempDir()
	front, err := storeserver.ServeDistant(strings.TrimPrefix(local.URL(""), "file://"), secretDir)
	must(t, err)
	t.Cleanup(front.Close)

	st, err := store.Open(t.Context(), store.Options{URL: storeserver.DistantURL, Credentials: secretDir})
	must(t, err)
	return st, front
}

// TestRequestsPerSegment counts what each reader of an archive asks of a bucket.
func TestRequestsPerSegment(t *testing.T) {
	const segments, first = 600, 1000
	a := newArchived(t)
	base := a.saveBase(first, first, first)
	for revision := int64(first); revision < first+segments; revision++ {
		a.putSegment(a.newSegment(revision, revision+1, revision+1))
	}

	download, drill := a.selector, a.selector
	download.Selection = backupformat.Selection{Name: base.Name, Point: a.wantRevision(a.selector, first+segments).Point}
	drill.VerifyArchive = true
	for name, c := range map[string]struct {
		selection testSelection
		faults    network.Faults
		// listings has those of the archive and of the backups, and those of the search for a move.
		listings int
	}{
		"recovery":           {selection: a.selector, listings: 6},
		"throttled recovery": {selection: a.selector, listings: 6, faults: network.Faults{ThrottledShare: 0.05}},
		"restore to a time":  {selection: a.at(atSecond(first + segments)), listings: 6},
		"download":           {selection: download, listings: 2},
		"drill":              {selection: drill, listings: 2},
	} {
		t.Run(name, func(t *testing.T) {
			st, front := openDistant(t, a.st)
			c.faults.Latency = network.Latency
			front.SetFaults(c.faults)
			_, err := c.selection.reader(st, a.ids).Read(t.Context(), c.selection.Selection)
			must(t, err)

			const others = 6 // the manifest, the backup, and the headers that a selection reads
			counts := front.TakeCounts()
			answered := counts.Requests["GET"] + counts.Requests["HEAD"] + counts.Requests["LIST"] - counts.Throttled
			if answered > segments+others+c.listings || counts.Throttled == 0 && counts.Requests["LIST"] > c.listings {
				t.Errorf("%d segments have caused %+v", segments, counts)
			}
			if counts.Connections < minLookahead || counts.Connections > store.MaxParallelRequests*5/4 {
				t.Errorf("%d connections were opened", counts.Connections)
			}
		})
	}
}

// TestVisitBoundsMemory verifies that segments that are read ahead wait for memory, and that the first one never does.
func TestVisitBoundsMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWindow(3)
		defer w.close()
		first, second, third := w.take(), w.take(), w.take()
		must(t, w.reserve(second, maxPrefetchBytes))
		must(t, w.reserve(first, 2*maxPrefetchBytes))

		var hasMemory atomic.Bool
		go func() { hasMemory.Store(w.reserve(third, 1) == nil) }()
		for range 2 {
			if synctest.Wait(); hasMemory.Load() {
				t.Fatal("a full window takes more")
			}
			w.advance()
		}
		if synctest.Wait(); !hasMemory.Load() {
			t.Error("an empty window takes nothing")
		}
	})
}

// pagedStore lists keys from memory, as a remote store does.
type pagedStore struct {
	Store
	keys []string
	// listed counts the keys of all pages, and longest the pages of the longest listing.
	listed, longest *atomic.Int64
}

func (pagedStore) IsRemote() bool { return true }

func (s pagedStore) List(_ context.Context, prefix string, yield func(store.Object) bool) error {
	matching, pages := slices.DeleteFunc(slices.Clone(s.keys), func(key string) bool { return !strings.HasPrefix(key, prefix) }), int64(0)
	for page := range slices.Chunk(matching, store.ListPageSize) {
		if s.listed.Add(int64(len(page))); pages+1 > s.longest.Load() {
			s.longest.Store(pages + 1)
		}
		if pages++; slices.ContainsFunc(page, func(key string) bool { return !yield(store.Object{Key: key}) }) {
			break
		}
	}
	return nil
}

func (s pagedStore) ListDirectories(_ context.Context, prefix string) (dirs []string, _ error) {
	for _, key := range s.keys {
		if rest, ok := strings.CutPrefix(key, prefix); ok && strings.Contains(rest, "/") {
			dirs = append(dirs, key[:len(prefix)+strings.Index(rest, "/")+1])
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs), nil
}

// TestListingInParts verifies that the parts of a listing find each segment once, however the revisions are spread.
func TestListingInParts(t *testing.T) {
	const segments = 30_000
	for name, c := range map[string]struct {
		first, maxStep int64
		isShuffled     bool
		maxPages       int64
	}{
		"from the first revision": {first: 1, maxStep: 5, maxPages: 12},
		"after a restore":         {first: 3_189_242_441_519, maxStep: 2000, maxPages: 12},
		"across a power of ten":   {first: 999_990_000, maxStep: 3, maxPages: 12},
		"idle":                    {first: 77, maxStep: 1, maxPages: segments / store.ListPageSize},
		"in no order":             {first: 1, maxStep: 5, isShuffled: true, maxPages: segments/store.ListPageSize + 1},
	} {
		t.Run(name, func(t *testing.T) {
			random, st := rand.New(rand.NewPCG(1, 1)), pagedStore{listed: new(atomic.Int64), longest: new(atomic.Int64)}
			var want archive.Index
			for i, after := 0, c.first; i < segments; i++ {
				n := backupformat.SegmentName{Namespace: "prod", Cluster: "demo", Timeline: etcd.ClusterID(1 + i/(segments-5)), ScheduleUID: "s"}
				n.After, n.Last, n.Time = after, after+random.Int64N(c.maxStep), atSecond(int64(i))
				want, st.keys, after = append(want, n), append(st.keys, n.Key()), n.Last
			}
			if slices.Sort(st.keys); c.isShuffled {
				random.Shuffle(segments, func(i, j int) { st.keys[i], st.keys[j] = st.keys[j], st.keys[i] })
			}

			got, err := ListSegments(t.Context(), st, backupformat.ArchiveDir("prod", "demo"))
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("%d of %d segments are listed: %v", len(got), segments, err)
			}
			if st.listed.Load() > segments*5/4 || st.longest.Load() > c.maxPages {
				t.Errorf("%d keys were listed, up to %d pages in a row", st.listed.Load(), st.longest.Load())
			}
		})
	}
}

// TestProgressOfARecovery verifies what a tracker shows while a segment is visited, and afterwards.
func TestProgressOfARecovery(t *testing.T) {
	a := newArchived(t)
	a.putSegments(1, 2, 3, 4)
	ctx, tracker := WithTracker(t.Context())
	index, err := ListSegments(ctx, a.st, backupformat.ArchiveRoot)
	must(t, err)

	var seen []backupformat.Progress
	must(t, a.selector.reader(a.st, a.ids).Visit(ctx, index, func(archive.Segment) error {
		seen = append(seen, tracker.Progress(a.st))
		return nil
	}))
	if want := (backupformat.Progress{Step: backupformat.StepSegments, Done: 2, Total: 3}); seen[2] != want || tracker.Progress(nil).Step != "" {
		t.Errorf("saw %+v, and then %+v", seen, tracker.Progress(nil))
	}
}
