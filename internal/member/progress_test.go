package member

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

const (
	testCheckInterval = 400 * time.Millisecond
	// longerThanStuck is well above the 15 checks after which a member without progress is not ready.
	longerThanStuck = 22 * testCheckInterval
)

// newCheckedCluster forms a cluster whose members check their progress five times as often as usual.
func newCheckedCluster(t *testing.T, change ...func(*server.Config)) (leader *pod, followers []*pod) {
	t.Helper()
	if testing.Short() {
		t.Skip("waits for many checks")
	}
	t.Parallel()
	change = append(change, withLongElectionTimeout, func(c *server.Config) { c.CheckInterval = testCheckInterval })
	return waitForLeader(t, newFormedCluster(t, 3, change...))
}

// TestStuckMember verifies that a member which knows a leader but applies nothing is not ready, reports the cause, and
// returns by itself.
func TestStuckMember(t *testing.T) {
	t.Parallel()
	t.Run("the leader's apply loop is blocked", func(t *testing.T) {
		stuck, others := newCheckedCluster(t)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		watch, err := etcdserverpb.NewWatchClient(stuck.etcd().ActiveConnection()).Watch(ctx)
		must(t, err)
		release := blockDatabase(t, stuck)
		w := startWriters(t, shortWriteTimeout, others[0].etcd())

		requireNoProgress(t, stuck, memberapi.NotApplying)
		waitFor(t, "another leader", func() bool { e := stuck.report().Etcd; return e.Leader != 0 && e.Leader != e.MemberID })
		w.stop()
		if _, err := watch.Recv(); status.Code(err) != codes.Unavailable {
			t.Errorf("a watch on the member ended with %v, want Unavailable", err)
		}
		requireNoProgress(t, stuck, memberapi.NotApplying)
		awaitReady(others...)

		release()
		awaitReady(stuck)
		w.requireNoLostWrites(t, stuck)
	})
	t.Run("heartbeats arrive, but entries do not", func(t *testing.T) {
		network := &peerNetwork{}
		leader, followers := newCheckedCluster(t, network.attach(t))
		stuck := followers[0]
		network.dropEntries(t, leader, stuck)
		putKeys(t, leader, 138, 10)

		if e := requireNoProgress(t, stuck, memberapi.NotReceiving); e.Index != e.AppliedIndex || e.Index+138 > leader.report().Etcd.Index {
			t.Errorf("the member knows of the entries that it lacks: %+v", e)
		}
		awaitReady(leader, followers[1])

		network.victim.Store("")
		awaitReady(stuck)
		requireKey(t, stuck, "filled-137")
	})
}

// TestSlowSnapshot verifies that a member which waits for a snapshot says so, and that it is ready afterwards although
// its applied index stays behind (decision 0002).
func TestSlowSnapshot(t *testing.T) {
	network := &peerNetwork{}
	network.slowSnapshots.Store(true)
	leader, followers := newCheckedCluster(t, network.attach(t), withSettings("snapshot-count=100"))
	behind := followers[0]
	network.dropEntries(t, leader, behind)
	putKeysParallel(t, leader, 5500, 10)
	network.victim.Store("")
	requireNoProgress(t, behind, memberapi.LoadingSnapshot)

	network.slowSnapshots.Store(false)
	awaitReady(behind)
	requireProgress(t, longerThanStuck, behind)
	if e := behind.report().Etcd; e.AppliedIndex == e.Index {
		t.Log("the leader began its snapshot before the last write, whose entry has raised the applied index")
	}
}

// TestReadinessDoesNotFlap verifies that members stay ready under load, although one applies only in bursts, then at
// rest, and then under a NOSPACE alarm.
func TestReadinessDoesNotFlap(t *testing.T) {
	leader, followers := newCheckedCluster(t)
	pods := []*pod{leader, followers[0], followers[1]}
	w := startWriters(t, 5*time.Second, leader.etcd(), leader.etcd(), followers[0].etcd(), followers[1].etcd())
	slow := followers[0].member.View().Server.Server
	waitFor(t, "twelve samples of the sync latency", func() bool {
		tx := slow.Backend().BatchTx()
		tx.Lock()
		defer tx.Unlock()
		requireProgress(t, 3*testCheckInterval, pods...)
		return leader.report().Etcd.SyncLatency != nil
	})
	w.stop()
	if l := leader.report().Etcd.SyncLatency; l.Low <= 0 || l.High < l.Low || w.ackCount() < 100 {
		t.Errorf("the sync latency is %+v after %d writes", l, w.ackCount())
	}
	t.Logf("%d writes", w.ackCount())
	requireProgress(t, longerThanStuck, pods...)

	raiseAlarm(t, leader, etcdserverpb.AlarmType_NOSPACE, leader.report().Etcd.MemberID)
	requireProgress(t, longerThanStuck, pods...)
}

