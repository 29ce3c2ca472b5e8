package queryserver

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
)

const parent, current, stranger etcd.ClusterID = 0xb, 0xa, 0xc

func must(t *testing.T, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

func atSecond(second int) time.Time { return time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC) }

func newArchive(t *testing.T) *clusterArchive {
	st, err := store.Open(t.Context(), store.Options{URL: "file://" + t.TempDir()})
	must(t, err)
	t.Cleanup(func() { _ = st.Close() })
	archive := query.Archive{Namespace: "prod", Cluster: "demo", Timelines: []etcd.ClusterID{current, parent}}
	return &clusterArchive{archive, job.Reader{Store: st}, &sync.Mutex{}, &listingCache{}}
}

// storeSegment stores a put for each revision, and one mark at the end.
func storeSegment(t *testing.T, s *clusterArchive, id etcd.ClusterID, after, last int64, second int) {
	batch := records.Batch{After: after, Last: last, Mark: records.Mark{Revision: last, UnixMilli: atSecond(second).UnixMilli()}}
	value, _ := proto.Marshal(&mvccpb.KeyValue{Key: []byte("key")})
	for revision := after + 1; revision <= last; revision++ {
		batch.Records.Add(records.RevisionKey(revision), value)
	}
	name := backupformat.SegmentName{
		Namespace: "prod", Cluster: "demo", Timeline: id, After: after, Last: last, Time: atSecond(second), Puts: last - after, ScheduleUID: "u1",
	}
	segment := archive.Segment{Name: name, Timeline: timeline.Origin{}.Begin(id, 0), Marks: []records.Mark{batch.Mark}, Content: batch.AppendTo(nil)}
	object, err := segment.Encode(stream.Options{Compression: backupformat.CompressionNone}, nil)
	must(t, err)
	must(t, s.Reader.Store.PutBytes(t.Context(), name.Key(), false, object))
}

// newEventfulArchive has overlaps, idle time, a gap, a fork, an outage of the archiver, and a former cluster of the same name.
func newEventfulArchive(t *testing.T) *clusterArchive {
	s := newArchive(t)
	storeSegment(t, s, stranger, 1, 50, -100)
	for i, revisions := range [][2]int64{{5, 5}, {5, 10}, {7, 9}, {8, 12}, {12, 12}, {20, 20}, {20, 25}} {
		storeSegment(t, s, parent, revisions[0], revisions[1], 2*i)
	}
	storeSegment(t, s, current, 1000, 1000, 100)
	storeSegment(t, s, current, 1000, 26_000, 200)
	return s
}

func TestSearchListsEachRevisionOnce(t *testing.T) {
	s := newEventfulArchive(t)
	var steps []string
	for revision := int64(26_003); ; {
		page, err := s.listChanges(t.Context(), query.ChangesQuery{Revision: revision})
		must(t, err)
		steps = append(steps, fmt.Sprint(page.Last, page.First, len(page.Changes), page.BeforeFork))
		if revision = page.First - 1; page.IsComplete() {
			break
		}
	}
	if want := []string{"26000 16001 10000 false", "16000 6001 10000 false", "6000 1001 5000 false", "25 21 5 true", "12 6 7 false"}; !slices.Equal(steps, want) {
		t.Errorf("the steps are %q, want %q", steps, want)
	}
}

func TestTimesAndEvents(t *testing.T) {
	s := newEventfulArchive(t)
	times, err := s.findTimes(t.Context(), []int64{6, 15, 2000, 26_001})
	must(t, err)
	if want := []query.ChangeTime{{Time: atSecond(2)}, {Time: atSecond(10), Precision: query.Before},
		{Time: atSecond(200), Precision: query.Before}, {Time: atSecond(200), Precision: query.After}}; !slices.Equal(times, want) {
		t.Errorf("the times are %v, want %v", times, want)
	}
	for second, want := range map[int]int64{-100: 0, 7: 12, 9: 0, 50: 0, 100: 1000, 150: 0, 300: 26_000} {
		got, err := s.findRevision(t.Context(), query.RevisionQuery{At: atSecond(second), Current: 26_000})
		if got != want || (want == 0) != (job.ReasonOf(err) == backupformat.NotArchived) {
			t.Errorf("second %d: got revision %d and error %v, want %d", second, got, err, want)
		}
	}
	if got, err := s.findRevision(t.Context(), query.RevisionQuery{At: atSecond(300), Current: 26_001}); err == nil {
		t.Errorf("got revision %d, although a later write has no time", got)
	}
	activity, err := s.readActivity(t.Context(), query.Interval{})
	must(t, err)
	if want := []query.Event{{Interval: query.Interval{From: atSecond(8), To: atSecond(10)}, Kind: query.EventGap},
		{Interval: query.Interval{From: atSecond(12), To: atSecond(100)}, Kind: query.EventFork, Name: "a"}}; !slices.Equal(activity.Events, want) {
		t.Errorf("the events are %v, want %v", activity.Events, want)
	}
	selector, err := s.selectRevision(t.Context(), 10)
	if slices.Sort(selector.Exclude); err != nil || !slices.Equal(selector.Exclude, []string{"a", "c"}) {
		t.Errorf("a merge excludes the timelines %v: %v", selector.Exclude, err)
	}
}

