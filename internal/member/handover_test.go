package member

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/test/promise"
)

// droppedWriteTimeout is much longer than a write on a busy machine, so only a dropped proposal reaches it.
const droppedWriteTimeout = 10 * time.Second

// startBusyWriters starts 64 writers, which share one connection to each pod.
func startBusyWriters(t *testing.T, pods ...*pod) *writerGroup {
	var clients []*clientv3.Client
	for _, p := range pods {
		clients = append(clients, p.etcd())
	}
	return startWriters(t, droppedWriteTimeout, slices.Repeat(clients, 64)[:64]...)
}

// requireNoFailedWrite lets the writes in flight end, and requires that all have succeeded.
func (w *writerGroup) requireNoFailedWrite(t *testing.T) {
	t.Helper()
	w.finish()
	t.Logf("%d writes, the longest took %v", len(w.keys), w.longest)
	if w.failed > 0 {
		promise.Broken(t, "%d of %d writes have failed, the last with: %v", w.failed, len(w.keys)+w.failed, w.lastErr)
	}
}

func (w *writerGroup) awaitMoreWrites(t *testing.T) {
	t.Helper()
	before := w.ackCount()
	waitFor(t, "more writes", func() bool { return w.ackCount() > before+200 })
}

// spawnFormedCluster runs each member as a process, because only the last etcd of a process can read its raft status.
func spawnFormedCluster(t *testing.T, change ...func(*server.Config)) ([]*pod, map[*pod]*process) {
	t.Helper()
	cas, pods, processes := newClusterCAs(t), make([]*pod, 3), map[*pod]*process{}
	for i := range pods {
		pods[i] = newPod(t, cas, fmt.Sprintf("demo-%d", i), change...)
		processes[pods[i]] = pods[i].spawnUntil(memberapi.StateWaiting)
	}
	formCluster(t, pods)
	return pods, processes
}

// TestHandoverUnderLoad verifies that no planned change of the leader makes a write fail or hang.
func TestHandoverUnderLoad(t *testing.T) {
	t.Parallel()
	pods, processes := spawnFormedCluster(t, withLongElectionTimeout)

	w := startBusyWriters(t, pods...) // The operator sends MoveLeader for rollouts, scaling, drains and defragmentations.
	for i := range 4 {
		w.awaitMoreWrites(t)
		leader, followers := waitForLeader(t, pods)
		leader.succeed(leader.etcd().MoveLeader(t.Context(), uint64(followers[i%2].report().Etcd.MemberID)))
	}
	w.requireNoFailedWrite(t)

	for range 3 {
		leader, followers := waitForLeader(t, pods)
		w = startBusyWriters(t, followers...)
		w.awaitMoreWrites(t)
		processes[leader].terminate(t)
		w.awaitMoreWrites(t)
		w.requireNoFailedWrite(t)
		processes[leader] = leader.spawnUntil(memberapi.StateRunning)
		awaitReady(leader)
		w.requireNoLostWrites(t, leader)
	}
}

// TestHandoverWithSlowFollower verifies that a leader that gets SIGTERM waits for a follower that it reaches only slowly, as on a busy node.
func TestHandoverWithSlowFollower(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts four member processes")
	}
	t.Parallel()
	pods, processes := spawnFormedCluster(t, withLongElectionTimeout)
	leader, followers := waitForLeader(t, pods)
	slow := followers[0]
	processes[slow].terminate(t)
	slow.config.Listen.Probe = 2383
	slow.spawnUntil(memberapi.StateRunning)
	listener, err := net.Listen("tcp", slow.host+":2381")
	must(t, err)
	var asked atomic.Bool
	proxy := &http.Server{ReadHeaderTimeout: time.Minute, Handler: &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		if r.SetURL(&url.URL{Scheme: "http", Host: slow.host + ":2383"}); r.In.URL.Path == server.HoldPath {
			time.Sleep(250 * time.Millisecond)
			asked.Store(r.In.Context().Err() == nil)
		}
	}}}
	go func() { _ = proxy.Serve(listener) }()
	t.Cleanup(func() { _ = proxy.Close() })

	w := startBusyWriters(t, slow)
	w.awaitMoreWrites(t)
	processes[leader].terminate(t)
	w.requireNoFailedWrite(t)
	if !asked.Load() {
		t.Error("the leader has not waited for the follower")
	}
}

func (p *pod) terminateAndReadLog(member *process) string {
	p.t.Helper()
	member.terminate(p.t)
	return string(member.ErrOut)
}

// requestHold asks for a hold as a leader does. The format is repeated here, because members of two releases must agree on it.
func (p *pod) requestHold(key []byte, term uint64) int {
	p.t.Helper()
	sign := func(key []byte, text string) []byte {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(text))
		return mac.Sum(nil)
	}
	e := p.report().Etcd
	signature := sign(sign(key, "peer request"), fmt.Sprintf("/hold %x %s %d", uint64(e.ClusterID), e.Leader, term))
	client := http.Client{}
	defer client.CloseIdleConnections()
	response, err := client.Post(fmt.Sprintf("http://%s:2381/hold?term=%d&signature=%s", p.host, term, hex.EncodeToString(signature)), "", nil)
	must(p.t, err)
	_ = response.Body.Close()
	return response.StatusCode
}

