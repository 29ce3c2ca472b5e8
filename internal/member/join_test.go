package member

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/test/promise"
)

// newMember makes another pod of the cluster, on an empty volume.
func newMember(t *testing.T, of []*pod, change ...func(*server.Config)) *pod {
	t.Helper()
	return newPod(t, of[0].as, fmt.Sprintf("demo-%d", len(of)), change...)
}

// addLearner adds p to the cluster, as the operator does before it lets it
// join, and returns what to send to p.
func addLearner(t *testing.T, members []*pod, p *pod) memberapi.JoinRequest {
	t.Helper()
	peerURL := p.config.PeerURL
	c := etcdClient(t, members...)
	waitFor(t, "the learner to be added", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := c.MemberAddAsLearner(ctx, []string{peerURL})
		return err == nil || errors.Is(err, rpctypes.ErrPeerURLExist) // the answer came too late
	})
	list, err := c.MemberList(t.Context())
	must(t, err)
	req := memberapi.JoinRequest{ClusterID: etcd.ClusterID(list.Header.ClusterId)}
	for _, m := range list.Members {
		req.Members = append(req.Members, memberapi.Peer{Name: etcd.MemberName(m.Name), PeerURL: m.PeerURLs[0]})
		if m.PeerURLs[0] == peerURL {
			req.MemberID = etcd.MemberID(m.ID)
		}
	}
	return req
}

// join sends the request to p, for the volume that p has.
func (p *pod) join(req memberapi.JoinRequest) error {
	req.VolumeID = p.report().Volume.ID
	_, err := p.control().Join(p.t.Context(), req)
	return err
}

// joinAndRun sends the request, and waits until etcd runs.
func (p *pod) joinAndRun(req memberapi.JoinRequest) {
	p.t.Helper()
	must(p.t, p.join(req))
	p.await(memberapi.StateRunning)
}

// promote makes a voter of a member once the leader finds it caught up.
func promote(t *testing.T, members []*pod, id etcd.MemberID) {
	t.Helper()
	c, began := etcdClient(t, members...), time.Now()
	var refused string
	waitFor(t, "promotion of "+id.String(), func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := c.MemberPromote(ctx, uint64(id))
		if err != nil && err.Error() != refused {
			refused = err.Error()
			t.Logf("not promoted after %v: %s", time.Since(began), refused)
		}
		return err == nil || errors.Is(err, rpctypes.ErrMemberNotLearner) // the answer came too late
	})
}

// joinAsVoter adds p to the members, lets it join and promotes it.
func joinAsVoter(t *testing.T, members []*pod, p *pod) {
	t.Helper()
	req := addLearner(t, members, p)
	began := time.Now()
	must(t, p.join(req))
	listed := awaitListed(t, members[0], req.MemberID)
	p.await(memberapi.StateRunning)
	running := time.Since(began)
	t.Logf("%s runs %v after the cluster lists it as started; etcd alone may take seven seconds", p.config.Name, time.Since(listed))
	if s := p.member.View().Server; s == nil || !s.Joined() {
		t.Error("it says that it runs, and etcd does not serve clients yet")
	}
	r := p.report()
	if r.Etcd.ClusterID != req.ClusterID || r.Etcd.MemberID != req.MemberID || !r.Etcd.IsLearner || p.ready() {
		t.Errorf("as a learner: %+v %+v", r, r.Etcd)
	}
	promote(t, members, req.MemberID)
	t.Logf("%s runs %v after it was told to join, and votes after %v", p.config.Name, running, time.Since(began))
	awaitReady(p)
	if r := p.report(); r.Etcd.IsLearner {
		t.Errorf("as a voter: %+v", r.Etcd)
	}
}

// grow adds two voters, one after the other, and returns all members.
func grow(t *testing.T, pods []*pod, change ...func(*server.Config)) []*pod {
	t.Helper()
	for range 2 {
		p := newMember(t, pods, change...)
		p.start()
		joinAsVoter(t, pods, p)
		pods = append(pods, p)
	}
	return pods
}

