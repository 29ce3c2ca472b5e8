package sim

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// This file models the agent's part of a cold start: the provenance on its volume, and the gate that keeps clients out.

// coldStart is the state of a cluster whose volumes may be restored. It is zero unless isModeled is true. The agents of
// other models stand for those of an earlier release, which keep no provenance and have no gate.
type coldStart struct {
	isModeled bool
	// timeline is the token of the cluster to which the next three fields apply. served is the highest number of writes that it
	// has acknowledged, and termEnds the number at the end of each term.
	timeline, served, lastTerm uint8
	termEnds                   [8]uint8
	// snapshot and originals are the volumes that no pod uses.
	snapshot, originals [3]storedVolume
	// lastPV has the highest node.pv that each ordinal has had after a migration, so that no later copy gets the same.
	lastPV [3]uint8
	// wasRestored is true once a volume has gone back, and wasReverted if one has done so without a trace in its identity.
	wasRestored, wasReverted bool
	// mayCopiesVote is true once the originals have been no quorum, or a copy has started without the operator.
	mayCopiesVote bool
	exemption     exemption
	witnesses     witnesses
	migration     migration
}

// volumeData is the part of a volume's state that only a cold start needs.
type volumeData struct {
	logPosition
	provenance provenance
}

// provenance is the comparable form of a memberapi.Provenance. identity is a node.pv plus one, or zero. finding is an
// index of Options.findings plus one, or zero.
type provenance struct {
	version, identity, finding uint8
	hasStore                   bool
	// holds is true if the finding keeps etcd from running, and concernsCluster if it is not about this volume alone.
	holds, concernsCluster bool
}

// gate is the state of one start of etcd. The zero value is open, and leaves nothing to check.
type gate struct {
	state gateState
	// isStartPending is true until etcd may start on a volume that could be a copy.
	isStartPending bool
	// confirmed is the number of writes at the first linearizable read plus one, or zero before it.
	confirmed uint8
	// openedAt is the number of writes that the store had when the gate opened. It stands for the time.
	openedAt uint8
	// leaderHasWaited is true if the member has seen its leader behind a closed gate.
	leaderHasWaited bool
}

// gateDeadline is what every gate reports. The model has no clock.
const gateDeadline = "2026-01-03T00:00:00Z"

type gateState uint8

const (
	gateChecked gateState = iota
	gateClosed
	gateUnchecked // open, and the operator has yet to complete its check
)

func (g gate) isOpen() bool { return g.state != gateClosed }

// isCopy reports whether the volume is another one than the status or its provenance names.
func (n *node) isCopy() bool {
	original := cmp.Or(n.migratedPV(), n.data.provenance.identity)
	return original != 0 && original != n.pv+1
}

// couldVoteAsCopy reports whether an agent waits before it starts etcd, as boot.Decide does.
func (s *State) couldVoteAsCopy(n *node) bool {
	return n.data.provenance.identity != 0 && s.clusterSize() > 1
}

// normalizeColdStart closes the gate of each etcd that has stopped, and lets running members learn from their leader.
func (s *State) normalizeColdStart() {
	c := &s.cold
	if !c.isModeled {
		return
	}
	if c.timeline != s.bootstrap.activeToken {
		s.beginTimeline()
	}

	for i := range s.nodes {
		switch n := &s.nodes[i]; {
		case !n.hasData() || !n.confirmed:
			n.gate = gate{}
		case !n.isAgentUp() || n.halted || n.isHeld():
			n.gate = gate{state: gateClosed, isStartPending: s.couldVoteAsCopy(n)}
			s.forgetStart(i)
			s.recordLastStop(n)
		case n.gate.isOpen() || !s.hasLeader() || !n.isUp():
		default:
			if n.gate.confirmed == 0 && n.joined && s.hasLeadersLog(n) {
				n.gate.confirmed = n.data.writes + 1
			}
			n.gate.leaderHasWaited = n.gate.leaderHasWaited || i != int(s.leader) && !s.nodes[s.leader].gate.isOpen()
		}
	}
	s.checkRevisionsAreNew()
	s.dropUnusableVolumes()
}

// beginTimeline starts the count of served writes again. checkRevisions compares a timeline with earlier ones.
func (s *State) beginTimeline() {
	c := &s.cold
	c.timeline, c.served, c.termEnds, c.exemption = s.bootstrap.activeToken, 0, [len(c.termEnds)]uint8{}, notExempt
	c.witnesses.archived = 0
}