// TestHoldIsLimited verifies that only a member can ask for a hold, that a hold ends by itself, and that it delays only proposals.
func TestHoldIsLimited(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	c, key, term := p.etcd(), p.cas.control.pem(), p.report().Etcd.Term
	if status := p.requestHold([]byte("a stranger's key"), term); status != http.StatusForbidden {
		t.Errorf("a stranger's request: %d", status)
	}
	if status := p.requestHold(key, term-1); status != http.StatusForbidden {
		t.Errorf("a request of an earlier term: %d", status)
	}

	lease, err := c.Grant(t.Context(), 600)
	must(t, err)
	locks := v3lockpb.NewLockClient(c.ActiveConnection())
	p.succeed(locks.Lock(t.Context(), &v3lockpb.LockRequest{Name: []byte("lock")}))
	go func() { _, _ = locks.Lock(t.Context(), &v3lockpb.LockRequest{Name: []byte("lock")}) }() // This waiter is not in flight.
	waitFor(t, "a read and a renewal early in a hold", func() bool {                            // A busy machine may need several attempts.
		start := time.Now()
		if status := p.requestHold(key, term); status != http.StatusOK {
			t.Fatalf("a member's request: %d", status)
		}
		p.succeed(c.Get(t.Context(), "k"))
		p.succeed(c.KeepAliveOnce(t.Context(), lease.ID))
		reads := time.Since(start)
		ctx, cancel := context.WithTimeout(t.Context(), droppedWriteTimeout)
		defer cancel()
		p.succeed(c.Put(ctx, "k", "v"))
		if write := time.Since(start); write < 500*time.Millisecond {
			t.Fatalf("the write was not held: it ended after %v", write)
		}
		return reads < 400*time.Millisecond
	})
}

func (p *pod) announceFullStop(validity time.Duration) {
	p.t.Helper()
	p.succeed(p.control().AnnounceFullStop(p.t.Context(), memberapi.FullStopRequest{ValidForMillis: validity.Milliseconds()}))
}

func withEndlessDrain(c *server.Config) { c.DrainDelay = time.Hour }

// TestAllMembersStopQuickly verifies that no member drains or hands over in an announced stop, and that a leader never waits
// long for a successor.
func TestAllMembersStopQuickly(t *testing.T) {
	t.Parallel()
	t.Run("announced", func(t *testing.T) {
		t.Parallel()
		pods := newFormedCluster(t, 3, withLongElectionTimeout, withEndlessDrain)
		leader, followers := waitForLeader(t, pods)
		for _, p := range append([]*pod{leader}, followers...) { // The leader stops while it has successors.
			p.announceFullStop(time.Hour)
			agent := p.member
			timeout := time.AfterFunc(time.Minute, agent.SkipDrain)
			must(t, p.stopAgent())
			if log := p.logs.String(); !timeout.Stop() || strings.Contains(log, "leadership transfer starting") {
				t.Errorf("%s has drained or handed over", p.config.Name)
			}
		}
	})
	t.Run("expired or withdrawn", func(t *testing.T) {
		t.Parallel()
		for _, validity := range []time.Duration{time.Millisecond, 0} {
			p := newSingleMember(t, withEndlessDrain)
			agent := p.member
			p.announceFullStop(time.Hour)
			p.announceFullStop(validity)
			waitFor(t, "the end of the announcement", func() bool { return !agent.IsFullStopAnnounced() })
			defer agent.SkipDrain()
			p.cancel()
			waitFor(t, "the drain", func() bool { return strings.Contains(p.logs.String(), `"draining"`) })
		}
	})
	t.Run("no successor answers", func(t *testing.T) {
		t.Parallel()
		// raft checks the quorum once in each election timeout, and soon after a first election. If that check follows the
		// freeze, no follower counts as active, and the leader rightly stops without an attempt.
		var log string // A duration would include the stalls of a busy machine.
		waitFor(t, "a leader that chooses a frozen successor", func() bool {
			log = stopLeaderOfFrozenFollowers(t)
			return strings.Contains(log, "leadership transfer starting")
		})
		if strings.Count(log, "leadership transfer starting") != 1 || !strings.Contains(log, "no member has taken over") {
			t.Errorf("want one attempt, which ends after %v:\n%s", server.MaxTransferWait, log)
		}
	})
}

// stopLeaderOfFrozenFollowers forms a cluster, freezes the followers, terminates the leader, and returns the leader's log.
func stopLeaderOfFrozenFollowers(t *testing.T) string {
	t.Helper()
	pods, processes := spawnFormedCluster(t, withLongElectionTimeout)
	leader, followers := waitForLeader(t, pods)
	for _, p := range followers {
		processes[p].freeze(t)
	}
	return leader.terminateAndReadLog(processes[leader])
}
