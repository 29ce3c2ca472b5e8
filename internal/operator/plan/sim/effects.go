package sim

import (
	"math/bits"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// applyEffect applies the next effect of an operation and returns the remaining operation. It models the behavior that
// internal/operator/act documents, with the preconditions that act, the API server, the agents and etcd check at that
// moment. A rejected effect ends the operation.
func (s *State) applyEffect(o operation) operation {
	if o.kind >= opRecordIdentity {
		return s.applyBootstrapOrRestoreEffect(o)
	}
	switch o.kind {
	case opApply:
		s.ensureStatefulSet()
		s.overrideKnown = s.options.IneffectiveApply
	case opScale:
		s.scaleStatefulSet(o)
	case opRecreateStatefulSet:
		return s.recreateStatefulSet(o)
	case opConfirmFormed, opMarkVolumes, opExpandVolumes, opLeaveService, opJoinService, opRecreatePods:
		return s.applyToNextMember(o)
	case opAddLearner:
		s.addLearner(int(o.ordinal))
	case opAuthorizeLearner:
		return s.authorizeLearner(o)
	case opPromote:
		s.promoteLearner(int(o.ordinal), o.id)
	case opMoveLeader:
		s.moveLeader(memberRef{o.ordinal, o.id}, o.transferee)
	case opRemoveMember:
		s.removeMember(o)
	case opDisarmCorrupt:
		s.disarmAlarm(o)
	case opWriteNoOp:
		s.writeNoOp()
	case opOpenCluster:
		s.openCluster(o.token)
	case opCompareKeys:
		s.compareKeys()
	case opIssueCertificates, opRotateCAs:
		s.applyRotationEffect(o)
	case opDeleteStalePVC:
		return s.deleteStalePVC(o)
	default:
		s.applyPodEffect(o)
	}
	return operation{}
}

// authorizeLearner records the join first, and then lets the agent join.
func (s *State) authorizeLearner(o operation) operation {
	if o.step == 0 {
		s.joining = joinRecord{memberRef{o.ordinal, o.id}, o.volume}
		o.step = 1
		return o
	}
	s.joinCluster(o)
	return operation{}
}

// applyBootstrapOrRestoreEffect is applyEffect for the operations of a cold start, a bootstrap or a restore.
func (s *State) applyBootstrapOrRestoreEffect(o operation) operation {
	switch {
	case o.kind < opBeginBootstrap:
		return s.applyColdStartEffect(o)
	case o.kind <= opRecordFormed:
		s.recordBootstrap(o)
	case o.members != 0 && o.kind != opSupersedeVolumes:
		return s.applyToNextMember(o)
	case s.restore == nil || s.isRecoveryStep(o):
		return s.applyRecoveryEffect(o)
	default:
		s.updateRestore(func(r *inPlaceRestore) { s.applyRestoreEffect(r, o) })
	}
	return operation{}
}

func (s *State) removeMember(o operation) {
	if o.onlyLearner && s.nodes[o.ordinal].isVoter() {
		return
	}
	if n := &s.nodes[o.ordinal]; n.isAgentReachable() && n.owner != ownerSelf {
		n.markedForeign = true
	}
	s.removeFromMemberList(int(o.ordinal), o.id)
}

func (s *State) applyRotationEffect(o operation) {
	switch {
	case o.kind == opIssueCertificates:
		s.rotation.issuedStage = s.rotation.stage
	case s.rotation.stage == o.config && o.config < stageOver:
		s.rotation.stage++
	}
}

// applyPodEffect applies an operation on one pod or on the pod template.
func (s *State) applyPodEffect(o operation) {
	switch n := &s.nodes[o.ordinal]; o.kind {
	case opDisconnectClients:
		s.disconnectClients(o)
	case opValidateSpec:
		s.validatedConfig = o.config + 1
	case opUpdateTemplate:
		if !s.sts.absent && !s.options.APIRejections {
			s.sts.config = o.config
		}
	case opRestartMember:
		s.evictPod(o)
	case opDefragment:
		s.defragment(o)
	case opForceDeletePod:
		if n.nodeDeleted && n.podUID == o.podUID {
			n.pod = podAbsent
		}
	}
}

// applyToNextMember applies an operation to the lowest of its remaining members and returns the remaining operation.
func (s *State) applyToNextMember(o operation) operation {
	i := bits.TrailingZeros8(o.members)
	n := &s.nodes[i]
	switch uidsMatch := n.pvcUID == o.pvcUID && n.podUID == o.podUID; {
	case o.kind == opMarkUniqueWrites:
		n.markedUnique = n.pvc != pvcAbsent
	case o.kind >= opBeginBootstrap || o.kind == opConfirmFormed:
		if n.isAgentReachable() {
			s.callAgent(o, i)
		}
	case o.kind >= opRecordIdentity:
		s.callGatedAgent(o, i)
	case o.isMultiMember() || uidsMatch:
		s.applyToMember(o, n)
	}
	o.members &^= 1 << i
	if o.members == 0 {
		return operation{}
	}
	return o
}

func (s *State) applyToMember(o operation, n *node) {
	switch o.kind {
	case opMarkVolumes:
		s.markPVC(o, n)
	case opExpandVolumes:
		if size := uint8(o.number); n.pvc != pvcAbsent && n.size < size && !s.options.APIRejections {
			n.size, n.expanding = size, true
		}
	case opLeaveService:
		if n.pod != podAbsent && n.clients == clientsServed {
			n.clients = clientsLeaving
		}
	case opJoinService:
		s.recordViolationIf(n.defragmenting, "clients are sent to a member that copies its database")
		n.clients = clientsServed
	case opRecreatePods:
		if n.pod == podPending || n.isAgentReachable() && (n.isStartRefused() || !n.hasData()) {
			n.pod = podTerminating
		}
	}
}

// markPVC annotates a PVC with its cluster and member. An existing member annotation is replaced only by the member
// that the member list has at this ordinal. If the agent does not respond, the PVC gets only the cluster annotation.
func (s *State) markPVC(o operation, n *node) {
	memberKnown := n.isAgentReachable() && n.authorizedID != 0 && n.token == o.token
	switch {
	case n.pvc != pvcBound, n.markedCluster != 0 && n.markedCluster != o.token && !memberKnown:
	case memberKnown && n.markedMember != 0 && n.markedMember != n.authorizedID && (!s.canReachQuorum() || n.id != n.authorizedID):
	case memberKnown:
		n.markedCluster, n.markedMember = o.token, n.authorizedID
	default:
		n.markedCluster = o.token
	}
}

// evictPod restarts a member if the PodDisruptionBudget allows the eviction: the other ready voters must be a quorum
// of the current or the desired voters, whichever number is larger.
func (s *State) evictPod(o operation) {
	n := &s.nodes[o.ordinal]
	if n.podUID != o.podUID || n.pod != podRunning && n.pod != podPending {
		return
	}
	readyPeers := s.countVoters(func(i int, _ *node) bool { return i != int(o.ordinal) && s.isReady(i) })
	voters := max(s.clusterSize(), int(s.spec.replicas))
	if voters > 1 && !etcd.HasQuorum(readyPeers, voters) {
		return
	}
	n.pod = podTerminating
}

// defragment models the agent, which rejects the request while it leads a cluster of several voters.
func (s *State) defragment(o operation) {
	n := &s.nodes[o.ordinal]
	isLeader := s.leader == o.ordinal && s.clusterSize() > 1
	// A delayed request does not start a second defragmentation.
	if n.podUID == o.podUID && n.id == o.id && n.isVoter() && n.isUp() && !n.unreachable && !isLeader && n.fragmented {
		n.defragmenting = true
	}
}

// isReady reports whether the readiness probe of ordinal i succeeds.
func (s *State) isReady(i int) bool {
	n := &s.nodes[i]
	return n.isVoter() && n.isUp() && n.joined && s.hasLeader() && s.alarm.id == 0 && n.gate.isOpen()
}

// joinCluster models the agent's handling of AuthorizeLearner and reports whether the agent accepts it. The agent
// rejects the request if it is for another volume, if the volume has data, or if the volume was authorized with
// another member ID.
func (s *State) joinCluster(o operation) bool {
	n := &s.nodes[o.ordinal]
	if !n.isAgentReachable() || n.volume != o.volume || n.contents != dataNone || n.authorizedID != 0 && n.authorizedID != o.id {
		return false
	}
	s.recordViolationIf(n.id == o.id && n.idUsed && n.authorizedID != o.id, "an ID goes to a second volume")
	n.idUsed = n.idUsed || n.id == o.id
	n.authorizedID, n.contents, n.log, n.snapshotUnapplied = o.id, dataIntact, logFarBehind, false
	n.token, n.confirmed = s.bootstrap.activeToken, true
	return true
}

// disarmAlarm clears the CORRUPT alarm if it names the operation's member.
func (s *State) disarmAlarm(o operation) {
	if s.canReachQuorum() && s.alarm == (memberRef{o.ordinal, o.id}) {
		s.alarm = memberRef{}
	}
}

// disconnectClients closes the client connections of a member that has left the client Service.
func (s *State) disconnectClients(o operation) {
	if n := &s.nodes[o.ordinal]; n.podUID == o.podUID && n.isUp() && !n.unreachable && n.clients == clientsConnected {
		n.clients = clientsGone
	}
}

// deleteStalePVC has three effects: it checks again that the member list has no member at the ordinal, deletes the
// PVC, and deletes the pod. Other transitions can occur in between, so the PVC is deleted only if it has not changed
// since the check.
func (s *State) deleteStalePVC(o operation) operation {
	n := &s.nodes[o.ordinal]
	switch o.step {
	case 0:
		uidChanged := n.pvc != pvcAbsent && n.pvcUID != o.pvcUID || n.pod != podAbsent && n.podUID != o.podUID
		if !s.canReachQuorum() || n.id != 0 || uidChanged {
			return operation{}
		}
		o.id = n.markedMember
	case 1:
		if n.pvc != pvcAbsent && n.hasPVCChanged(o) {
			return operation{}
		}
		s.recordViolationIf(n.id != 0 && n.authorizedID == n.id, "a claim is deleted whose volume holds a member that the list counts")
		if n.pvc != pvcAbsent {
			n.pvc = pvcDeleting
		}
	default:
		if n.pod != podAbsent && n.podUID == o.podUID {
			n.pod = podTerminating
		}
		return operation{}
	}
	o.step++
	return o
}

// hasPVCChanged reports whether the PVC has changed since the operation read it. A join counts as a change, because a
// PVC is annotated before its volume joins.
func (n *node) hasPVCChanged(o operation) bool {
	return n.pvcUID != o.pvcUID || n.markedMember != o.id || n.learner && n.id != 0 && n.authorizedID == n.id
}

// recordViolationIf records a violation if violated is true. A state keeps only its first violation.
func (s *State) recordViolationIf(violated bool, violation Violation) {
	if violated && s.violation == "" {
		s.violation = violation
	}
}

// Violation describes a violated invariant. The empty string means that no invariant is violated.
type Violation string
