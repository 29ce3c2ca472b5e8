package sim

import (
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/status"
)

// No revision is served twice on one timeline: clients are admitted only to a leader that has every acknowledged write.
//
// That cannot hold if older data is served before any witness can be heard. An exemption names each such case. In its place,
// the cluster must not be Ready once a witness has answered. The model also assumes that a member has applied each write that
// it has acknowledged, that every volume has recorded its identity before it is copied, and that agents do not lie.

// exemption is the reason why a timeline may serve revisions again.
type exemption uint8

const (
	notExempt exemption = iota
	// exemptByTimeout means that a gate has opened by itself, because members must restart without the operator.
	exemptByTimeout
	// exemptByOpenGate means that a member lagged and kept running, and a restored one has voted with it. No start was cold.
	exemptByOpenGate
	// exemptByNoWitness means that volumes were reverted in place, and neither the store, the operator's memory, nor a
	// member that answers has a later revision.
	exemptByNoWitness
)

// isLeaderBehind reports whether the leader would use a revision again.
func (s *State) isLeaderBehind() bool {
	return s.hasLeader() && s.nodes[s.leader].data.writes < s.cold.served
}

func (s *State) exemptIfBehind(cause exemption) {
	if s.cold.exemption == notExempt && s.isLeaderBehind() {
		s.cold.exemption = cause
	}
}

// checkElection verifies that copies beside a quorum of originals do not elect a leader that lacks an acknowledged write.
func (s *State) checkElection() {
	isAvoidable := !s.cold.wasReverted && !s.cold.mayCopiesVote
	s.recordViolationIf(isAvoidable && s.isLeaderBehind(), "a copy has voted for a leader that lacks acknowledged writes")
}

// exemptOpenGates runs after an election. An admission that is on its way counts as an open gate.
func (s *State) exemptOpenGates() {
	if s.acceptsWrites() || s.pending.kind == opAdmitClients {
		s.exemptIfBehind(exemptByOpenGate)
	}
}

// exemptUnwitnessed runs when the operator decides to admit clients.
func (s *State) exemptUnwitnessed() {
	if s.pending.kind == opAdmitClients && s.cold.wasReverted && s.isLeaderBehind() && !s.hasWitnessBeyond(s.nodes[s.leader].data.writes) {
		s.exemptIfBehind(exemptByNoWitness)
	}
}

// hasWitnessBeyond reports whether the operator can know of more than this number of writes.
func (s *State) hasWitnessBeyond(writes uint8) bool {
	return s.cold.witnesses.archived > writes || s.rememberedRevision() > revisionAfter(writes) || s.highestAnsweringWrites() > writes
}

// highestAnsweringWrites returns the most writes that a member of the active timeline can report.
func (s *State) highestAnsweringWrites() (writes uint8) {
	for i := range s.nodes {
		if n := &s.nodes[i]; n.isAgentReachable() && n.hasData() && n.token == s.bootstrap.activeToken {
			writes = max(writes, n.data.writes)
		}
	}
	return writes
}

func (s *State) checkRevisionsAreNew() {
	s.recordViolationIf(s.cold.exemption == notExempt && s.isLeaderBehind() && s.acceptsWrites(), "a revision is served twice")
}

// checkColdStartAction is checkAction for scopeColdStart.
func (s *State) checkColdStartAction(a action.Action) Violation {
	if s.scope != scopeColdStart {
		return ""
	}

	if violation := s.checkMigrationAction(a); violation != "" {
		return violation
	}

	switch a := a.(type) {
	case action.RecordFinding:
		finding := a.Writes[0].Request.Provenance.Finding
		if finding.Holds() && !finding.Alone && s.isServingOperator() && !s.recovery.requested {
			return "a finding stops a cluster that serves"
		}
		return violationIf(!s.cold.wasRestored, "an ordinary restart has a finding")
	case action.CreateRestore:
		return violationIf(s.cold.exemption == notExempt && s.hasWitnessBeyond(s.highestAnsweringWrites()),
			"copies start a timeline by themselves, although newer data is known")
	case action.ForceNewCluster:
		return violationIf(s.cold.exemption == notExempt && s.nodes[ordinalOf(a.Name)].data.writes < s.highestAnsweringWrites(),
			"one survives that has less than another member that is there")
	case action.RemoveMember:
		return violationIf(s.hasLostWrites(&s.nodes[ordinalOf(a.Name)]), "a member is replaced that has the missing writes")
	default:
		return ""
	}
}

// isServingOperator reports whether a member that the operator can reach admits clients to the leader's term.
func (s *State) isServingOperator() bool {
	return s.countVoters(func(i int, n *node) bool {
		return s.isReady(i) && !n.unreachable && n.data.term == s.nodes[s.leader].data.term
	}) > 0
}

// hasLostWrites reports whether a member has writes that the leader lacks.
func (s *State) hasLostWrites(n *node) bool {
	return !s.canFollow(n) && n.data.writes > n.data.termStart
}

// checkColdStartOutcome is checkQuiescent for scopeColdStart. The user has followed the advice to keep the volumes.
func (s *State) checkColdStartOutcome(d decision.Decision) string {
	o := s.observe(true)
	isReady := status.View{Desired: s.desired(), Observation: o, Decision: d}.IsReady()
	switch {
	case !s.cold.wasRestored:
		return violationUnless(isReady && d.Outcome == decision.OutcomeSteady && !s.hasSurvivor(), "an ordinary restart does not end as it began")
	case s.cold.exemption == notExempt:
		return violationUnless(s.acceptsWrites() && (isReady || d.Action != nil), "it does not serve again")
	case s.isRewindWitnessed():
		return violationUnless(!isReady && (d.Outcome == decision.OutcomeBlocked || d.Action != nil), "it has served older data, and does not say so")
	default:
		return ""
	}
}

// isRewindWitnessed reports whether the evidence that a timeline has served older data still exists.
func (s *State) isRewindWitnessed() bool {
	if !s.hasLeader() {
		return true
	}
	writes := s.nodes[s.leader].data.writes
	isStoreAsked := s.cold.exemption == exemptByTimeout
	return isStoreAsked && s.cold.witnesses.archived > writes || s.rememberedRevision() > revisionAfter(writes) ||
		s.anyNode(func(n *node) bool { return n.isCopy() || s.hasLostWrites(n) })
}