// forgetStart voids what refers to a start of etcd that has ended. That stands for the unique ID of each start.
func (s *State) forgetStart(i int) {
	if s.pending.kind == opAllowStart || s.pending.kind == opAdmitClients {
		if s.pending.members &^= 1 << i; s.pending.members == 0 {
			s.pending = operation{}
		}
	}
	if job := &s.cold.witnesses.job; job.question != 0 && s.options.questions.get(job.question).ID == startID(i) {
		job.question, job.answer = 0, 0
	}
}

func startID(i int) string { return string(memberNames[i]) }

// addStartProgress adds the transition in which a member finds that a quorum of other voters has the leader's log.
func (s *State) addStartProgress(out *transitions, i int) {
	if !s.nodes[i].hasPendingStart() || !s.hasLeader() {
		return
	}

	currentPeers := s.countVoters(func(_ int, n *node) bool { return n.isUp() && s.hasLeadersLog(n) })
	if etcd.HasQuorum(currentPeers, s.clusterSize()) {
		s.addNodeTransition(out, startedBesideQuorum, i, func(n *node) { n.gate.isStartPending = false })
	}
}

// hasPendingStart reports whether the agent runs, and waits before it starts etcd.
func (n *node) hasPendingStart() bool {
	return n.gate.isStartPending && n.isAgentUp() && !n.isStartRefused() && !n.removed && !n.halted && !n.isHeld()
}

// timeOutStart starts the etcd of a member that has waited long enough, and reports whether it was waiting.
func (s *State) timeOutStart(i int) bool {
	n := &s.nodes[i]
	if !n.hasPendingStart() {
		return false
	}

	n.gate.isStartPending = false
	s.cold.mayCopiesVote = s.cold.mayCopiesVote || n.isCopy()
	return true
}

// addGateProgress adds the transition in which a member finds that its leader, or a quorum of other voters, serves.
func (s *State) addGateProgress(out *transitions, i int) {
	n := &s.nodes[i]
	if n.gate.isOpen() || !n.isUp() || !s.hasLeader() {
		return
	}

	servingPeers := s.countVoters(func(k int, _ *node) bool { return k != i && s.isReady(k) })
	switch {
	case s.isReady(int(s.leader)):
		s.addNodeTransition(out, gateFollowed, i, func(n *node) { s.openGate(n, !n.gate.leaderHasWaited) })
	case n.gate.confirmed != 0 && etcd.HasQuorum(servingPeers, s.clusterSize()):
		s.addNodeTransition(out, gateFollowed, i, func(n *node) { s.openGate(n, false) })
	}
}

// timeOutGate opens the gate of a member that has waited long enough, and reports whether it may. A finding on a voter's
// volume keeps it closed.
func (s *State) timeOutGate(i int) bool {
	n := &s.nodes[i]
	knowsFinding := s.countVoters(func(_ int, n *node) bool { return n.isAgentUp() && n.data.provenance.concernsCluster }) > 0
	if n.gate.isOpen() || n.gate.confirmed == 0 || !s.hasLeader() || knowsFinding {
		return false
	}

	s.openGate(n, false)
	s.exemptIfBehind(exemptByTimeout)
	return true
}

func (s *State) openGate(n *node, isChecked bool) {
	switch {
	case isChecked:
		n.gate = gate{}
	case !n.gate.isOpen():
		n.gate = gate{state: gateUnchecked, confirmed: n.gate.confirmed, openedAt: s.cold.witnesses.archived}
	}
}

// withColdStartArgs returns o with the arguments of an action of a cold start.
func (s *State) withColdStartArgs(o operation, a action.Action) operation {
	switch a := a.(type) {
	case action.RecordIdentity:
		return s.withProvenance(o, a.Writes)
	case action.RecordFinding:
		return s.withClosedGates(s.withProvenance(o, a.Writes), a.Writes[0].Request)
	case action.RecordMigration:
		return withMigratedVolumes(o, a)
	case action.AllowStart:
		o.members = maskOf(a.Members)
	case action.AdmitClients:
		o.members, o.isChecked = maskOf(a.Members), a.Requests[0].Checked
	case action.AskStore:
		o.config = s.options.questions.add(a.Question, a.Question)
	}
	return o
}

