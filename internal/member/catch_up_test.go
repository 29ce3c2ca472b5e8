package member

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/test/tier"
)

const slowWatchers, sentEvents = "etcd_debugging_mvcc_slow_watcher_total", "etcd_debugging_mvcc_events_total"

// backlogMiB is much more than the queue of a stream, and than the buffers of its connection.
const backlogMiB = 40

// TestWatchesCatchUp verifies what may happen to a watch while it is behind. It does not run in parallel, because it reads the heap
// and the metrics of the process.
func TestWatchesCatchUp(t *testing.T) {
	tier.Declare(t, 10*tier.Seconds)
	m := newSharedMember(t)
	for _, step := range []struct {
		name string
		test func(*sharedMember)
	}{
		{"unread", (*sharedMember).testUnreadWatch}, {"concurrent writes", (*sharedMember).testOldWatchDuringWrites},
		{"forbidden keys", (*sharedMember).testForbiddenOldWatch}, {"compaction", (*sharedMember).testCompactionDuringCatchUp},
		{"compaction of queued events", (*sharedMember).testCompactionOfQueuedEvents},
	} {
		t.Run(step.name, func(t *testing.T) { step.test(m.viewFor(t)) })
	}
	m.testStopDuringCatchUp()
}

func putMiB(t *testing.T, c *clientv3.Client, key string, count int) (lastRevision int64) {
	for range count {
		lastRevision = putKey(t, c, key, strings.Repeat("x", 1<<20))
	}
	return lastRevision
}

// openUnreadWatch returns a stream on which the watch of a key is created.
func (m *sharedMember) openUnreadWatch(create *pb.WatchCreateRequest) pb.Watch_WatchClient {
	stream, err := pb.NewWatchClient(m.connectAs(clientPaths["gRPC"], "blue").grpc).Watch(m.ctx)
	must(m.t, err)
	must(m.t, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}))
	m.succeed(stream.Recv())
	return stream
}

// readVersions checks that a stream has the versions of its key without a gap. It stops after the last, or at what is no event.
func (m *sharedMember) readVersions(stream pb.Watch_WatchClient, last int64) (version int64, end *pb.WatchResponse, err error) {
	for version < last {
		if end, err = stream.Recv(); err != nil || len(end.Events) == 0 {
			return version, end, err
		}
		for _, event := range end.Events {
			if version++; event.Kv.Version != version {
				m.t.Fatalf("version %d follows %d", event.Kv.Version, version-1)
			}
		}
	}
	return version, nil, nil
}

// testUnreadWatch has one watch that falls behind, and one that starts behind. A defragmentation waits for every open transaction.
func (m *sharedMember) testUnreadWatch() {
	const blockingMiB, queued = 3, 130
	const versions = blockingMiB + queued + backlogMiB
	key, eventsBefore := []byte("/blue/unread"), m.readMetric(sentEvents)
	var streams []pb.Watch_WatchClient
	m.requireHeapBound(backlogMiB+backlogMiB*3/4, func() { // The raft log has each value once.
		streams = append(streams, m.openUnreadWatch(&pb.WatchCreateRequest{Key: key}))
		putMiB(m.t, m.blue, string(key), blockingMiB)
		for range queued {
			putKey(m.t, m.blue, string(key), "")
		}
		putMiB(m.t, m.blue, string(key), backlogMiB)
		streams = append(streams, m.openUnreadWatch(&pb.WatchCreateRequest{Key: key, StartRevision: 1}))
		waitFor(m.t, "two slow watchers", func() bool { return m.readMetric(slowWatchers) == 2 })
	})
	m.succeed(m.root.Defragment(m.ctx, m.clientURL()))

	for _, stream := range streams {
		if version, end, err := m.readVersions(stream, versions); version != versions {
			m.t.Errorf("after version %d, the watch gets %v, %v", version, end, err)
		}
	}
	if events, slow := m.readMetric(sentEvents)-eventsBefore, m.readMetric(slowWatchers); events != 2*versions || slow != 0 {
		m.t.Errorf("etcd's metrics have %v events and %v slow watchers", events, slow)
	}
}

