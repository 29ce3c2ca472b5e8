package sim

import (
	"math/bits"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// A logState assumes that a disk never forgets. With restored volumes it does, so this file counts the writes of each log.

// logPosition is the end of a member's log. A member has applied all of it.
type logPosition struct {
	// writes counts the clients' writes.
	writes uint8
	// term counts only the elections that have overwritten entries, because no other election changes the order of two logs.
	// termStart is the number of writes at that election.
	term, termStart uint8
}

// A write of the model stands for ten revisions, after the first hundred.
const baseRevision, revisionsPerWrite = 100, 10

func revisionAfter(writes uint8) int64 { return baseRevision + revisionsPerWrite*int64(writes) }

// isAheadOf compares two logs as an election does.
func (p logPosition) isAheadOf(other logPosition) bool {
	return p.term > other.term || p.term == other.term && p.writes > other.writes
}

// isPrefixOf reports whether a member can apply the other log. etcd never takes back an entry that it has applied.
func (p logPosition) isPrefixOf(other logPosition) bool {
	return p.term == other.term && p.writes <= other.writes || p.term < other.term && p.writes <= other.termStart
}

// addTo returns a raft index with the entries of these writes and terms added.
func (p logPosition) addTo(index uint64) uint64 {
	return index + revisionsPerWrite*uint64(p.writes) + uint64(p.term)
}

// canFollow reports whether a member's log fits that of the leader. Without a leader, it does.
func (s *State) canFollow(n *node) bool {
	return !s.hasLeader() || n.data.isPrefixOf(s.nodes[s.leader].data.logPosition)
}

// lagsBehind reports whether the leader has entries for a member.
func (s *State) lagsBehind(n *node) bool { return s.canFollow(n) && !s.hasLeadersLog(n) }

func (s *State) hasLeadersLog(n *node) bool {
	return n.data.logPosition == s.nodes[s.leader].data.logPosition
}

// hasFollowers reports whether the leader can commit an entry.
func (s *State) hasFollowers() bool {
	return etcd.HasQuorum(s.countVoters(func(_ int, n *node) bool { return n.isUp() && s.canFollow(n) }), s.clusterSize())
}

// beginTerm starts the term of a new leader, and reports whether a quorum can follow it.
func (s *State) beginTerm() bool {
	s.checkElection()

	c, log := &s.cold, &s.nodes[s.leader].data.logPosition
	if log.writes < c.termEnds[log.term] {
		c.lastTerm++
		*log = logPosition{writes: log.writes, term: c.lastTerm, termStart: log.writes}
		c.termEnds[log.term] = log.writes
		s.replicate(*log, s.followerMask()) // The first entry of the term is committed.
	}
	s.exemptOpenGates()
	return s.hasFollowers()
}

// followerMask returns the running voters that can apply the leader's entries, as a bit mask of ordinals.
func (s *State) followerMask() (mask uint8) {
	for i := range s.nodes {
		if n := &s.nodes[i]; n.isVoter() && n.isUp() && s.canFollow(n) {
			mask |= 1 << i
		}
	}
	return mask
}

// acceptsWrites reports whether a client can add to the leader's log.
func (s *State) acceptsWrites() bool {
	return s.hasLeader() && s.countVoters(func(_ int, n *node) bool { return n.isUp() && n.gate.isOpen() && s.canFollow(n) }) > 0
}

// writeRevision acknowledges a write that the voters in the bit mask holders have applied, and reports whether they can.
func (s *State) writeRevision(holders uint8) bool {
	isQuorum := etcd.HasQuorum(bits.OnesCount8(holders), s.clusterSize())
	if !s.acceptsWrites() || !isQuorum || holders&^s.followerMask() != 0 || holders&(1<<s.leader) == 0 {
		return false
	}

	log := s.nodes[s.leader].data.logPosition
	log.writes++
	s.replicate(log, holders)
	s.cold.termEnds[log.term], s.cold.served = log.writes, max(s.cold.served, log.writes)
	return true
}

func (s *State) replicate(log logPosition, holders uint8) {
	for i := range s.nodes {
		if holders&(1<<i) != 0 {
			s.nodes[i].data.logPosition = log
		}
	}
}

// reportRevisions adds the position of a member's data to its report.
func (n *node) reportRevisions(r *memberapi.Report) {
	log := n.data.logPosition
	term, index, revision := 2+uint64(log.term), log.addTo(raftIndexes[n.log]), revisionAfter(log.writes)
	if r.Log != nil {
		r.Log = &memberapi.LogPosition{Term: term, Index: index}
		r.Database = &memberapi.DatabasePosition{Term: term, Index: index, Revision: revision}
	}

	if e := r.Etcd; e != nil {
		e.Term, e.Revision, e.Index, e.AppliedIndex = term, revision, index, log.addTo(e.AppliedIndex)
		termStart := logPosition{writes: log.termStart, term: log.term}.addTo(raftIndexes[logCurrent])
		e.Position = &memberapi.Position{Term: term, Index: index, TermStart: termStart, Revision: revision, Joined: n.joined}
	}
}
