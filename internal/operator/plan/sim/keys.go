package sim

import "github.com/quorate/quorate/internal/member/memberapi"

// hashResult is the result of one key comparison, as stored on a volume.
type hashResult uint8

const (
	notHashed hashResult = iota
	correctKeys
	wrongKeys
)

// The model distinguishes three key comparisons. Each further comparison overwrites the latest one.
const (
	beforeFlip = iota
	firstAfterFlip
	latestComparison
	comparisonSlots
)

// compareIntervalSeconds is the time between key comparisons: one day.
const compareIntervalSeconds = 86400

// initKeyHashes records a recent comparison in which all members agreed.
func (s *State) initKeyHashes() {
	for i := range s.nodes {
		if n := &s.nodes[i]; n.hasData() {
			n.hashes[beforeFlip] = correctKeys
		}
	}
}

// hasMemberWithWrongKeys reports whether a byte flip affects a listed member.
func (s *State) hasMemberWithWrongKeys() bool {
	return s.anyNode(func(n *node) bool { return n.hasWrongKeys && n.id != 0 })
}

// addByteFlip adds the fault that changes a byte in a value without etcd noticing. A flip just after a comparison is
// undetectable, so the fault also makes the next comparison due.
func (s *State) addByteFlip(out *transitions, i int) {
	if n := &s.nodes[i]; s.options.ByteFlips && n.isVoter() && n.contents == dataIntact && s.clusterSize() > 1 && !s.hasMemberWithWrongKeys() {
		s.addTransition(out, byteFlipped, i, func(s *State) { s.nodes[i].hasWrongKeys, s.comparisonDue = true, true })
	}
}

// addComparisonDue adds the transition in which a day passes, if another comparison would have a new result.
func (s *State) addComparisonDue(out *transitions) {
	if !s.options.ByteFlips || s.comparisonDue {
		return
	}
	next := *s
	if next.compareKeys(); next.nodes != s.nodes && s.countVoters(func(_ int, n *node) bool { return !n.isUp() || n.unreachable }) == 0 {
		s.addTransition(out, dayPassed, 0, func(s *State) { s.comparisonDue = true })
	}
}

// compareKeys makes each reachable voter hash its keys.
func (s *State) compareKeys() {
	if !s.options.ByteFlips {
		return // A Story keeps its own hashes.
	}
	slot := beforeFlip
	if s.hasMemberWithWrongKeys() {
		slot = firstAfterFlip + min(1, s.countNodes(func(n *node) bool { return n.hashes[firstAfterFlip] != notHashed }))
	}
	s.comparisonDue = false
	for i := range s.nodes {
		n := &s.nodes[i]
		clear(n.hashes[slot:])
		switch {
		case !n.isVoter() || !n.isUp() || n.unreachable:
		case n.hasWrongKeys:
			n.hashes[slot] = wrongKeys
		default:
			n.hashes[slot] = correctKeys
		}
	}
}

// reportHashes adds the volume's comparison results to a report.
func (s *State) reportHashes(n *node, e *memberapi.Etcd) {
	if !s.options.ByteFlips {
		return
	}
	e.Comparing = &memberapi.ComparisonStatus{}
	if s.comparisonDue {
		e.Comparing.Seconds = compareIntervalSeconds
	}
	if s.isWithheld(n) {
		e.Withheld = memberapi.WithheldOutvoted
	}
	for slot, h := range n.hashes {
		if h != notHashed {
			e.Comparing.Round = int64(slot + 1)
			e.Hashes = append(e.Hashes, memberapi.KeysHash{Hash: uint32(h), Round: e.Comparing.Round})
		}
	}
}

// isWithheld reports whether an agent serves no client, because a majority with which it had agreed outvotes it. The agent stays so
// if that majority loses its hashes, which the model leaves out.
func (s *State) isWithheld(n *node) bool {
	outvotes := func(_ int, peer *node) bool {
		return peer.hashes[beforeFlip] == correctKeys && peer.hashes[firstAfterFlip] == correctKeys
	}
	return n.hashes[beforeFlip] == correctKeys && n.hashes[firstAfterFlip] == wrongKeys && 2*s.countVoters(outvotes) > s.clusterSize()
}

// hasKeyMismatch reports whether some voters, but not all, have wrong keys.
func (s *State) hasKeyMismatch() bool {
	affectedVoters := s.countVoters(func(_ int, n *node) bool { return n.hasWrongKeys })
	return affectedVoters > 0 && affectedVoters < s.clusterSize()
}
