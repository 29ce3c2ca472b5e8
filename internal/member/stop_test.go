package member

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// waitForLeader returns the leader and the followers once there is a leader.
func waitForLeader(t *testing.T, pods []*pod) (leader *pod, followers []*pod) {
	t.Helper()
	waitFor(t, "a leader", func() bool {
		leader, followers = nil, nil
		for _, p := range pods {
			if r := p.report(); r.Etcd != nil && r.Etcd.Leader == r.Etcd.MemberID {
				leader = p
			} else {
				followers = append(followers, p)
			}
		}
		return leader != nil
	})
	return leader, followers
}

func TestStopHandsLeadershipOver(t *testing.T) {
	t.Parallel()
	checkLeaderShutdown(t, newFormedCluster(t, 3, withLongElectionTimeout, func(c *server.Config) { c.DrainDelay = 200 * time.Millisecond }))
}

func checkLeaderShutdown(t *testing.T, pods []*pod) {
	t.Helper()
	leader, followers := waitForLeader(t, pods)
	watchCtx, stopWatching := context.WithCancel(t.Context())
	defer stopWatching()
	watch := startWatch(t, watchCtx, leader, followers)
	w := startWriters(t, shortWriteTimeout, etcdClient(t, followers...))
	term := followers[0].report().Etcd.Term

	startTime, member := time.Now(), leader.member
	leader.cancel()
	waitFor(t, "a new leader while the old one still serves", func() bool {
		r := member.Report()
		return r.State == memberapi.StateStopping && r.Etcd != nil && r.Etcd.Leader != 0 && r.Etcd.Leader != r.Etcd.MemberID
	})
	if status, body := leader.probe("/readyz"); status == http.StatusOK {
		t.Errorf("ready while stopping: %s", body)
	}
	if status, _ := leader.probe("/livez"); status != http.StatusOK {
		t.Errorf("not live while stopping: %d", status)
	}
	must(t, leader.stop())
	elapsed := time.Since(startTime)
	w.stop()
	t.Logf("stop with an open watch took %v; the writer's longest gap was %v, %d writes failed", elapsed, w.maxGap, w.failed)
	if elapsed > 6*time.Second { // etcd by itself takes 7 s
		t.Errorf("the open watch held the stop up for %v", elapsed)
	}
	putKey(t, followers[0].etcd(), "watched", "after")
	if event := <-watch; event.Err() != nil || len(event.Events) != 1 {
		t.Errorf("the watch did not resume at another member: %+v", event)
	}
	for _, p := range followers {
		if got := p.report().Etcd.Term; got != term+1 {
			t.Errorf("term went from %d to %d: more than one election", term, got)
		}
	}
}

// startWatch opens a watch on p with a client that can fail over to the fallback members.
func startWatch(t *testing.T, ctx context.Context, p *pod, fallbacks []*pod) clientv3.WatchChan {
	t.Helper()
	c := p.etcd()
	watch := c.Watch(ctx, "watched", clientv3.WithCreatedNotify())
	if created := <-watch; !created.Created {
		t.Fatalf("got %+v", created)
	}
	c.SetEndpoints(p.config.ClientURL, fallbacks[0].config.ClientURL, fallbacks[1].config.ClientURL)
	return watch
}

func TestSecondSignalEndsTheDrain(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, func(c *server.Config) { c.DrainDelay = time.Hour })
	p.cancel()
	waitFor(t, "the drain", func() bool { return p.member.Report().State == memberapi.StateStopping })
	if _, err := p.etcd().Put(t.Context(), "k", "v"); err != nil {
		t.Errorf("a draining member does not serve: %v", err)
	}
	p.member.SkipDrain()
	p.member.SkipDrain()
	must(t, <-p.runResult)
	_ = p.member.lock.Load().Close() // a real process would release the lock by exiting
	p.member = nil
}