// awaitListed returns when the cluster lists the member as started.
func awaitListed(t *testing.T, through *pod, id etcd.MemberID) time.Time {
	t.Helper()
	c := through.etcd()
	waitFor(t, "the list to show it as started", func() bool {
		list, err := c.MemberList(t.Context())
		return err == nil && slices.ContainsFunc(list.Members, func(m *etcdserverpb.Member) bool {
			return m.ID == uint64(id) && m.Name != ""
		})
	})
	return time.Now()
}

// sameKeys holds the members to one key space.
func sameKeys(t *testing.T, pods []*pod) {
	t.Helper()
	sameKeysAt(t, pods, putKey(t, pods[0].etcd(), "last", "one"))
}

// sameKeysAt waits until all members have the last revision, and compares them at it.
func sameKeysAt(t *testing.T, pods []*pod, last int64) {
	t.Helper()
	hashes := map[uint32]int{}
	for _, p := range pods {
		waitFor(t, "the last write at "+string(p.config.Name), func() bool {
			r := p.report()
			return r.Etcd != nil && r.Etcd.Revision >= last
		})
		h, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, last)
		must(t, err)
		hashes[h.Hash]++
	}
	if len(hashes) != 1 {
		promise.Broken(t, "the members' keys differ: %v", hashes)
	}
}

func TestClusterGrowsUnderLoad(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 1)
	w := startWriters(t, brief, pods[0].etcd())
	pods = grow(t, pods)
	w.stop()
	t.Logf("the writer's longest gap was %v, %d writes failed", w.gap, w.failed)
	sameKeys(t, pods)
	restartsByItself(t, pods)
	sameKeys(t, pods)
}

// ofLog and ofDatabase are how many writes leave a leader with its whole log,
// or with less, so that a new member is sent the database instead.
const (
	ofLog      = 50
	ofDatabase = 150
)

func TestJoinByTheWholeDatabase(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 1)
	fill(t, pods[0], ofDatabase, 100)
	pods = grow(t, pods)
	sameKeys(t, pods)
	restartsByItself(t, pods)
}

// With much data another start would take longer than etcd's own way of
// noticing that it has joined. It may be promoted at once all the same.
func TestJoinByALargeDatabase(t *testing.T) {
	t.Parallel()
	voter, p, req := learner(t, plain)
	fillFast(t, voter, 1+server.QuickRestart/100_000, 100_000)
	p.startsQuickly = func(*server.Server) bool { return false }
	p.start()
	p.joinAndRun(req)
	first := p.member.View().Server
	began := time.Now()
	promote(t, []*pod{voter}, req.MemberID)
	if took := time.Since(began); took > 6*time.Second { // etcd publishes it again after seven
		t.Errorf("promoted %v after it runs", took)
	}
	awaitReady(p)
	if p.member.View().Server != first {
		t.Error("etcd was started again")
	}
	sameKeys(t, []*pod{voter, p})
}

// A large database that loads quickly is worth a second start. Whether it comes to one is a race inside etcd.
func TestJoinByALargeDatabaseThatLoadsQuickly(t *testing.T) {
	t.Parallel()
	voter, p, req := learner(t, plain)
	fillFast(t, voter, 1+server.QuickRestart/100_000, 100_000)
	began := time.Now()
	p.startsQuickly = func(s *server.Server) bool {
		again := s.StartsQuickly()
		if took := time.Since(began); !again && !s.Joined() && took < 2*time.Second { // etcd publishes it again after seven
			t.Errorf("it has its data after %v, and waits for etcd", took)
		}
		return again
	}
	p.start()
	p.joinAndRun(req)
	promote(t, []*pod{voter}, req.MemberID)
	awaitReady(p)
	sameKeys(t, []*pod{voter, p})
}
