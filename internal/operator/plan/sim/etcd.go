package sim

import (
	"math/bits"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// electLeader makes the running voter i the leader if a quorum votes for it, and reports whether it did. A member
// votes for a candidate whose log is at least as long as its own.
func (s *State) electLeader(i int) bool {
	candidate := &s.nodes[i]
	if s.hasLeader() || !candidate.isVoter() || !candidate.isUp() {
		return false
	}
	votes := s.countVoters(func(_ int, n *node) bool {
		return n.isUp() && n.log <= candidate.log && !n.data.isAheadOf(candidate.data.logPosition)
	})
	if !etcd.HasQuorum(votes, s.clusterSize()) {
		return false
	}
	s.leader = int8(i)
	if candidate.log != logCurrent {
		s.recordViolationIf(!s.durabilityWaived, "a leader was elected that lacks acknowledged writes")
		candidate.log = logCurrent
	}
	return !s.cold.isModeled || s.beginTerm()
}

// acknowledgeWrite acknowledges a write that only the voters in the bit mask holders have stored. It reports whether
// the state changed.
func (s *State) acknowledgeWrite(holders uint8) bool {
	before := *s
	s.bootstrap.hasWrites = true
	for i := range s.nodes {
		n := &s.nodes[i]
		n.dbProgress = min(n.dbProgress, logBehind+1) // The database of a member with a corrupt log misses this write.
		switch {
		case n.id == 0 || !n.hasData():
		case holders&(1<<i) != 0:
			n.log, n.snapshotUnapplied = logCurrent, false
		default:
			n.log, n.snapshotUnapplied = min(n.log, logBehind), false
		}
	}
	return *s != before
}

// commitEntry replicates an entry, such as a membership change, to all running voters.
func (s *State) commitEntry() { s.acknowledgeWrite(s.upVoterMask()) }

// upVoterMask returns the running voters as a bit mask of ordinals.
func (s *State) upVoterMask() (mask uint8) {
	for i := range s.nodes {
		if n := &s.nodes[i]; n.isVoter() && n.isUp() {
			mask |= 1 << i
		}
	}
	return mask
}

// writeNoOp commits an entry that changes nothing.
func (s *State) writeNoOp() {
	if s.canReachQuorum() {
		s.commitEntry()
	}
}

// writeQuorums returns the minimal sets of running voters that can acknowledge a write, as bit masks. Each set
// includes the leader.
func (s *State) writeQuorums() (sets []uint8) {
	servesClients := s.anyNode(func(n *node) bool { return n.isUp() && n.confirmed })
	if !s.hasLeader() || s.alarm.id != 0 || s.isFenced(s.bootstrap.activeToken) || !servesClients ||
		s.scope == scopeSurvivor || s.scope == scopeColdStart || s.isCoarse() && s.bootstrap.hasWrites {
		return nil
	}
	up := s.upVoterMask()
	if s.isCoarse() {
		return []uint8{up}
	}
	want := etcd.Quorum(s.clusterSize())
	for set := uint8(1); set < 1<<maxPods; set++ {
		if set&^up == 0 && set&(1<<s.leader) != 0 && bits.OnesCount8(set) == want {
			sets = append(sets, set)
		}
	}
	return sets
}

// addLearner models MemberAddAsLearner under StrictReconfigCheck. With Options.AddAsVoter it adds a voter instead, so
// that a test can show that the violation is found.
func (s *State) addLearner(i int) {
	n := &s.nodes[i]
	voters := s.clusterSize()
	keepsQuorum := voters == 1 || s.countUpVoters() >= etcd.Quorum(voters+1)
	if !s.canReachQuorum() || n.id != 0 || s.hasLearner() || !keepsQuorum {
		return
	}
	s.commitEntry()
	n.id, n.learner, n.started, n.idUsed = freshID, !s.options.AddAsVoter, false, false
	s.recordViolationIf(!n.learner, "a member is added as a voter")
}

// promoteLearner models MemberPromote, which etcd rejects if the learner has less than 90 % of the leader's log.
func (s *State) promoteLearner(i int, id uint8) {
	n := &s.nodes[i]
	if !s.canReachQuorum() || n.id != id || !n.learner || !n.isUp() || n.log == logFarBehind {
		return
	}
	startedVoters := s.countVoters(func(_ int, n *node) bool { return n.started }) + 1
	if startedVoters < etcd.Quorum(s.clusterSize()+1) {
		return
	}
	s.commitEntry()
	n.learner = false
}

// removeFromMemberList models MemberRemove under StrictReconfigCheck. A running voter can be removed only if a quorum
// of the remaining voters is connected. That check does not apply to a voter that is down.
func (s *State) removeFromMemberList(i int, id uint8) {
	n := &s.nodes[i]
	if !s.canReachQuorum() || n.id != id {
		return
	}
	if n.isVoter() {
		remainingVoters := s.clusterSize() - 1
		startedPeers := s.countVoters(func(k int, n *node) bool { return k != i && n.started })
		connectedPeers := s.countVoters(func(k int, n *node) bool { return k != i && n.isUp() })
		if remainingVoters == 0 || startedPeers < etcd.Quorum(remainingVoters) || n.isUp() && connectedPeers < etcd.Quorum(remainingVoters) {
			return
		}
	}
	s.commitEntry()
	n.id = 0
}

// moveLeader transfers leadership to a running voter, which catches up first.
func (s *State) moveLeader(from, to memberRef) {
	n := &s.nodes[to.ordinal]
	if s.leader != from.ordinal || s.nodes[from.ordinal].id != from.id || n.id != to.id || !n.isVoter() || !n.isUp() || s.nodes[from.ordinal].unreachable ||
		!s.canFollow(n) {
		return
	}
	s.leader, n.log, n.data.logPosition = to.ordinal, logCurrent, s.nodes[from.ordinal].data.logPosition
}
