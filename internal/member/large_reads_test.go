package member

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/test/tier"
)

// One list of largeKeys takes more than testReadMemory, and more than the buffers of a socket.
const largeKeys, testReadMemory = 24, 16 << 20

func newMemberWithLargeKeys(t *testing.T) *sharedMember {
	m := newSharedMemberOver(t, false, func(c *server.Config) { c.ReadMemory = testReadMemory })
	for i := range largeKeys {
		putKey(t, m.root, fmt.Sprint("/blue/large/", i), strings.Repeat("v", 1<<20))
	}
	return m
}

// listLargeKeys fails unless a client receives all of them.
func listLargeKeys(ctx context.Context, c *clientv3.Client) error {
	list, err := c.Get(ctx, "/blue/large/", clientv3.WithPrefix())
	if err == nil && len(list.Kvs) != largeKeys {
		return fmt.Errorf("the list has %d keys", len(list.Kvs))
	}
	return err
}

// startUnreadList requests all large keys, and returns once the response has begun. finish reads the rest.
func (c *pathClient) startUnreadList() (finish func() error) {
	if c.path.protocol == "json" {
		body := c.startJSONList()
		return func() error { _, err := io.Copy(io.Discard, body); return err }
	}

	return c.startUnreadCall("/etcdserverpb.KV/Range", &pb.RangeRequest{Key: []byte("/blue/large/"), RangeEnd: []byte("/blue/large0")})
}

// startJSONList requests all large keys, and returns the body of the response.
func (c *pathClient) startJSONList() io.Reader {
	m, encode := c.m, base64.StdEncoding.EncodeToString
	body := fmt.Sprintf(`{"key":%q,"range_end":%q}`, encode([]byte("/blue/large/")), encode([]byte("/blue/large0")))
	response, err := c.post(m.ctx, "/v3/kv/range", strings.NewReader(body))
	must(m.t, err)
	m.t.Cleanup(func() { _ = response.Body.Close() })
	return response.Body
}

func (c *pathClient) startUnreadCall(method string, request *pb.RangeRequest) (finish func() error) {
	m := c.m
	stream, err := c.grpc.NewStream(c.withToken(m.ctx), &grpc.StreamDesc{ServerStreams: true}, method)
	must(m.t, err)
	must(m.t, errors.Join(stream.SendMsg(request), stream.CloseSend()))
	m.succeed(stream.Header())
	return func() error { return stream.RecvMsg(&pb.RangeResponse{}) }
}

// TestLargeReadsWait lets a client stop reading a list that takes all memory for responses.
func TestLargeReadsWait(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ path, user string }{
		"root": {"gRPC", "root"}, "root with JSON": {"JSON", "root"}, "root behind HTTP": {"gRPC behind HTTP", "root"}, "a user": {"gRPC", "blue"},
	} {
		if testing.Short() && name != "root" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMemberWithLargeKeys(t)
			finishUnread, start := m.connectAs(clientPaths[c.path], c.user).startUnreadList(), time.Now()

			waiting := make(chan error, 1)
			go func() { waiting <- listLargeKeys(m.ctx, m.root) }()
			m.requireOnlyListsWait()
			if len(waiting) > 0 && time.Since(start) < membudget.StallTimeout/2 {
				t.Fatalf("a second list has not waited: %v", <-waiting)
			}

			must(t, <-waiting)
			if err := finishUnread(); err == nil {
				t.Error("the unread response was not ended, so the second list has run beside it")
			}
		})
	}
}

// requireOnlyListsWait makes each kind of request that must never wait for memory. If one did, the waiting list would end first.
func (m *sharedMember) requireOnlyListsWait() {
	waitFor(m.t, "a list that gives up", func() bool {
		ctx, cancel := context.WithTimeout(m.ctx, 200*time.Millisecond)
		defer cancel()
		return errors.Is(listLargeKeys(ctx, m.root), context.DeadlineExceeded)
	})

	events := m.root.Watch(m.ctx, "/blue/k", clientv3.WithCreatedNotify())
	<-events
	m.succeed(m.root.Txn(m.ctx).Then(clientv3.OpPut("/blue/k", "v"), clientv3.OpGet("/green/", clientv3.WithPrefix())).Commit())
	<-events
	m.succeed(m.root.KeepAliveOnce(m.ctx, clientv3.LeaseID(m.grantLease(m.root))))
	m.succeed(m.root.Get(m.ctx, "/blue/large/0"))
	m.succeed(m.root.Get(m.ctx, "/blue/", clientv3.WithPrefix(), clientv3.WithCountOnly()))
	m.succeed(m.root.Get(m.ctx, "/blue/k", clientv3.WithLastCreate()...)) // as the waiter for a lock does
	if strings.Contains(m.logs.String(), "clients that do not read their responses") {
		m.t.Error("a request has waited until the unread response was ended")
	}

	ctx, cancel := context.WithTimeout(m.ctx, 200*time.Millisecond)
	defer cancel()
	if _, err := m.root.Txn(ctx).Then(clientv3.OpGet("/blue/", clientv3.WithPrefix())).Commit(); !errors.Is(err, context.DeadlineExceeded) {
		m.t.Errorf("after the other requests, a list in a transaction has not waited: %v", err)
	}
}

