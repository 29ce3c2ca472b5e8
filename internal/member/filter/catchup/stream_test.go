package catchup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// fakeDatabase has one put for each revision from 2 to stored, of the key revision%keys. Each read takes a millisecond.
type fakeDatabase struct {
	keys            int64
	current, stored int64
	visited         int // records
}

func (db *fakeDatabase) put(revision int64) *mvccpb.KeyValue {
	return &mvccpb.KeyValue{Key: fmt.Append(nil, revision%db.keys), ModRevision: revision, CreateRevision: revision, Value: make([]byte, 200)}
}

func (db *fakeDatabase) Bounds() (compacted, current int64) { return -1, db.current }

func (*fakeDatabase) ReadKey([]byte, int64) (*mvccpb.KeyValue, error) {
	return nil, errors.ErrUnsupported
}

func (db *fakeDatabase) VisitRecords(first, last int64, visit func(records.Record) bool) error {
	time.Sleep(time.Millisecond)
	for revision := max(first, 2); revision <= min(last, db.stored); revision++ {
		value, err := etcdrpc.Marshal(db.put(revision))
		if db.visited++; err != nil || !visit(records.Record{Key: records.RevisionKey(revision), Value: value}) {
			return err
		}
	}
	return nil
}

// fakeClient has no buffer, so a response waits until the test takes it.
type fakeClient struct {
	grpc.ServerStream
	ctx       context.Context
	requests  chan *pb.WatchCreateRequest
	responses chan *pb.WatchResponse
	// etcd is the stream as etcd's handler has it, and result is what ends it.
	etcd   grpc.ServerStream
	result chan error
}

func (c *fakeClient) Context() context.Context { return c.ctx }

func (c *fakeClient) RecvMsg(request any) error {
	request.(*pb.WatchRequest).RequestUnion = &pb.WatchRequest_CreateRequest{CreateRequest: <-c.requests}
	return nil
}

func (c *fakeClient) SendMsg(response any) error {
	select {
	case c.responses <- response.(*pb.WatchResponse):
		return nil
	case <-c.ctx.Done():
		return c.ctx.Err()
	}
}

func connect(t *testing.T, h *History) *fakeClient {
	c := &fakeClient{ctx: t.Context(), requests: make(chan *pb.WatchCreateRequest, 1), responses: make(chan *pb.WatchResponse), result: make(chan error, 1)}
	opened := make(chan grpc.ServerStream)
	go func() {
		c.result <- h.Serve(c, semaphore.NewWeighted(1), func(s grpc.ServerStream) error {
			opened <- s
			<-s.Context().Done()
			return s.Context().Err()
		})
	}()
	c.etcd = <-opened
	return c
}

// send passes a response from etcd to the stream.
func (c *fakeClient) send(revision int64, response *pb.WatchResponse) {
	response.Header = &pb.ResponseHeader{Revision: revision}
	_ = c.etcd.SendMsg(response) // It fails only after the end of the stream.
}

func (c *fakeClient) request(create *pb.WatchCreateRequest) (isReceived bool) {
	c.requests <- create
	return c.etcd.RecvMsg(&pb.WatchRequest{}) == nil
}

func (c *fakeClient) watch(id, current int64, create *pb.WatchCreateRequest) {
	if c.request(create) {
		c.send(current, &pb.WatchResponse{WatchId: id, Created: true})
	}
}

func (c *fakeClient) sendEvent(db *fakeDatabase, id, revision int64) {
	c.send(revision, &pb.WatchResponse{WatchId: id, Events: []*mvccpb.Event{{Kv: db.put(revision)}}})
}

// drain returns the revision of each event, and that of each progress notice as a negative number.
func (c *fakeClient) drain() (revisions []int64) {
	for {
		select {
		case response := <-c.responses:
			if response.WatchId == allWatches {
				revisions = append(revisions, -response.Header.Revision)
			}
			for _, event := range response.Events {
				revisions = append(revisions, event.Kv.ModRevision)
			}
		case <-time.After(time.Hour):
			return revisions
		}
	}
}

func allKeysFrom(revision int64) *pb.WatchCreateRequest {
	return &pb.WatchCreateRequest{Key: []byte{0}, RangeEnd: []byte{0}, StartRevision: revision}
}