// requireProgress checks that the members are ready throughout the period.
func requireProgress(t *testing.T, period time.Duration, pods ...*pod) {
	t.Helper()
	for end := time.Now().Add(period); time.Now().Before(end); <-time.After(testCheckInterval / 4) {
		for _, p := range pods {
			if code, body := p.probe("/readyz"); code != http.StatusOK {
				t.Fatalf("%s is not ready: %s", p.config.Name, body)
			}
		}
	}
}

// requireNoProgress waits until the member reports the cause, and checks that it is alive but not ready.
func requireNoProgress(t *testing.T, p *pod, cause memberapi.NoProgress) *memberapi.Etcd {
	t.Helper()
	var r memberapi.Report
	waitFor(t, string(cause), func() bool { r = p.report(); return r.Etcd.NoProgress == cause && !r.Etcd.Ready })
	if live, _ := p.probe("/livez"); p.isReady() || live != http.StatusOK || r.State != memberapi.StateRunning || r.Reason != "" {
		t.Errorf("ready: %t, livez: %d, report: %+v", p.isReady(), live, r)
	}
	return r.Etcd
}

// blockDatabase starts a defragmentation that waits for a snapshot which its client does not read. etcd then holds all
// locks of the database, while raft keeps running.
func blockDatabase(t *testing.T, p *pod) (release func()) {
	t.Helper()
	putKeys(t, p, 24, 1<<20) // more than gRPC buffers
	ctx, cancel := context.WithCancel(t.Context())
	maintenance := etcdserverpb.NewMaintenanceClient(p.etcd().ActiveConnection())
	var wg sync.WaitGroup
	release = func() { cancel(); wg.Wait() }
	t.Cleanup(release)
	snapshot, err := maintenance.Snapshot(ctx, &etcdserverpb.SnapshotRequest{})
	must(t, err)
	_, err = snapshot.Recv()
	must(t, err)
	wg.Go(func() { _, _ = maintenance.Defragment(ctx, &etcdserverpb.DefragmentRequest{}) })
	return release
}

// peerNetwork is a faulty network between members without TLS.
type peerNetwork struct {
	victim        atomic.Value // the ID, as a string, of the member that gets no entries
	slowSnapshots atomic.Bool
}

// attach puts a proxy in front of a member's peer port.
func (n *peerNetwork) attach(t *testing.T) func(*server.Config) {
	return func(c *server.Config) {
		listener, err := net.Listen("tcp", c.Listen.Address(0))
		must(t, err)
		c.PeerURL = "http://" + listener.Addr().String()
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: c.Listen.Address(c.Listen.Peer)})
		proxy.ErrorLog, proxy.Transport = log.New(io.Discard, "", 0), &http.Transport{DisableKeepAlives: true}
		proxy.ModifyResponse = func(r *http.Response) error {
			if receiver, ok := strings.CutPrefix(r.Request.URL.Path, rafthttp.RaftStreamPrefix+"/msgapp/"); ok {
				r.Body = &entryStream{ReadCloser: r.Body, network: n, receiver: receiver}
			}
			return nil
		}
		s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == rafthttp.RaftSnapshotPrefix {
				r.Body = slowBody{r.Body, &n.slowSnapshots}
			}
			proxy.ServeHTTP(w, r)
		})}
		go func() { _ = s.Serve(listener) }()
		t.Cleanup(func() { _ = s.Close() })
	}
}

// dropEntries starts to drop a follower's entries once the stream for them is open and idle.
func (n *peerNetwork) dropEntries(t *testing.T, leader, follower *pod) {
	t.Helper()
	requireProgress(t, 2*testCheckInterval, follower) // etcd dials its streams ten times a second
	putKey(t, leader.etcd(), "before", "v")
	awaitLastWrite(t, follower, leader)
	n.victim.Store(follower.report().Etcd.MemberID.String())
}

// entryStream replaces the victim's entries with keep-alives. Raft's heartbeats use another stream.
type entryStream struct {
	io.ReadCloser
	network  *peerNetwork
	receiver string
	dropped  bool
}

func (s *entryStream) Read(b []byte) (int, error) {
	n, err := s.ReadCloser.Read(b)
	switch {
	case s.network.victim.Load() == s.receiver:
		b[0], s.dropped = 0, true
		return 1, err
	case s.dropped:
		return 0, errors.New("the stream cannot continue after a gap")
	}
	return n, err
}

// slowBody is limited to 2 KiB per second while slow is true.
type slowBody struct {
	io.ReadCloser
	slow *atomic.Bool
}

func (s slowBody) Read(b []byte) (int, error) {
	if s.slow.Load() {
		<-time.After(time.Second / 2)
		b = b[:min(len(b), 1024)]
	}
	return s.ReadCloser.Read(b)
}
