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

// leaderOf returns the pod that leads and the others.
func leaderOf(t *testing.T, pods []*pod) (leader *pod, others []*pod) {
	t.Helper()
	waitFor(t, "a leader", func() bool {
		leader, others = nil, nil
		for _, p := range pods {
			if r := p.report(); r.Etcd != nil && r.Etcd.Leader == r.Etcd.MemberID {
				leader = p
			} else {
				others = append(others, p)
			}
		}
		return leader != nil
	})
	return leader, others
}

func TestStopHandsLeadershipOver(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*server.Config){"mtls": func(*server.Config) {}, "disabled": plain} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pods := formedCluster(t, 3, change, calm, func(c *server.Config) { c.Drain = 200 * time.Millisecond })
			stopsAsLeader(t, pods)
		})
	}
}

func stopsAsLeader(t *testing.T, pods []*pod) {
	t.Helper()
	leader, others := leaderOf(t, pods)
	watching, stopWatching := context.WithCancel(t.Context())
	defer stopWatching()
	watch := watchThrough(t, watching, leader, others)
	w := startWriters(t, brief, etcdClient(t, others...))
	term := others[0].report().Etcd.Term

	began, member := time.Now(), leader.member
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
	took := time.Since(began)
	w.stop()
	t.Logf("stop with an open watch took %v; the writer's longest gap was %v, %d writes failed", took, w.gap, w.failed)
	if took > 6*time.Second { // etcd alone takes seven
		t.Errorf("the open watch held the stop up for %v", took)
	}
	putKey(t, others[0].etcd(), "watched", "after")
	if event := <-watch; event.Err() != nil || len(event.Events) != 1 {
		t.Errorf("the watch did not go on at another member: %+v", event)
	}
	for _, p := range others {
		if got := p.report().Etcd.Term; got != term+1 {
			t.Errorf("term went from %d to %d: more than one election", term, got)
		}
	}
}

// watchThrough opens a watch on p, by a client that also knows the others.
func watchThrough(t *testing.T, ctx context.Context, p *pod, others []*pod) clientv3.WatchChan {
	t.Helper()
	c := p.etcd()
	watch := c.Watch(ctx, "watched", clientv3.WithCreatedNotify())
	if created := <-watch; !created.Created {
		t.Fatalf("got %+v", created)
	}
	c.SetEndpoints(p.config.ClientURL, others[0].config.ClientURL, others[1].config.ClientURL)
	return watch
}

func TestSecondSignalEndsTheDrain(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain, func(c *server.Config) { c.Drain = time.Hour })
	p.cancel()
	waitFor(t, "the drain", func() bool { return p.member.Report().State == memberapi.StateStopping })
	if _, err := p.etcd().Put(t.Context(), "k", "v"); err != nil {
		t.Errorf("a draining member does not serve: %v", err)
	}
	p.member.Hurry()
	p.member.Hurry()
	must(t, <-p.ended)
	_ = p.member.lock.Load().Close() // the process would end here
	p.member = nil
}

// Without a quorum a member is live and not ready, and stops at once.
func TestWithoutQuorum(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	must(t, stop(pods[1:]...))
	p := pods[0]
	waitFor(t, "unreadiness", func() bool { return !p.ready() })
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
	p.start() // alone it cannot join, and still says what it sees, and stops
	waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
	if r := p.report(); r.State != memberapi.StateStarting {
		t.Errorf("got %+v", r)
	}
	must(t, p.stop())
	pods[1].start()
	p.start()
	waitFor(t, "quorum again", func() bool { return p.ready() && pods[1].ready() })
}

// removeMember removes a member through another pod.
func removeMember(t *testing.T, id etcd.MemberID, through *pod) {
	t.Helper()
	c := through.etcd()
	waitFor(t, "removal", func() bool {
		_, err := c.MemberRemove(t.Context(), uint64(id))
		return err == nil || errors.Is(err, rpctypes.ErrMemberNotFound) // the answer was lost
	})
}

func TestRemovedMemberStaysUpAndSaysSo(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	_, followers := leaderOf(t, pods)
	removeMember(t, followers[0].report().Etcd.MemberID, followers[1])
	checkRemoved(t, followers[0])
	must(t, followers[0].stop())
	followers[0].start()
	checkRemoved(t, followers[0])
}

// etcd panics if it is asked for its status after it has applied its own removal, or for a snapshot after it has closed its database.
func TestRemovedMemberIsStillAsked(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	_, followers := leaderOf(t, pods)
	gone := followers[0]
	maintenance := etcdserverpb.NewMaintenanceClient(gone.etcd().ActiveConnection())
	asking, stop := context.WithCancel(t.Context())
	defer stop()
	status := func() error {
		_, err := maintenance.Status(asking, &etcdserverpb.StatusRequest{})
		return err
	}
	snapshot := func() error {
		reading, stop := context.WithCancel(asking)
		defer stop()
		stream, err := maintenance.Snapshot(reading, &etcdserverpb.SnapshotRequest{})
		if err == nil {
			_, err = stream.Recv()
		}
		return err
	}
	for _, ask := range []func() error{status, snapshot} {
		must(t, ask())
		go func() {
			for asking.Err() == nil {
				_ = ask()
				<-time.After(time.Millisecond)
			}
		}()
	}
	removeMember(t, gone.report().Etcd.MemberID, followers[1])
	checkRemoved(t, gone)
}

// One that was down when it was removed learns it from its peers.
func TestMemberRemovedWhileDown(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	_, followers := leaderOf(t, pods)
	gone := followers[0]
	id := gone.report().Etcd.MemberID
	must(t, gone.stop())
	removeMember(t, id, followers[1])
	gone.start()
	checkRemoved(t, gone)
}

func checkRemoved(t *testing.T, p *pod) {
	t.Helper()
	p.await(memberapi.StateRemoved)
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
	if status, _ := p.probe("/livez"); status != http.StatusOK || len(p.ended) > 0 {
		t.Errorf("livez: %d", status)
	}
	if status, body := p.probe("/readyz"); status == http.StatusOK || !strings.Contains(body, "removed") {
		t.Errorf("readyz: %d %s", status, body)
	}
	refusedWith(t, p.authorize("again", p), "removed")
}
