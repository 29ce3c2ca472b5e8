package member

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/test/tier"
)

// TestOldWatch verifies that a watch from an old revision gets what etcd would give, and that its user pays for what cannot
// be skipped. It does not run in parallel, because it measures the allocations of the process.
func TestOldWatch(t *testing.T) {
	tier.Declare(t, 8*tier.Seconds)
	t.Run("same responses as etcd", testSameWatchResponses)
	m := newSharedMember(t)
	early, slow := m.addUser("early"), m.addUser("slow")
	putKey(t, early, "/early/key", "")
	putMiB(t, m.green, "/green/key", oldHistoryMiB)
	t.Run("quiet prefix", func(t *testing.T) { testQuietOldWatch(t, m) })
	t.Run("concurrent writes", func(t *testing.T) { testOldWatchDuringWrites(t, m) })
	t.Run("early event", func(t *testing.T) { testChargedOldWatch(t, m, early) })
	t.Run("slow reader", func(t *testing.T) { testSlowWatcher(t, m, slow) })
	t.Run("history in turn", func(t *testing.T) { testHistoryInTurn(t, m) })
	t.Run("many distinct keys", func(t *testing.T) { testDistinctKeys(t, m) })
}

// oldHistoryMiB is more than one segment of the filter's index. A scan of it counts as oldScanSeconds.
const oldHistoryMiB, oldScanSeconds = 40, 0.042

func putMiB(t *testing.T, c *clientv3.Client, key string, count int) (lastRevision int64) {
	for range count {
		lastRevision = putKey(t, c, key, strings.Repeat("x", 1<<20))
	}
	return lastRevision
}

func (m *sharedMember) readBlockingSeconds(user string) float64 {
	return max(0, m.readMetric(fmt.Sprintf("quorate_member_user_blocking_seconds_total{user=%q}", user)))
}

// catchUp returns all responses to a watch, until it is canceled or answers a request for progress.
func catchUp(ctx context.Context, conn *grpc.ClientConn, create *pb.WatchCreateRequest) (responses []*pb.WatchResponse, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	stream, err := pb.NewWatchClient(conn).Watch(ctx, grpc.MaxCallRecvMsgSize(1<<30))
	if err != nil {
		return nil, err
	}
	go func() { // etcd ignores a request for progress while a watch is behind.
		request := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}
		for stream.Send(request) == nil {
			request = &pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}}
			time.Sleep(20 * time.Millisecond)
		}
	}()
	for {
		response, err := stream.Recv()
		if err != nil {
			return nil, err
		}
		if responses = append(responses, response); response.Canceled || response.WatchId == clientv3.InvalidWatchID {
			return responses, nil
		}
	}
}

// watchPrefix takes the name of a prefix such as /name/.
func watchPrefix(name string, start int64) *pb.WatchCreateRequest {
	return &pb.WatchCreateRequest{Key: []byte("/" + name + "/"), RangeEnd: []byte("/" + name + "0"), StartRevision: start}
}

// dialUnfiltered serves the member's etcd without the filter.
func (p *pod) dialUnfiltered() *grpc.ClientConn {
	server, listener := v3rpc.Server(p.member.View().Server.Server, nil, nil), bufconn.Listen(1<<20)
	go func() { _ = server.Serve(listener) }()
	conn, err := grpc.NewClient("passthrough:///etcd", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))
	must(p.t, err)
	p.t.Cleanup(func() { _ = conn.Close(); server.Stop() })
	return conn
}