// TestStreamedReadsWait lets a client stop reading a RangeStream, whose chunks take all memory for responses.
func TestStreamedReadsWait(t *testing.T) {
	t.Parallel()
	if line := etcdline.BinaryVersion().Line(); line == "3.5" || line == "3.6" {
		t.Skip("this etcd has no RangeStream")
	}
	m := newMemberWithLargeKeys(t)
	c, request := m.connectAs(clientPaths["gRPC"], "root"), &pb.RangeRequest{Key: []byte("/blue/large/"), RangeEnd: []byte("/blue/large0")}
	c.startUnreadCall(etcdrpc.RangeStreamMethod, request)

	start := time.Now()
	m.connectAs(clientPaths["gRPC"], "root").startUnreadCall(etcdrpc.RangeStreamMethod, request)
	if took := time.Since(start); took < membudget.StallTimeout/2 {
		t.Errorf("a second stream has begun after %s", took)
	}
}

// TestLargeReadsAllFinish has twelve clients whose lists each exceed the memory for all responses.
func TestLargeReadsAllFinish(t *testing.T) {
	t.Parallel()
	m := newMemberWithLargeKeys(t)

	var readers errgroup.Group
	for range 12 {
		readers.Go(func() error { return listLargeKeys(m.ctx, m.root) })
	}
	must(t, readers.Wait())
}

// TestUnreadObserverEnds has one observer that stops reading, and one that goes on.
func TestUnreadObserverEnds(t *testing.T) {
	t.Parallel()
	for name, updates := range map[string]int{"many updates": 40, "few updates": 4} {
		if testing.Short() && name == "few updates" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newSharedMemberOver(t, false)
			observe := func() v3electionpb.Election_ObserveClient {
				elections := v3electionpb.NewElectionClient(m.connectAs(clientPaths["gRPC"], "blue").grpc)
				stream, err := elections.Observe(m.ctx, &v3electionpb.LeaderRequest{Name: []byte("/blue/election")})
				must(t, err)
				m.succeed(stream.Recv())
				return stream
			}
			putKey(t, m.root, "/blue/election/leader", "first")
			unread, honest := observe(), observe()

			for range updates {
				putKey(t, m.root, "/blue/election/leader", strings.Repeat("v", 1<<20))
				m.succeed(honest.Recv())
			}
			waitFor(t, "the warning", func() bool { return strings.Contains(m.logs.String(), "ended the stream of an observer") })

			var err error
			for err == nil {
				_, err = unread.Recv()
			}
			if !strings.Contains(err.Error(), "observe again") {
				t.Errorf("the stream has ended with %v", err)
			}
			putKey(t, m.root, "/blue/election/leader", "last")
			m.succeed(honest.Recv())
		})
	}
}

// TestSlowReaderBlocksNobody lets a client read a list that takes all memory for responses, steadily but over a slow link.
func TestSlowReaderBlocksNobody(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds)
	t.Parallel()
	const services, registered = 1200, 6000
	m := newMemberWithLargeKeys(t)
	m.putTinyKeys("/green/services/", services)
	m.putTinyKeys("/green/registry/", registered)

	body, start := m.connectAs(clientPaths["JSON"], "root").startJSONList(), time.Now()
	var isLinkFast atomic.Bool
	download := make(chan error, 1)
	go func() { download <- readSlowly(body, &isLinkFast) }()

	largeList := make(chan error, 1)
	go func() { largeList <- listLargeKeys(m.ctx, m.root) }()
	m.requireOnlyListsWait()

	list := func(prefix string, options ...clientv3.OpOption) (int, error) {
		ctx, cancel := context.WithTimeout(m.ctx, 10*time.Second)
		defer cancel()
		response, err := m.green.Get(ctx, prefix, append(options, clientv3.WithPrefix())...)
		if err != nil {
			return 0, err
		}
		return len(response.Kvs), nil
	}
	if keys, err := list("/green/services/"); keys != services {
		t.Errorf("a small list of many keys gets %d of them and %v", keys, err)
	}
	if keys, err := list("/green/registry/", clientv3.WithLimit(10)); keys != 10 {
		t.Errorf("a small page of a long list gets %d keys and %v", keys, err)
	}
	if _, err := list("/blue/large/"); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		t.Errorf("a large list of forbidden keys gets %v", err)
	}

	if !testing.Short() {
		waitFor(t, "the time after which a stalled reader is cut off", func() bool { return time.Since(start) > membudget.StallTimeout+2*filter.SweepInterval })
	}
	if len(largeList) > 0 {
		t.Errorf("a large list has not waited for the download: %v", <-largeList)
	}
	isLinkFast.Store(true)
	must(t, errors.Join(<-download, <-largeList))
}

func (m *sharedMember) putTinyKeys(prefix string, count int) {
	puts := make([]clientv3.Op, count)
	for i := range puts {
		puts[i] = clientv3.OpPut(fmt.Sprint(prefix, i), "up")
	}
	for batch := range slices.Chunk(puts, 100) {
		m.succeed(m.root.Do(m.ctx, txnOf(batch...)))
	}
}

// readSlowly reads a body to its end, at 400 kB/s until the link is fast.
func readSlowly(body io.Reader, isLinkFast *atomic.Bool) error {
	for tick := time.Tick(50 * time.Millisecond); !isLinkFast.Load(); <-tick {
		if _, err := io.CopyN(io.Discard, body, 20_000); err != nil {
			return err
		}
	}
	_, err := io.Copy(io.Discard, body)
	return err
}
