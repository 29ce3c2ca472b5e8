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
	"github.com/quorate/quorate/test/tier"
)

// newMember creates the next pod of the cluster, with an empty volume.
func newMember(t *testing.T, cluster []*pod, change ...func(*server.Config)) *pod {
	t.Helper()
	return newPod(t, cluster[0].cas, fmt.Sprintf("demo-%d", len(cluster)), change...)
}

// addLearner adds p to the cluster as the operator does, and returns the join request for p.
func addLearner(t *testing.T, members []*pod, p *pod) memberapi.JoinRequest {
	t.Helper()
	peerURL := p.config.PeerURL
	c := etcdClient(t, members...)
	waitFor(t, "the learner to be added", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := c.MemberAddAsLearner(ctx, []string{peerURL})
		return err == nil || errors.Is(err, rpctypes.ErrPeerURLExist) // an attempt that timed out has succeeded
	})
	list, err := c.MemberList(t.Context())
	must(t, err)
	req := memberapi.JoinRequest{ClusterID: etcd.ClusterID(list.Header.ClusterId), Timeline: members[0].authorization().Timeline}
	for _, m := range list.Members {
		req.Members = append(req.Members, memberapi.Peer{Name: etcd.MemberName(m.Name), PeerURL: m.PeerURLs[0]})
		if m.PeerURLs[0] == peerURL {
			req.MemberID = etcd.MemberID(m.ID)
		}
	}
	return req
}

// join sends the request to p, with the ID of p's volume.
func (p *pod) join(req memberapi.JoinRequest) error {
	req.VolumeID = p.report().Volume.ID
	_, err := p.control().Join(p.t.Context(), req)
	return err
}

// joinAndRun sends the request, and waits until etcd runs.
func (p *pod) joinAndRun(req memberapi.JoinRequest) {
	p.t.Helper()
	must(p.t, p.join(req))
	p.awaitState(memberapi.StateRunning)
}

// promote promotes a learner as soon as the leader considers it caught up.
func promote(t *testing.T, members []*pod, id etcd.MemberID) {
	t.Helper()
	c, startTime := etcdClient(t, members...), time.Now()
	var lastError string
	waitFor(t, "promotion of "+id.String(), func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := c.MemberPromote(ctx, uint64(id))
		if err != nil && err.Error() != lastError {
			lastError = err.Error()
			t.Logf("not promoted after %v: %s", time.Since(startTime), lastError)
		}
		return err == nil || errors.Is(err, rpctypes.ErrMemberNotLearner) // an attempt that timed out has succeeded
	})
}

// joinAsVoter adds p to the members, lets it join and promotes it.
func joinAsVoter(t *testing.T, members []*pod, p *pod) {
	t.Helper()
	req := addLearner(t, members, p)
	startTime := time.Now()
	must(t, p.join(req))
	listedAt := awaitListed(t, members[0], req.MemberID)
	p.awaitState(memberapi.StateRunning)
	timeToRun := time.Since(startTime)
	t.Logf("%s runs %v after the cluster lists it as started; etcd alone may take seven seconds", p.config.Name, time.Since(listedAt))
	if s := p.member.View().Server; s == nil || !s.HasJoined() {
		t.Error("it says that it runs, and etcd does not serve clients yet")
	}
	r := p.report()
	if r.Etcd.ClusterID != req.ClusterID || r.Etcd.MemberID != req.MemberID || !r.Etcd.IsLearner || p.isReady() {
		t.Errorf("as a learner: %+v %+v", r, r.Etcd)
	}
	promote(t, members, req.MemberID)
	t.Logf("%s runs %v after it was told to join, and votes after %v", p.config.Name, timeToRun, time.Since(startTime))
	awaitReady(p)
	if r := p.report(); r.Etcd.IsLearner {
		t.Errorf("as a voter: %+v", r.Etcd)
	}
}

