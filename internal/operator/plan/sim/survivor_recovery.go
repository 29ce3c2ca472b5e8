package sim

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// survivorRecovery is the state of a restore from a survivor: after a permanent quorum loss, one member forms a new
// cluster.
type survivorRecovery struct {
	// requested is true while the EtcdRestore exists, started once the record contains it, and completed once the
	// cluster has become Ready again.
	requested, started, completed bool
	// survivor is the ordinal of the chosen member plus one. Zero means that none is chosen.
	survivor int8
}

const restoreUID = "u1"

// networkState is the connectivity of a member's Kubernetes Node.
type networkState uint8

const (
	nodeConnected networkState = iota
	// nodePartitioned means that the Node runs, but reaches only other partitioned Nodes.
	nodePartitioned
	// nodePoweredOff means that no process runs on the Node.
	nodePoweredOff
)

// initSurvivorScope adds an EtcdRestore from a survivor, whether or not the cluster needs it. In a cluster of five,
// two members start as lost, because the faults could not cause a quorum loss otherwise.
func (s *State) initSurvivorScope() {
	s.scope, s.durabilityWaived, s.recovery.requested = scopeSurvivor, true, true
	for i := 3; i < len(s.nodes); i++ {
		if n := &s.nodes[i]; n.pod == podRunning {
			*n = node{pod: podRunning, podUID: 1, pvc: pvcBound, pvcUID: 2, class: 1, size: 1, volume: 2, id: n.id, started: true, idUsed: true}
		}
	}
}

// mayRunOldMember reports whether a member of the old cluster runs, or may be running behind a partition.
func (n *node) mayRunOldMember() bool {
	return n.pod != podAbsent && n.hasData() && !n.halted && !n.isSurvivor && n.network != nodePoweredOff
}

// hasSurvivor reports whether a member has been forced to form a new cluster.
func (s *State) hasSurvivor() bool {
	return s.anyNode(func(n *node) bool { return n.isSurvivor })
}

// hasSplitBrain reports whether a quorum of old members runs alongside a survivor. Partitioned members count, because
// they eventually reach each other again.
func (s *State) hasSplitBrain() bool {
	return s.hasSurvivor() && etcd.HasQuorum(s.countNodes((*node).mayRunOldMember), int(s.spec.replicas))
}

// addSurvivorFaults adds the faults of scopeSurvivor.
func (s *State) addSurvivorFaults(out *transitions) {
	if !s.hasSurvivor() {
		if s.recovery.requested {
			s.addTransition(out, restoreDeleted, 0, func(s *State) { s.recovery.requested = false })
		}
		for i := range 3 {
			s.addNodeFaults(out, i)
			s.addPVCDeletion(out, i)
		}
	}
	for i := range 3 {
		if n := &s.nodes[i]; n.network != nodeConnected && !n.declaredLost {
			s.addNodeTransition(out, memberDeclaredLost, i, func(n *node) { n.declaredLost = true })
		}
	}
	s.addOperatorFaults(out)
	if s.spec.replicas == 3 { // With five members, this fault would multiply the states by 17.
		s.addManualScaleDown(out)
	}
}

func (s *State) addNodeFaults(out *transitions, i int) {
	n := &s.nodes[i]
	if n.network != nodeConnected {
		return
	}
	s.addNodeTransition(out, partitionStarted, i, func(n *node) { n.network = nodePartitioned })
	s.addNodeTransition(out, powerLost, i, func(n *node) { n.network = nodePoweredOff })
	if n.hasData() && !n.halted && i > 0 {
		s.addNodeTransition(out, pvcAndVolumeLost, i, func(n *node) { n.pod, n.pvc = podAbsent, pvcAbsent })
	}
	if s.options.LogCorruption && n.hasData() && !n.halted && !n.isSurvivor {
		s.addNodeTransition(out, logCorrupted, i, func(n *node) {
			n.contents, n.dbProgress, n.log, n.crashed = dataCorrupt, n.log+1, logFarBehind, n.pod == podRunning
		})
	}
	if s.options.LogCorruption && i == 2 && n.mayRunOldMember() && s.countNodes((*node).mayRunOldMember) == 3 {
		s.addIfEnabled(out, writeMissed, i, func(s *State) bool { return s.acknowledgeWrite(1<<0 | 1<<1) })
	}
	if i == 2 && n.mayRunOldMember() {
		s.addIfEnabled(out, entryAppendedLocally, i, func(s *State) bool { return s.acknowledgeWrite(1 << i) })
	}
}

// applyRecoveryEffect is applyEffect for a restore from a survivor. The choice of the survivor is recorded before its
// agent is called.
func (s *State) applyRecoveryEffect(o operation) operation {
	r := &s.recovery
	switch n := &s.nodes[o.ordinal]; o.kind {
	case opBeginRestore:
		r.started, r.completed = true, false
	case opCancelRestore:
		r.started, r.survivor = false, 0
	case opCompleteRestore:
		*r = survivorRecovery{completed: true}
	case opDeleteLostMember:
		if n.pvc == pvcBound {
			n.pvc = pvcDeleting
		}
		if n.pod == podRunning || n.pod == podPending {
			n.pod = podTerminating
		}
	case opForceNewCluster:
		if o.step == 0 {
			r.survivor, o.step = o.ordinal+1, 1
			return o
		}
		s.forceNewCluster(int(o.ordinal), o.fork)
	}
	return operation{}
}