func TestBinNamesSegmentWithMostDeletions(t *testing.T) {
	var c chain
	for i := range 100 {
		c = append(c, backupformat.SegmentName{After: int64(1000 * i), Last: int64(1000 * (i + 1)), Time: atSecond(i), Deletes: 1})
	}
	c[50].Deletes, c[51].Deletes = 100, 500
	if bin := c.countRecords(query.Interval{From: atSecond(0), To: atSecond(4 * binCount)})[12]; bin != (query.Bin{Deletes: 602, After: 51_000, Last: 52_000}) {
		t.Errorf("got %+v", bin)
	}
}

func TestUnsignedSegmentIsRefused(t *testing.T) {
	s := newEventfulArchive(t)
	key, _, _ := ed25519.GenerateKey(nil)
	s.Reader.Trust.SignedBy = []ed25519.PublicKey{key}
	if _, err := s.listChanges(t.Context(), query.ChangesQuery{Revision: 10}); job.ReasonOf(err) != backupformat.NotTrusted {
		t.Errorf("got %v", err)
	}
}

type observedStore struct {
	job.Store
	afterList func()
}

func (o observedStore) List(ctx context.Context, prefix string, yield func(store.Object) bool) error {
	defer o.afterList()
	return o.Store.List(ctx, prefix, yield)
}

// TestWaitsForArchiver covers a write that etcd compacts before its segment is stored.
func TestWaitsForArchiver(t *testing.T) {
	s := newArchive(t)
	s.CatchUp, s.Reader.Store = time.Minute, observedStore{s.Reader.Store, sync.OnceFunc(func() { storeSegment(t, s, current, 1, 2, 0) })}
	if page, err := s.listChanges(t.Context(), query.ChangesQuery{Revision: 2}); err != nil || len(page.Changes) != 1 {
		t.Errorf("got %v and error %v", page, err)
	}
}

// TestServeEndsWithoutPlugin verifies that a stranger neither gets an answer nor keeps the Job running.
func TestServeEndsWithoutPlugin(t *testing.T) {
	s, ended := &Server{}, make(chan error, 1)
	s.TokenHash, s.IdleTimeout = transfer.NewToken().Hash(), 300*time.Millisecond
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	go func() { ended <- s.Serve(t.Context(), listener) }()
	dial := func(context.Context) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }
	for ticks := time.Tick(10 * time.Millisecond); len(ended) == 0; <-ticks {
		if _, err := query.Connect(t.Context(), dial, transfer.NewToken()); err == nil {
			t.Fatal("a wrong token was accepted")
		}
	}
	if err := <-ended; job.ReasonOf(err) != backupformat.Interrupted {
		t.Errorf("got %v", err)
	}
}

func TestUnusableSegmentHidesNoOtherTime(t *testing.T) {
	s := newEventfulArchive(t)
	l, err := s.list(t.Context(), time.Time{})
	must(t, err)
	must(t, s.Reader.Store.PutBytes(t.Context(), l.chain[l.chain.search(12)].Key(), false, []byte("unusable")))
	times, err := s.findTimes(t.Context(), []int64{25, 12, 6})
	want := []query.ChangeTime{{Time: atSecond(12)}, {Time: atSecond(6), Precision: query.Before}, {Time: atSecond(2)}}
	if err != nil || !slices.Equal(times, want) {
		t.Errorf("the times are %v, want %v: %v", times, want, err)
	}
}

// TestLongMerge verifies that the plugin waits for a query of an hour, and that the Job gives it up when the plugin is gone.
func TestLongMerge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listener, token, waits := bufconn.Listen(1<<16), transfer.NewToken(), 0
		st := slowStore{canceled: make(chan struct{})}
		s := &Server{TokenHash: token.Hash(), IdleTimeout: transfer.IdleTimeout}
		s.NewReader = func(backupformat.Selection) (job.Reader, error) { return job.Reader{Store: st}, nil }
		go func() { _ = s.Serve(t.Context(), listener) }()
		client, err := query.Connect(t.Context(), listener.DialContext, token)
		must(t, err)
		client.OnProgress = func(backupformat.Progress) { waits++ }
		if _, err := client.ReadCatalog(t.Context(), "a/"); err != nil || waits < 300 {
			t.Errorf("got %v after %d signs of life", err, waits)
		}
		time.AfterFunc(time.Minute, client.Close)
		_, _ = client.ReadCatalog(t.Context(), "b/")
		<-st.canceled
	})
}

type slowStore struct {
	job.Store
	canceled chan struct{}
}

func (s slowStore) List(ctx context.Context, _ string, _ func(store.Object) bool) error {
	select {
	case <-ctx.Done():
		close(s.canceled)
	case <-time.After(30 * time.Minute):
	}
	return ctx.Err()
}

func (slowStore) IsRemote() bool { return true }