func testSameWatchResponses(t *testing.T) {
	p := newSingleMember(t)
	ctx, c, plain := t.Context(), p.etcd(), p.dialUnfiltered()
	succeed := func(_ any, err error) { t.Helper(); must(t, err) }
	first := putKey(t, c, "/a/early", "1")
	putMiB(t, c, "!filler", 3)
	putKey(t, c, "/gone/key", "1")
	succeed(c.Delete(ctx, "/gone/key"))
	deletion := putKey(t, c, "/a0", "just after the prefix") - 1
	putMiB(t, c, "!filler", 20)
	succeed(c.Do(ctx, txnOf(clientv3.OpPut("/a/2", "1"), clientv3.OpPut("/a/1", "1"), clientv3.OpDelete("/a/early"))))
	putMiB(t, c, "/large/key", 2)
	for i := range 1010 { // more than etcd sends at once
		putKey(t, c, fmt.Sprint("/busy/", i%7), "1")
	}
	putMiB(t, c, "!filler", 3)
	current := putKey(t, c, "/last/key", "1")

	compare := func(starts ...int64) {
		for _, start := range starts {
			creates := []*pb.WatchCreateRequest{
				watchPrefix("a", 0), watchPrefix("quiet", 0), watchPrefix("gone", 0), watchPrefix("busy", 0), watchPrefix("last", 0),
				{Key: []byte("/a/1")}, {Key: []byte("/a/")}, {Key: []byte("/last/key"), RangeEnd: []byte{0}}, {RangeEnd: []byte("!")},
				{Key: []byte("/b"), RangeEnd: []byte("/a")},
				{Key: []byte("/a/early"), PrevKv: true, WatchId: 7},
				{Key: []byte("/a/early"), Filters: []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_NOPUT}},
				{Key: []byte("/large/key"), Fragment: true},
			}
			var running sync.WaitGroup
			for _, create := range creates {
				create.StartRevision = start
				var want []*pb.WatchResponse
				var wantErr error
				running.Go(func() {
					var reference sync.WaitGroup
					reference.Go(func() { want, wantErr = catchUp(ctx, plain, create) })
					got, err := catchUp(ctx, c.ActiveConnection(), create)
					if reference.Wait(); err != nil || wantErr != nil || fmt.Sprint(got) != fmt.Sprint(want) {
						t.Errorf("%v:\ngot  %.600s, %v\nwant %.600s, %v", create, fmt.Sprint(got), err, fmt.Sprint(want), wantErr)
					}
				})
			}
			running.Wait()
		}
	}
	compare(deletion, first, 1, deletion+1, current)
	succeed(c.Compact(ctx, deletion, clientv3.WithCompactPhysical()))
	compare(deletion-1, deletion)
}

// testQuietOldWatch relies on etcd copying each value that it scans.
func testQuietOldWatch(t *testing.T, m *sharedMember) {
	m.member.View().Server.Server.Backend().ForceCommit() // A commit allocates as much as it writes.
	charged := m.readBlockingSeconds("blue")
	for _, start := range []int64{2, 1, 3} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := catchUp(m.ctx, m.blue.ActiveConnection(), watchPrefix("blue", start))
		must(t, err)
		if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > oldHistoryMiB<<20/2 {
			t.Errorf("a watch from revision %d allocates %d MiB", start, (after.TotalAlloc-before.TotalAlloc)>>20)
		}
	}
	_, err := catchUp(m.ctx, m.blue.ActiveConnection(), watchPrefix("blue", putKey(t, m.blue, "/blue/recent", "")))
	must(t, err)
	denied, err := catchUp(m.ctx, m.blue.ActiveConnection(), watchPrefix("green", 2))
	if err != nil || !strings.Contains(denied[0].CancelReason, "permission denied") {
		t.Errorf("a watch of another prefix gets %.200s, %v", fmt.Sprint(denied), err)
	}
	if now := m.readBlockingSeconds("blue"); now != charged {
		t.Errorf("quiet, recent and denied watches are charged %v seconds", now-charged)
	}
}

// testDistinctKeys verifies that the watches of a client, which resume one after another, do not each read the history again.
func testDistinctKeys(t *testing.T, m *sharedMember) {
	const keysMiB, watches = 40, 20
	for i := range keysMiB {
		putKey(t, m.green, fmt.Sprint("/green/", i, strings.Repeat("k", 1<<20)), "")
	}
	start := putKey(t, m.green, "/green/last", "") - keysMiB
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range watches {
		m.succeed(catchUp(m.ctx, m.blue.ActiveConnection(), watchPrefix("blue", start)))
	}
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > 6*keysMiB<<20 {
		t.Errorf("%d watches allocate %d MiB", watches, (after.TotalAlloc-before.TotalAlloc)>>20)
	}
}