func (s *State) withProvenance(o operation, writes []state.ProvenanceWrite) operation {
	for _, write := range writes {
		i, next := ordinalOf(write.Name), write.Request.Provenance
		p := provenance{version: uint8(next.Version), identity: uint8(slices.Index(pvNames[i][:], next.Identity.Name)), hasStore: next.HasStore}
		if finding := next.Finding; finding != nil {
			p.finding, p.holds, p.concernsCluster = s.options.findings.add(*finding, *finding), finding.Holds(), !finding.Alone
		}
		o.members, o.provenance[i] = o.members|1<<i, p
	}
	return o
}

// withClosedGates returns o with the precondition of a finding, and with the gates that the operator can see closed.
func (s *State) withClosedGates(o operation, request memberapi.ProvenanceRequest) operation {
	for _, id := range request.ClosedGates {
		o.closedGates |= 1 << refOf(id).ordinal
	}

	finding := request.Provenance.Finding
	if !finding.Holds() || finding.Alone || s.recovery.requested {
		return o
	}
	for i := range s.nodes {
		if n := &s.nodes[i]; n.isAgentReachable() && !n.isHeld() && !n.gate.isOpen() {
			o.judgedGates |= 1 << i
		}
	}
	return o
}

// isAnyServing reports whether a voter in a bit mask of ordinals is ready.
func (s *State) isAnyServing(mask uint8) bool {
	return s.countVoters(func(i int, _ *node) bool { return mask&(1<<i) != 0 && s.isReady(i) }) > 0
}

// applyColdStartEffect is applyEffect for the operations of a cold start.
func (s *State) applyColdStartEffect(o operation) operation {
	switch o.kind {
	case opAskStore:
		s.cold.witnesses.job = storeJob{exists: true, question: o.config}
	case opDeleteWitnessJob:
		s.cold.witnesses.job = storeJob{}
	case opCreateRestore:
		s.recovery.requested = true
	case opRecordMigration:
		s.recordMigration(o)
	default:
		return s.applyToNextMember(o)
	}
	return operation{}
}

// callGatedAgent delivers a permission to start, an admission or a provenance to the agent of ordinal i.
func (s *State) callGatedAgent(o operation, i int) {
	switch n := &s.nodes[i]; {
	case !n.isAgentReachable() || !n.hasData():
	case o.kind == opAllowStart:
		n.gate.isStartPending = false
	case o.kind == opAdmitClients:
		s.openGate(n, o.isChecked)
	case s.countVoters(func(k int, peer *node) bool { return o.closedGates&(1<<k) != 0 && peer.gate.isOpen() }) > 0:
	case o.provenance[i].version == n.data.provenance.version+1:
		s.recordViolationIf(s.isAnyServing(o.judgedGates), "a finding stops a cluster that has begun to serve")
		n.data.provenance = o.provenance[i]
	}
}

// reportColdStart adds the provenance, the gate and the revisions to an agent's report.
func (s *State) reportColdStart(i int, n *node, r *memberapi.Report) {
	if !s.cold.isModeled || !n.hasData() {
		return
	}

	p := n.data.provenance
	r.Volume.Provenance = &memberapi.Provenance{Version: int64(p.version), Identity: memberapi.VolumeIdentity{Name: pvNames[i][p.identity]}, HasStore: p.hasStore}
	if p.finding != 0 {
		r.Volume.Provenance.Finding = new(s.options.findings.get(p.finding))
	}
	if p.holds && r.Etcd != nil {
		r.State, r.Etcd, r.Log, r.LocalMembers = memberapi.StateHeld, nil, &memberapi.LogPosition{}, s.listMembers()
	}
	if n.hasPendingStart() {
		r.State, r.PendingStart = memberapi.StateStarting, startID(i)
		r.Etcd, r.Log, r.LocalMembers = nil, &memberapi.LogPosition{}, s.listMembers()
	}
	n.reportRevisions(r)
	if n.writesAtStop != 0 {
		r.Volume.LastStop.Revision = revisionAfter(n.writesAtStop - 1)
	}

	if e, g := r.Etcd, n.gate; e != nil && g.state != gateChecked {
		e.Ready, e.ColdStart = e.Ready && g.isOpen(), &memberapi.ColdStart{ID: startID(i), Admitted: g.isOpen()}
		if g.confirmed != 0 {
			e.ColdStart.Revision, e.ColdStart.Deadline = revisionAfter(g.confirmed-1), gateDeadline
		}
		if g.isOpen() {
			e.ColdStart.UnixMilli = archiveTime(g.openedAt + 1)
		}
	}
}
