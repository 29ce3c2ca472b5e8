package sim

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// raftIndexes maps a logState to the index that a member reports. The leader is at 5000.
var raftIndexes = [...]uint64{logFarBehind: 10, logBehind: 4999, logCurrent: 5000}

var contentNames = [...]memberapi.Contents{
	dataNone: memberapi.ContentsEmpty, dataUnstarted: memberapi.ContentsNotBootstrapped, dataIntact: memberapi.ContentsData,
}

// authorization returns the identity that is stored on the volume, or nil if it has none.
func (s *State) authorization(i int, n *node) *memberapi.Authorization {
	if n.authorizedID == 0 {
		return nil
	}
	a := &memberapi.Authorization{ClusterID: clusterID(n.token), MemberID: memberID(i, n.authorizedID), Formed: n.confirmed, Members: placeholderPeers}
	a.Timeline = s.timelineOf(n.token)
	if n.initialMember {
		a.Token, a.Members = tokens[n.token], make([]memberapi.Peer, s.spec.replicas)
	}
	if n.singleMember {
		a.Members = placeholderPeers[:1]
	}
	if n.owner == ownerOtherCluster {
		a.ClusterID = foreignClusterID
	}
	return a
}

func (s *State) agentReport(i int, n *node) *memberapi.Report {
	r := &memberapi.Report{Member: memberNames[i], Binary: defaultVersion, State: memberapi.StateRunning}
	r.Volume = memberapi.Volume{ID: volumeIDs[i][n.volume], Contents: memberapi.ContentsData}
	r.Volume.Authorization = s.authorization(i, n)
	switch {
	case n.owner != ownerSelf:
		r.State, r.Reason, r.Message = memberapi.StateRefused, memberapi.ReasonCopiedVolume, "this volume is a copy of that of another pod"
	case n.removed:
		r.State, r.Message = memberapi.StateRemoved, "the cluster removed this member"
	case n.contents <= dataUnstarted:
		r.State, r.Volume.Contents = memberapi.StateWaiting, contentNames[n.contents]
		r.Volume.EmptyStarts = 2 // Two starts rule out a disk that was mounted late.
	case n.corruptStarts > 0:
		r.State, r.Reason, r.Message = memberapi.StateRefused, memberapi.ReasonSuspectedDataLoss, "the write-ahead log cannot be read"
		r.Database = &memberapi.DatabasePosition{}
		if n.dbProgress > 0 {
			*r.Database = memberapi.DatabasePosition{Term: 2, Index: raftIndexes[n.dbProgress-1], Revision: 7}
		}
		if n.corruptStarts == 2 {
			r.Reason, r.Confirmed = memberapi.ReasonCorruptWAL, true
		}
	case n.isStartRefused():
		r.State, r.Reason, r.Message = memberapi.StateRefused, memberapi.ReasonBadConfig, "etcd refuses its configuration"
	case !n.joined:
		r.State, r.Etcd = memberapi.StateStarting, s.etcdStatus(i, n)
	default:
		r.Etcd = s.etcdStatus(i, n)
	}
	if r.Etcd != nil && s.leader == noOrdinal && n.token == s.bootstrap.activeToken {
		r.LocalMembers = s.listMembers()
	}
	s.reportRecovery(n, r)
	s.reportColdStart(i, n, r)
	return r
}

// listMembers returns the member list as an agent reads it without a quorum.
func (s *State) listMembers() (members etcd.Members) {
	for k := range s.nodes {
		if id := s.nodes[k].id; id != 0 {
			members = append(members, etcd.Member{ID: memberID(k, id), PeerURLs: peerURLs[k], IsLearner: s.nodes[k].learner})
		}
	}
	return members
}

// falsifyReport makes the faulty agent report another member as corrupt, although no such alarm exists. False reports
// of a member about itself are not modeled: they cost only its own membership, and delay operations on its own cluster.
func (s *State) falsifyReport(i int, r *memberapi.Report) {
	if int(s.faultyAgent) != i+1 || r.Etcd == nil {
		return
	}
	r.Etcd.Corrupt = nil
	for k := range s.nodes {
		if id := s.nodes[k].id; id != 0 && k != i {
			r.Etcd.Corrupt = []etcd.MemberID{memberID(k, id)}
		}
	}
}

// placeholderPeers stands for the peers of a bootstrap or a join. It only matters that there is more than one.
var placeholderPeers = []memberapi.Peer{{Name: "demo-0"}, {Name: "demo-1"}}

// etcdStatus returns the status of the embedded etcd server.
func (s *State) etcdStatus(i int, n *node) *memberapi.Etcd {
	e := &memberapi.Etcd{
		ClusterID: clusterID(n.token), MemberID: memberID(i, n.authorizedID), Term: 2,
		Index: raftIndexes[n.log], AppliedIndex: raftIndexes[n.log], Voters: s.clusterSize(),
	}
	if n.snapshotUnapplied {
		e.AppliedIndex = raftIndexes[logFarBehind]
	}
	if n.id != n.authorizedID {
		e.Voters++
		return e // The member was removed and has not learned of it yet.
	}
	e.IsLearner = n.learner
	s.reportHashes(n, e)
	e.DBSize, e.DBSizeInUse, e.Defragmenting = 100, 100, n.defragmenting
	if n.fragmented {
		e.DBSizeInUse = 50
	}
	if s.alarm.id != 0 {
		e.Corrupt = []etcd.MemberID{s.alarm.memberID()}
	}
	leader := s.leader
	if int(s.staleCache.ordinal) == i+1 && n == &s.staleCache.node && s.staleCache.leader {
		leader = int8(i)
	}
	if leader != noOrdinal {
		e.Leader = memberID(int(leader), s.nodes[leader].id)
		e.Ready = !n.learner && s.alarm.id == 0 && e.Withheld == "" && n.confirmed
	}
	return e
}