func testOldWatchDuringWrites(t *testing.T, m *sharedMember) {
	const puts = 3
	ctx, cancel := context.WithTimeout(m.ctx, time.Minute)
	defer cancel()
	var running sync.WaitGroup
	for i := range 50 {
		key := fmt.Sprint("/blue/", i)
		running.Go(func() {
			var versions []int64
			for response := range m.blue.Watch(ctx, key, clientv3.WithRev(2)) {
				for _, event := range response.Events {
					versions = append(versions, event.Kv.Version)
				}
				if slices.Contains(versions, puts) {
					break
				}
			}
			if !slices.Equal(versions, []int64{1, 2, puts}) {
				t.Errorf("the watch of %s has the versions %v", key, versions)
			}
		})
		for range puts {
			putKey(t, m.blue, key, "")
		}
	}
	running.Wait()
}

func testChargedOldWatch(t *testing.T, m *sharedMember, early *clientv3.Client) {
	watch := func() {
		if responses, err := catchUp(m.ctx, early.ActiveConnection(), watchPrefix("early", 2)); err != nil || len(responses[1].Events) != 1 {
			t.Errorf("got %v, %v", responses, err)
		}
	}
	before := m.readBlockingSeconds("early")
	countScans := func() float64 { return (m.readBlockingSeconds("early") - before) / oldScanSeconds }
	for i := 0; countScans() < 3.5; i++ {
		if watch(); i == 20 {
			t.Fatalf("%d watches are charged for %.1f scans", i, countScans())
		}
	}
	const together = 40
	before = m.readBlockingSeconds("early")
	var running sync.WaitGroup
	for range together {
		running.Go(watch)
	}
	if running.Wait(); countScans() > together/4 {
		t.Errorf("%d watches at once are charged for %.1f scans", together, countScans())
	}
}

func testSlowWatcher(t *testing.T, m *sharedMember, slow *clientv3.Client) {
	const events = 8
	reader := newEtcdClient(t, clientv3.Config{TLS: m.tlsOf("slow"), DialOptions: []grpc.DialOption{grpc.WithInitialWindowSize(1 << 16)}}, m.pod)
	stream, err := pb.NewWatchClient(reader.ActiveConnection()).Watch(m.ctx)
	must(t, err)
	must(t, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: watchPrefix("slow", 0)}}))
	m.succeed(stream.Recv())
	before := m.readBlockingSeconds("slow")
	putMiB(t, slow, "/slow/key", events)
	time.Sleep(200 * time.Millisecond) // A shorter pause of the reader is free.
	for range events {
		m.succeed(stream.Recv())
	}
	if m.readBlockingSeconds("slow") == before {
		t.Error("a stream that has fallen behind is not charged")
	}
}

func testHistoryInTurn(t *testing.T, m *sharedMember) {
	const calls, requests = 60, `quorate_member_user_requests_total{user="blue"}`
	ctx, cancel := context.WithCancel(m.ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	var served atomic.Int64
	before := m.readMetric(requests)
	for range calls {
		running.Go(func() {
			for ctx.Err() == nil {
				_, _ = history.List(ctx, m.blue.ActiveConnection(), &pb.RangeRequest{Key: []byte("/blue/key")})
				served.Add(1)
			}
		})
	}
	waitFor(t, "all calls of blue wait", func() bool { return m.readMetric(requests) >= before+calls })
	servedBefore := served.Load()
	m.succeed(history.List(ctx, m.green.ActiveConnection(), &pb.RangeRequest{Key: []byte("/green/key")}))
	if ahead := served.Load() - servedBefore; ahead > calls/2 {
		t.Errorf("green has waited for %d calls of blue", ahead)
	}
}
