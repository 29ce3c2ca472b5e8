package archiver

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const otherTimeline = etcd.ClusterID(0xb2)

func newInspectedFixture(t *testing.T) *fixture {
	f := newFixture(t, 1)
	f.options.InspectInterval = 100 * time.Millisecond
	return f
}

func (f *fixture) awaitBase(want bool) {
	f.t.Helper()
	f.awaitStatus("the state of the base", func(s memberapi.ArchiveStatus) bool { return s.LacksBase != want })
}

func TestBaseLost(t *testing.T) {
	const base = "prod/demo/base-1"
	for name, selectKey := range map[string]func(*fixture) string{
		"manifest": func(*fixture) string { return backupformat.Name(base).ManifestKey() },
		"data":     func(*fixture) string { return backupformat.Name(base).DataKey(backupformat.CompressionZstd, true) },
		"segment without a revision": func(f *fixture) string {
			before := f.awaitStored(0).UnixMilli
			segment := f.deleteUser("first")
			f.awaitStatus("the segment", func(s memberapi.ArchiveStatus) bool { return s.UnixMilli > before })
			return segment.Key()
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newInspectedFixture(t)
			for _, user := range []string{"first", "second"} {
				_, err := f.Etcd.UserAdd(t.Context(), user, "secret")
				must(t, err)
			}
			f.start()
			f.awaitStored(f.put(10))
			f.awaitBase(false)
			f.saveBase()
			f.awaitBase(true)
			must(t, f.store.Delete(t.Context(), selectKey(f)))
			f.deleteUser("second")
			f.awaitBase(false)
			f.saveBase()
			f.awaitBase(true)
			f.requireRestores(backupformat.Selection{}, 0)
		})
	}
}

// TestSegmentLostInTheMiddle deletes a segment that the writer no longer checks, because it has a successor.
func TestSegmentLostInTheMiddle(t *testing.T) {
	for name, selectSegment := range map[string]func(*fixture) backupformat.SegmentName{
		"writes": func(f *fixture) backupformat.SegmentName {
			f.awaitStored(f.put(10))
			index := f.segments()
			return index[len(index)-1]
		},
		"no revision": func(f *fixture) backupformat.SegmentName { return f.deleteUser("leaver") },
	} {
		t.Run(name, func(t *testing.T) {
			f := newInspectedFixture(t)
			_, err := f.Etcd.UserAdd(t.Context(), "leaver", "secret")
			must(t, err)
			f.startWithBase()
			f.awaitStored(f.put(10))
			lost := selectSegment(f)
			f.awaitStored(f.put(10))
			f.awaitBase(true)

			must(t, f.store.Delete(t.Context(), lost.Key()))
			f.awaitBase(false)
			f.saveBase()
			f.awaitBase(true)
			f.requireRestores(backupformat.Selection{}, 0)
		})
	}
}

func TestInspectionFails(t *testing.T) {
	f := newInspectedFixture(t)
	f.startWithBase()
	f.storeFault.Store(storeRefusesListings)
	f.awaitReason(backupformat.AccessDenied)
	last := f.put(10)
	f.awaitStatus("a segment", func(s memberapi.ArchiveStatus) bool { return s.Revision == last })
	f.storeFault.Store(storeWorks)
	f.awaitStored(last)
}

// TestOtherTimeline has a replaced timeline with a long archive. Then that timeline turns out to be running.
func TestOtherTimeline(t *testing.T) {
	const segments = 200
	f := newInspectedFixture(t)
	putSegment := func(after, last int64, at time.Time) {
		name := backupformat.SegmentName{Namespace: "prod", Cluster: "demo", Timeline: otherTimeline, After: after, Last: last, Time: at, ScheduleUID: "u2"}
		must(t, f.store.PutBytes(t.Context(), name.Key(), true, []byte("never read")))
	}
	for revision := range int64(segments) {
		putSegment(revision, revision+1, time.Now())
	}
	f.start()
	f.awaitBase(false)
	f.saveBase()
	f.awaitBase(true)
	putSegment(segments, segments+1, time.Now().Add(-time.Hour))
	f.await("the next segment", func() bool { return f.reads.Load() > segments })
	if s := f.awaitStored(f.put(10)); s.OtherTimeline != 0 {
		t.Fatalf("a timeline that has ended is reported: %+v", s)
	}
	putSegment(segments+1, segments+1, time.Now().Add(2*maxSkew))
	f.awaitStatus("the other timeline", func(s memberapi.ArchiveStatus) bool { return s.OtherTimeline == otherTimeline })
	if listed := f.reads.Load(); listed >= 2*segments {
		t.Errorf("%d segments were listed, of %d", listed, segments)
	}
}
