package fleet

import (
	"hash/crc32"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// The simulated client is a quiet kube-apiserver.
const (
	writeInterval      = 100 * time.Millisecond
	compactionInterval = 5 * time.Minute
	keptHashes         = 4
)

// raft is the replicated state of a cluster. It advances only when it is read, so that an idle cluster costs no CPU.
type raft struct {
	*fake.Cluster
	id                     etcd.ClusterID
	termLeader             etcd.MemberID
	term, termStart, index uint64
	revision, compacted    int64
	hashes                 []memberapi.KeysHash
	// writtenAt is zero until the cluster serves clients. nextCompaction is zero if they do not compact.
	writtenAt, compactedAt, nextCompaction time.Time
}

func newRaft(peers []memberapi.Peer) *raft {
	var members etcd.Members
	for _, p := range peers {
		members = append(members, etcd.Member{ID: etcd.MemberID(rand.Uint64()), Name: p.Name, PeerURLs: []string{p.PeerURL}})
	}
	id := etcd.ClusterID(rand.Uint64())
	r := &raft{Cluster: fake.New(id, members...), id: id, term: 1, index: 10, revision: 1, nextCompaction: time.Now().Add(rand.N(compactionInterval))}
	for _, m := range members {
		r.SetDown(m.ID, true)
	}
	return r
}

// advance applies the elections, writes and compactions up to now. leader is zero without a quorum.
func (r *raft) advance(leader etcd.MemberID) {
	if leader == 0 {
		return
	}
	if leader != r.termLeader {
		r.index++
		r.termLeader, r.term, r.termStart = leader, r.term+1, r.index
	}
	if r.writtenAt.IsZero() {
		return
	}
	now := time.Now()
	writes := now.Sub(r.writtenAt) / writeInterval
	r.writtenAt, r.index, r.revision = r.writtenAt.Add(writes*writeInterval), r.index+uint64(writes), r.revision+int64(writes)
	if !r.nextCompaction.IsZero() && now.After(r.nextCompaction) {
		r.hashes = appendHash(r.hashes, r.hashKeys(r.revision, 0))
		r.compacted, r.compactedAt, r.nextCompaction = r.revision, now, now.Add(compactionInterval)
	}
}

func (r *raft) hashKeys(revision, round int64) memberapi.KeysHash {
	return memberapi.KeysHash{Revision: revision, CompactRevision: r.compacted, Round: round, Hash: crc32.ChecksumIEEE(strconv.AppendInt(nil, revision, 10))}
}

func appendHash(hashes []memberapi.KeysHash, hash memberapi.KeysHash) []memberapi.KeysHash {
	return append(hashes[max(0, len(hashes)+1-keptHashes):], hash)
}

// leader returns the leader, or zero without a quorum. The caller must hold c.mu.
func (c *Cluster) leader() etcd.MemberID {
	voters, running := c.raft.Members().Voters(), 0
	for _, m := range c.members {
		if _, isVoter := voters.ByID(m.id()); isVoter && m.runsEtcd() {
			running++
		}
	}
	if !etcd.HasQuorum(running, len(voters)) {
		return 0
	}
	return c.raft.Leader()
}

// updateRaft tells etcd which members run. The caller must hold c.mu.
func (c *Cluster) updateRaft() {
	for _, m := range c.members {
		if m.id() != 0 {
			c.raft.SetDown(m.id(), !m.runsEtcd())
		}
	}
}

// propagateChange updates etcd, and later the pods, after a member has changed. The caller must hold c.mu.
func (c *Cluster) propagateChange() {
	c.updateRaft()
	c.fleet.queue.Add(c)
}