// forceNewCluster models the agent, which rejects the request unless etcd is halted. The cluster and the member get new IDs.
func (s *State) forceNewCluster(i int, f fork) {
	n := &s.nodes[i]
	if !n.isAgentReachable() || !n.halted {
		return
	}
	membersAhead := s.countNodes(func(other *node) bool {
		return other.isAgentReachable() && other.hasData() && !other.isSurvivor && other.log > n.log
	})
	s.recordViolationIf(membersAhead > 0, "one survives that has less than another member that is there")
	s.recordViolationIf(s.anyNode(func(other *node) bool { return other.dbProgress > n.log+1 }), "one survives that has less than a database that is there")
	s.recordViolationIf(s.hasSurvivor(), "two members survive, each as a cluster of its own")
	b := &s.bootstrap
	b.grantCount++
	b.activeToken, s.history.forks[b.grantCount] = b.grantCount, f
	n.authorizedID++
	n.marks, n.superseded = 0, false
	n.data.provenance, n.gate = provenance{}, gate{}
	n.halted, n.isSurvivor, n.token, n.id, n.started, n.idUsed = false, true, b.activeToken, n.authorizedID, true, true
	for k := range s.nodes {
		if k != i {
			s.nodes[k].id = 0
		}
	}
}

// checkSurvivorChoice checks only the first choice of a survivor. Once a member may have received the request, the
// choice must not change.
func (s *State) checkSurvivorChoice(n *node) Violation {
	alternatives := s.countNodes(func(other *node) bool {
		return other.isAgentReachable() && other.hasData() && other.log == n.log && other.pvc == pvcBound
	})
	return violationIf(n.pvc == pvcDeleting && alternatives > 0 && s.recovery.survivor == 0,
		"one survives whose claim is being deleted, and another one has as much")
}

// checkDeleteLostMember protects a member with a corrupt log, whose database may be the only copy of an acknowledged write.
func (s *State) checkDeleteLostMember(i int) Violation {
	n := &s.nodes[i]
	otherCopies := s.countNodes(func(other *node) bool {
		return other.isAgentReachable() && other.hasData() && other.log+1 >= n.dbProgress
	})
	return violationIf((n.isAgentReachable() || n.markedUnique) && n.dbProgress > 0 && otherCopies == 0,
		"a volume is deleted whose database goes further than any member")
}

// haltEtcd models the agent, which rejects the request while it knows a leader. A request without a grant starts etcd
// again.
func (s *State) haltEtcd(o operation, n *node) {
	switch {
	case !n.hasData():
	case o.token == 0:
		n.halted = false
	case !n.isSurvivor && !s.hasLeader():
		n.halted = true
	}
}

// withRecoveryArgs returns o with the arguments of an action of a restore from a survivor.
func (s *State) withRecoveryArgs(o operation, a action.Action) operation {
	switch a := a.(type) {
	case action.BeginRestore:
		o.number = int8(a.Epoch)
	case action.HaltEtcd:
		o.members = maskOf(a.Members)
		if a.RestoreUID != "" {
			o.token = 1
		}
	case action.MarkUniqueWrites:
		o.members = maskOf(a.Members)
	case action.DeleteLostMember:
		o.ordinal = ordinalOf(a.Name)
	case action.ForceNewCluster:
		o.ordinal, o.fork = ordinalOf(a.Name), s.newFork(a.Timeline)
	}
	return o
}

// observeRecovery adds the restore from a survivor to the observation.
func (s *State) observeRecovery(o *state.Observation) {
	r := s.recovery
	if r.requested {
		o.RestoreRequest = &state.RestoreRequest{Name: "back", UID: restoreUID, FromSurvivor: true}
		for i := range s.nodes {
			if s.nodes[i].declaredLost {
				o.RestoreRequest.LostMembers = append(o.RestoreRequest.LostMembers, memberID(i, 1))
			}
		}
	}
	if r.started || r.completed {
		o.Record.Restore = &state.RestoreRecord{Name: "back", UID: restoreUID, FromSurvivor: true, Epoch: 1, FormerEpoch: 1, Completed: r.completed}
		if r.survivor != 0 {
			o.Record.Restore.ChosenSurvivor = memberID(int(r.survivor)-1, 1)
		}
	}
}

// reportRecovery adds the fields that a halted member or a survivor reports.
func (s *State) reportRecovery(n *node, r *memberapi.Report) {
	switch {
	case n.halted:
		r.State, r.Etcd, r.Volume.Halted = memberapi.StateHalted, nil, restoreUID
		r.Log = &memberapi.LogPosition{Term: 2, Index: raftIndexes[n.log]}
		r.Database = &memberapi.DatabasePosition{Term: 2, Index: raftIndexes[logFarBehind]} // The database lags behind the log.
	case n.isSurvivor:
		r.Volume.Survived = restoreUID
		return // The survivor's own member list is up to date.
	}
	if (s.scope == scopeSurvivor || n.halted && n.id == 0) && n.hasData() && (n.halted || n.id == 0 || !s.hasLeader()) {
		r.LocalMembers = nil
		for i := range int(s.spec.replicas) {
			r.LocalMembers = append(r.LocalMembers, etcd.Member{ID: memberID(i, 1), PeerURLs: peerURLs[i]})
		}
	}
}

// checkRecoveryOutcome is checkQuiescent for a restore from a survivor.
func (s *State) checkRecoveryOutcome(d decision.Decision) string {
	halted := s.anyNode(func(n *node) bool { return n.halted && n.isAgentReachable() && n.token == s.bootstrap.recordedCluster })
	switch {
	case !s.hasQuorum() && d.Outcome == decision.OutcomeSteady:
		return "there is no quorum, and it says that all is well"
	case s.hasLeader() && s.history.recorded != s.bootstrap.activeToken:
		return "the status does not have the timeline that serves"
	case s.hasSurvivor() && d.Reason == reason.VolumeMismatch:
		return "the volumes from before the recovery block it"
	case halted && !s.recovery.requested && !s.hasSurvivor():
		return "a member stays halted although nobody shall survive"
	default:
		return ""
	}
}