// addTwoVoters adds two voters, one after the other, and returns all members.
func addTwoVoters(t *testing.T, pods []*pod, change ...func(*server.Config)) []*pod {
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
func awaitListed(t *testing.T, voter *pod, id etcd.MemberID) time.Time {
	t.Helper()
	c := voter.etcd()
	waitFor(t, "the list to show it as started", func() bool {
		list, err := c.MemberList(t.Context())
		return err == nil && slices.ContainsFunc(list.Members, func(m *etcdserverpb.Member) bool {
			return m.ID == uint64(id) && m.Name != ""
		})
	})
	return time.Now()
}

// requireSameKeys writes a key and checks that all members then have the same hash.
func requireSameKeys(t *testing.T, pods []*pod) {
	t.Helper()
	requireSameKeysAt(t, pods, putKey(t, pods[0].etcd(), "last", "one"))
}

// requireSameKeysAt waits until all members have reached the revision, and compares their hashes at it.
func requireSameKeysAt(t *testing.T, pods []*pod, revision int64) {
	t.Helper()
	hashes := map[uint32]int{}
	for _, p := range pods {
		waitFor(t, "the last write at "+string(p.config.Name), func() bool {
			r := p.report()
			return r.Etcd != nil && r.Etcd.Revision >= revision
		})
		h, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, revision)
		must(t, err)
		hashes[h.Hash]++
	}
	if len(hashes) != 1 {
		promise.Broken(t, "the members' keys differ: %v", hashes)
	}
}

func TestClusterGrowsUnderLoad(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 1)
	w := startWriters(t, shortWriteTimeout, pods[0].etcd())
	pods = addTwoVoters(t, pods)
	w.stop()
	t.Logf("the writer's longest gap was %v, %d writes failed", w.maxGap, w.failed)
	requireSameKeys(t, pods)
	checkRestartWithoutOperator(t, pods)
	requireSameKeys(t, pods)
}

// After writesForLogJoin writes, the leader still has its entire log. After writesForSnapshotJoin writes it has
// compacted the log, and sends a snapshot to a new member.
const (
	writesForLogJoin      = 50
	writesForSnapshotJoin = 150
)

func TestJoinFromSnapshot(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 1)
	putKeys(t, pods[0], writesForSnapshotJoin, 100)
	pods = addTwoVoters(t, pods)
	requireSameKeys(t, pods)
	checkRestartWithoutOperator(t, pods)
}

// TestJoinByALargeDatabase verifies that etcd is not restarted if a restart would take longer than waiting, and that
// the learner can still be promoted immediately.
func TestJoinByALargeDatabase(t *testing.T) {
	tier.Declare(t, 12*tier.Seconds)
	t.Parallel()
	voter, p, req := newClusterWithLearner(t)
	putKeysParallel(t, voter, 1+server.QuickRestartBytes/100_000, 100_000)
	p.isRestartFaster = func(*server.Server) bool { return false }
	p.start()
	p.joinAndRun(req)
	originalServer := p.member.View().Server
	startTime := time.Now()
	promote(t, []*pod{voter}, req.MemberID)
	if elapsed := time.Since(startTime); elapsed > 6*time.Second { // etcd publishes the member again after 7 s
		t.Errorf("promoted %v after it runs", elapsed)
	}
	awaitReady(p)
	if p.member.View().Server != originalServer {
		t.Error("etcd was started again")
	}
	requireSameKeys(t, []*pod{voter, p})
}

// TestJoinByALargeDatabaseThatLoadsQuickly verifies that etcd is restarted for a large database that loads quickly. A
// race inside etcd decides whether the restart is needed.
func TestJoinByALargeDatabaseThatLoadsQuickly(t *testing.T) {
	tier.Declare(t, 8*tier.Seconds)
	t.Parallel()
	voter, p, req := newClusterWithLearner(t)
	putKeysParallel(t, voter, 1+server.QuickRestartBytes/100_000, 100_000)
	startTime := time.Now()
	p.isRestartFaster = func(s *server.Server) bool {
		restart := s.IsRestartFaster()
		if elapsed := time.Since(startTime); !restart && !s.HasJoined() && elapsed < 2*time.Second { // etcd publishes the member again after 7 s
			t.Errorf("it has its data after %v, and waits for etcd", elapsed)
		}
		return restart
	}
	p.start()
	p.joinAndRun(req)
	promote(t, []*pod{voter}, req.MemberID)
	awaitReady(p)
	requireSameKeys(t, []*pod{voter, p})
}