func (m *sharedMember) testOldWatchDuringWrites() {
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
				m.t.Errorf("the watch of %s has the versions %v", key, versions)
			}
		})
		for range puts {
			putKey(m.t, m.blue, key, "")
		}
	}
	running.Wait()
}

func (m *sharedMember) testForbiddenOldWatch() {
	response := <-m.green.Watch(m.ctx, "/blue/", clientv3.WithPrefix(), clientv3.WithRev(1))
	if len(response.Events) > 0 || !strings.Contains(fmt.Sprint(response.Err()), "permission denied") {
		m.t.Errorf("a watch of another prefix gets %d events and %v", len(response.Events), response.Err())
	}
}

func (m *sharedMember) testCompactionDuringCatchUp() {
	const key = "/blue/compacted"
	last := putMiB(m.t, m.blue, key, backlogMiB/2)
	stream := m.openUnreadWatch(&pb.WatchCreateRequest{Key: []byte(key), StartRevision: last - backlogMiB/2 + 1})
	m.succeed(m.root.Compact(m.ctx, last, clientv3.WithCompactPhysical()))

	if version, end, err := m.readVersions(stream, backlogMiB/2); !end.GetCanceled() || end.GetCompactRevision() != last {
		m.t.Errorf("after version %d, the watch gets %v, %v", version, end, err)
	}
}

// testCompactionOfQueuedEvents has fewer responses than etcd would keep for the client, although they are large.
func (m *sharedMember) testCompactionOfQueuedEvents() {
	const key, versions = "/blue/queued", 10
	stream := m.openUnreadWatch(&pb.WatchCreateRequest{Key: []byte(key)})
	m.succeed(m.root.Compact(m.ctx, putMiB(m.t, m.blue, key, versions), clientv3.WithCompactPhysical()))

	if version, end, err := m.readVersions(stream, versions); version != versions {
		m.t.Errorf("after version %d, the watch gets %v, %v", version, end, err)
	}
}

func (m *sharedMember) testStopDuringCatchUp() {
	const key = "/blue/stopped"
	last := putMiB(m.t, m.blue, key, backlogMiB/2)
	stream := m.openUnreadWatch(&pb.WatchCreateRequest{Key: []byte(key), StartRevision: last - backlogMiB/2 + 1})
	must(m.t, m.stop())

	if version, end, err := m.readVersions(stream, backlogMiB/2); status.Code(err) != codes.Unavailable {
		m.t.Errorf("after version %d, the watch gets %v, %v", version, end, err)
	}
}

// TestFragmentsEqualEtcd deletes keys whose previous values fill several fragments.
func TestFragmentsEqualEtcd(t *testing.T) {
	t.Parallel()
	var fragments [2][]string
	for i, reads := range []filter.Reads{filter.ReadsByMember, filter.ReadsByEtcd} {
		c := newSingleMember(t, withReads(reads), withSettings("max-request-bytes=65536")).etcd()
		for key := range 30 {
			putKey(t, c, fmt.Sprint("key/", key), strings.Repeat("v", 60_000))
		}

		stream, err := pb.NewWatchClient(c.ActiveConnection()).Watch(t.Context())
		must(t, err)
		create := &pb.WatchCreateRequest{Key: []byte("key/"), RangeEnd: []byte("key0"), PrevKv: true, Fragment: true}
		must(t, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}))
		_, err = stream.Recv() // etcd does not divide a response that is ready before this one.
		must(t, err)
		_, err = c.Delete(t.Context(), "key/", clientv3.WithPrefix())
		must(t, err)

		for isLast := false; !isLast; {
			response, err := stream.Recv()
			must(t, err)
			fragments[i] = append(fragments[i], fmt.Sprint(len(response.Events), " events of revision ", response.Header.Revision))
			isLast = !response.Fragment
		}
	}

	if len(fragments[0]) < 4 || !slices.Equal(fragments[0], fragments[1]) {
		t.Errorf("the member sends %q, and etcd %q", fragments[0], fragments[1])
	}
}
