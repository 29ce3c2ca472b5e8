package fleet

import (
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/simcluster"
)

// withLock returns a hook that applies a command under the cluster's lock, and then tells etcd which members run.
func withLock[T any](c *Cluster, apply func(T) error) func(T) error {
	return func(request T) error {
		c.mu.Lock()
		defer c.mu.Unlock()
		defer c.updateRaft()
		return apply(request)
	}
}

func (m *member) authorize(r memberapi.AuthorizeRequest) error {
	c := m.cluster
	if c.raft == nil {
		c.raft = newRaft(r.Members)
	}
	entry, _ := c.raft.Members().ByPeerURL(names.PeerURL(c.newObject(), etcd.PodName(m.name)))
	return m.StartEtcd(c.raft.Cluster, r.VolumeID, memberapi.Authorization{
		Token: r.Token, ClusterID: c.raft.id, MemberID: entry.ID, Members: r.Members, Timeline: r.Origin.Begin(c.raft.id, 0),
	})
}

func (m *member) join(r memberapi.JoinRequest) error { return m.Join(m.cluster.raft.Cluster, r) }

func (m *member) compare(r memberapi.CompareRequest) error {
	if !m.runsEtcd() {
		return errors.New("etcd is not running")
	}
	if r.Round > m.round {
		m.round, m.hashedAt, m.hashes = r.Round, time.Now(), appendHash(m.hashes, m.cluster.raft.hashKeys(r.Revision, r.Round))
		m.cluster.stats.Hashes++
	}
	return nil
}

// completeReport adds the current state of the cluster and the member's fault to a report.
func (m *member) completeReport(report *memberapi.Report) {
	if report.Etcd == nil {
		return // The volume is empty.
	}
	if m.behavior == Corrupt {
		report.State, report.Reason, report.Etcd = memberapi.StateRefused, memberapi.ReasonCorruptDatabase, nil
		report.Message, report.Confirmed = "The database is corrupt.", true
		return
	}

	r := m.cluster.raft
	if simcluster.FollowCluster(report, r.Members(), m.cluster.leader()); report.Etcd == nil {
		return // The member was removed.
	}
	if report.Etcd.Leader == 0 {
		report.LocalMembers = r.Members()
	}
	if report.Volume.Authorization.Formed {
		setIfZero(&r.writtenAt)
	}
	r.advance(report.Etcd.Leader)
	m.addLoad(report.Etcd)
}

// addLoad sets everything that varies in a healthy etcd with clients.
func (m *member) addLoad(e *memberapi.Etcd) {
	r := m.cluster.raft
	e.Voters, e.Version, e.Storage = len(r.Members().Voters()), releaseLine+".0", releaseLine
	e.Term, e.Index, e.AppliedIndex, e.Revision, e.Compacted = r.term, r.index, r.index, r.revision, r.compacted
	e.Position = &memberapi.Position{Term: r.term, TermStart: r.termStart, Index: r.index, Revision: r.revision, Joined: true}

	inUse := 20<<20 + (r.revision-r.compacted)<<10
	e.DBSize, e.DBSizeInUse, e.Quota = inUse+4<<20, inUse, 2<<30
	e.VolumeSize, e.VolumeAvailable = volumeBytes, volumeBytes-128<<20-inUse
	e.SyncLatency = &memberapi.SyncLatency{Low: time.Millisecond + rand.N(time.Millisecond), High: 3*time.Millisecond + rand.N(time.Millisecond)}

	e.Hashes = slices.Concat(r.hashes, m.hashes)
	e.Comparing = &memberapi.ComparisonStatus{Round: m.round, Seconds: int64(min(time.Since(m.hashedAt), time.Since(r.compactedAt)).Seconds())}
}