// TestWithoutQuorum verifies that a member without a quorum is live, is not ready, and can stop.
func TestWithoutQuorum(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	p := pods[0]
	watch := p.etcd().Watch(clientv3.WithRequireLeader(t.Context()), "k", clientv3.WithCreatedNotify())
	<-watch
	must(t, stopPods(pods[1:]...))
	waitFor(t, "unreadiness", func() bool { return !p.isReady() })
	if response := <-watch; !errors.Is(response.Err(), rpctypes.ErrNoLeader) {
		t.Errorf("a watch that requires a leader ends with %v", response.Err())
	}
	if status, body := p.probe("/livez"); status != http.StatusOK {
		t.Errorf("livez: %d %s", status, body)
	}
	if _, body := p.probe("/readyz"); !strings.Contains(body, "no leader") {
		t.Errorf("readyz says %q", body)
	}
	if r := p.report(); r.State != memberapi.StateRunning || r.Etcd.Leader != 0 {
		t.Errorf("got %+v", r)
	}
	must(t, p.stop())
	p.start() // without peers the member cannot join, but must still report and stop
	waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
	if r := p.report(); r.State != memberapi.StateStarting {
		t.Errorf("got %+v", r)
	}
	must(t, p.stop())
	pods[1].start()
	p.start()
	waitFor(t, "quorum again", func() bool { return p.isReady() && pods[1].isReady() })
}

// removeMember removes a member by sending the request to voter.
func removeMember(t *testing.T, id etcd.MemberID, voter *pod) {
	t.Helper()
	c := voter.etcd()
	waitFor(t, "removal", func() bool {
		_, err := c.MemberRemove(t.Context(), uint64(id))
		return err == nil || errors.Is(err, rpctypes.ErrMemberNotFound) // an earlier attempt succeeded, but its response was lost
	})
}

func TestRemovedMemberStaysUpAndSaysSo(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	_, followers := waitForLeader(t, pods)
	removeMember(t, followers[0].report().Etcd.MemberID, followers[1])
	checkRemoved(t, followers[0])
	must(t, followers[0].stop())
	followers[0].start()
	checkRemoved(t, followers[0])
}

// TestRemovedMemberSurvivesRequests verifies that requests during a removal do not crash the agent. etcd panics on a
// status request after it has applied its own removal, and on a snapshot request after it has closed its database.
func TestRemovedMemberSurvivesRequests(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	_, followers := waitForLeader(t, pods)
	removedPod := followers[0]
	maintenance := etcdserverpb.NewMaintenanceClient(removedPod.etcd().ActiveConnection())
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	status := func() error {
		_, err := maintenance.Status(ctx, &etcdserverpb.StatusRequest{})
		return err
	}
	snapshot := func() error {
		streamCtx, stop := context.WithCancel(ctx)
		defer stop()
		stream, err := maintenance.Snapshot(streamCtx, &etcdserverpb.SnapshotRequest{})
		if err == nil {
			_, err = stream.Recv()
		}
		return err
	}
	for _, sendRequest := range []func() error{status, snapshot} {
		must(t, sendRequest())
		go func() {
			for ctx.Err() == nil {
				_ = sendRequest()
				<-time.After(time.Millisecond)
			}
		}()
	}
	removeMember(t, removedPod.report().Etcd.MemberID, followers[1])
	checkRemoved(t, removedPod)
}

// TestMemberRemovedWhileDown verifies that a member that was down during its removal learns of it from its peers.
func TestMemberRemovedWhileDown(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	_, followers := waitForLeader(t, pods)
	removedPod := followers[0]
	id := removedPod.report().Etcd.MemberID
	must(t, removedPod.stop())
	removeMember(t, id, followers[1])
	removedPod.start()
	checkRemoved(t, removedPod)
}

func checkRemoved(t *testing.T, p *pod) {
	t.Helper()
	p.awaitState(memberapi.StateRemoved)
	if r := p.report(); r.Etcd != nil || r.Message == "" {
		t.Errorf("got %+v", r)
	}
	waitFor(t, "the client port to be closed", func() bool {
		conn, err := net.Dial("tcp", p.host+":2379")
		if err == nil {
			_ = conn.Close()
		}
		return err != nil
	})
	if status, _ := p.probe("/livez"); status != http.StatusOK || len(p.runResult) > 0 {
		t.Errorf("livez: %d", status)
	}
	if status, body := p.probe("/readyz"); status == http.StatusOK || !strings.Contains(body, "removed") {
		t.Errorf("readyz: %d %s", status, body)
	}
	requireRefusal(t, p.authorize("again", p), "removed")
}