// TestRacesOfEtcd has the orders that etcd's two channels and its locks allow, and that a running member rarely shows.
func TestRacesOfEtcd(t *testing.T) {
	progress := func(c *fakeClient, revision int64) { c.send(revision, &pb.WatchResponse{WatchId: allWatches}) }
	for name, tc := range map[string]struct {
		act  func(*fakeClient, *fakeDatabase)
		want []int64
	}{
		"an event that the answer includes, after the catch-up": {func(c *fakeClient, db *fakeDatabase) {
			c.watch(0, 5, allKeysFrom(4))
			c.drain()
			c.sendEvent(db, 0, 5)
			c.sendEvent(db, 0, 6)
		}, []int64{6}},
		"a write between the request and the watch": {func(c *fakeClient, db *fakeDatabase) {
			c.request(allKeysFrom(4))
			db.current, db.stored = 6, 6
			c.send(6, &pb.WatchResponse{Created: true})
		}, []int64{4, 5, 6}},
		"a notice before the answer": {func(c *fakeClient, _ *fakeDatabase) {
			c.request(allKeysFrom(4))
			progress(c, 5)
			c.send(5, &pb.WatchResponse{Created: true})
		}, []int64{4, 5}},
		"an old notice after the catch-up": {func(c *fakeClient, _ *fakeDatabase) {
			c.watch(0, 5, allKeysFrom(4))
			c.drain()
			progress(c, 4)
			progress(c, 5)
		}, []int64{-5}},
		"a notice between queued events": {func(c *fakeClient, db *fakeDatabase) {
			c.watch(0, 5, allKeysFrom(0))
			synctest.Wait()
			c.sendEvent(db, 0, 6)
			progress(c, 6)
			c.sendEvent(db, 0, 7)
		}, []int64{6, -6, 7}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				db := &fakeDatabase{keys: 1, current: 5, stored: 5}
				c := connect(t, NewHistory(db, DefaultLimits(1<<20)))
				tc.act(c, db)
				if got := c.drain(); !slices.Equal(got, tc.want) {
					t.Errorf("the client gets %v, want %v", got, tc.want)
				}
			})
		})
	}
}

// TestDatabaseOlderThanItsRevision is the moment in which etcd applies a snapshot from the leader.
func TestDatabaseOlderThanItsRevision(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := &fakeDatabase{keys: 1, current: 9, stored: 5}
		h := NewHistory(db, TinyLimits(1<<20))
		c := connect(t, h)
		c.watch(0, 9, allKeysFrom(4))
		if got, err := c.drain(), <-c.result; !slices.Equal(got, []int64{4, 5}) || !errors.Is(err, ErrUnreadable) {
			t.Fatalf("the client gets %v and %v", got, err)
		}

		db.stored, c = 9, connect(t, h)
		c.watch(0, 9, allKeysFrom(6))
		if got := c.drain(); !slices.Equal(got, []int64{6, 7, 8, 9}) {
			t.Errorf("the resumed watch gets %v", got)
		}
	})
}

func TestCatchUpDelaysNoOtherWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const current = 10_000
		db := &fakeDatabase{keys: 1, current: current, stored: current}
		c := connect(t, NewHistory(db, DefaultLimits(1<<20)))
		c.watch(0, current, allKeysFrom(2))
		c.watch(1, current, allKeysFrom(current))
		c.watch(2, current, &pb.WatchCreateRequest{Key: []byte("other")})
		c.sendEvent(db, 2, current+1)

		got := c.drain()
		if recent, live := slices.Index(got, current), slices.Index(got, current+1); len(got) != current+1 || max(recent, live) > current/10 {
			t.Errorf("of %d events, those of the other watches are number %d and %d", len(got), recent, live)
		}
	})
}

// TestWatchesShareOneScan has a history that is many times as large as the cache.
func TestWatchesShareOneScan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const watches, current = 50, 20_000
		db := &fakeDatabase{keys: watches, current: current, stored: current}
		h := NewHistory(db, Limits{QueueBytes: 1 << 20, ResponseBytes: 64 << 10, SegmentBytes: 32 << 10, CacheBytes: 1 << 20})

		var clients sync.WaitGroup
		for key := range watches {
			c := connect(t, h)
			c.watch(0, current, &pb.WatchCreateRequest{Key: fmt.Append(nil, key), StartRevision: 2})
			clients.Go(func() {
				if got := len(c.drain()); got < current/watches-1 {
					t.Errorf("the watch of key %d has %d events", key, got)
				}
			})
		}
		clients.Wait()

		if db.visited > current*11/10 || h.cachedBytes > h.limits.CacheBytes {
			t.Errorf("%d records were read, and %d bytes are cached", db.visited, h.cachedBytes)
		}
		h.Sweep()
		if h.Sweep(); len(h.segments) > 0 {
			t.Errorf("an unused cache has %d segments", len(h.segments))
		}
	})
}

func TestUnreadStreamIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := &fakeDatabase{keys: 1, current: 1, stored: 1}
		c := connect(t, NewHistory(db, DefaultLimits(1<<20)))
		c.watch(0, 1, allKeysFrom(0))
		synctest.Wait()
		for revision := range int64(10_000) {
			c.sendEvent(db, 0, 2+revision)
		}

		accepted := 0
		go func() {
			for ; t.Context().Err() == nil; accepted++ {
				c.watch(int64(1+accepted), 1, allKeysFrom(0))
			}
		}()
		synctest.Wait()
		if s := c.etcd.(*stream); s.queuedBytes > s.history.limits.QueueBytes+1<<10 || accepted > maxQueuedNotices {
			t.Errorf("the stream has queued %d bytes, and has accepted %d requests", s.queuedBytes, accepted)
		}
	})
}
