package sim

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/advice"
)

// addProgress adds the transitions that a fair run eventually takes: Kubernetes, the agents and etcd make progress,
// and transient faults end.
func (s *State) addProgress(out *transitions) {
	if s.staleCache.ordinal != 0 {
		s.addTransition(out, cacheSynced, 0, func(s *State) { s.staleCache = cachedNode{} })
	}
	for i := range s.nodes {
		s.addKubernetesProgress(out, i)
		s.addMemberProgress(out, i)
		s.addCordonProgress(out, i)
		s.addStartProgress(out, i)
		s.addGateProgress(out, i)
	}
	s.addMoveProgress(out)
	s.addStoreProgress(out)
	if s.hasLeader() {
		s.addComparisonDue(out)
	} else {
		s.addElections(out)
	}
	s.addAdvisedRecovery(out)
}

// addElections adds the transitions that give the cluster a leader.
func (s *State) addElections(out *transitions) {
	for token := uint8(1); token <= s.bootstrap.grantCount; token++ {
		s.addIfEnabled(out, clusterFormed, int(token), func(s *State) bool { return s.formCluster(token) })
	}
	for i := range s.nodes {
		s.addIfEnabled(out, leaderElected, i, func(s *State) bool { return s.electLeader(i) })
	}
}

// addKubernetesProgress adds the transitions of the pod and the PVC of ordinal i.
func (s *State) addKubernetesProgress(out *transitions, i int) {
	n := &s.nodes[i]
	switch {
	case n.network != nodeConnected:
	case n.pvc == pvcDeleting && (n.pod == podAbsent || n.pod == podPending):
		s.addNodeTransition(out, pvcRemoved, i, func(n *node) { n.pvc = pvcAbsent })
	case n.pod == podTerminating && !n.nodeDeleted:
		s.addNodeTransition(out, podRemoved, i, func(n *node) { n.pod = podAbsent })
	case !s.sts.absent && i < int(s.sts.replicas):
		s.addPodStartup(out, i)
	case !s.sts.absent && (n.pod == podPending || n.pod == podRunning):
		s.addNodeTransition(out, podScaledDown, i, func(n *node) { n.pod = podTerminating })
	case n.isSchedulable():
		s.addNodeTransition(out, podStarted, i, s.startPod)
	}
	if n.clients == clientsLeaving {
		s.addNodeTransition(out, endpointRemoved, i, func(n *node) { n.clients = clientsConnected })
	}
	if n.expanding && n.pod == podRunning {
		s.addNodeTransition(out, volumeExpanded, i, func(n *node) { n.expanding = false })
	}
}

// addPodStartup adds the transitions that create and start a pod within the StatefulSet's replica count.
func (s *State) addPodStartup(out *transitions, i int) {
	switch n := &s.nodes[i]; {
	case n.pod == podAbsent:
		s.addNodeTransition(out, podCreated, i, func(n *node) {
			n.pod, n.podUID, n.clients, n.config = podPending, freshID, clientsServed, s.sts.config
			s.ensurePVC(n)
		})
	case n.pod == podPending && n.pvc == pvcAbsent:
		s.addNodeTransition(out, podCreated, i, s.ensurePVC)
	case n.isSchedulable():
		s.addNodeTransition(out, podStarted, i, s.startPod)
	}
}

// startPod starts a pod, which mounts the current Secret.
func (s *State) startPod(n *node) {
	n.pod, n.mountedStage, n.loadedStage = podRunning, s.rotation.issuedStage, s.rotation.issuedStage
	n.startAgent()
}

// ensurePVC creates the pod's PVC with an empty volume, unless the PVC exists.
func (s *State) ensurePVC(n *node) {
	if n.pvc != pvcAbsent {
		return
	}
	n.pvc, n.pvcUID, n.class, n.size = pvcBound, freshID, s.sts.class, s.sts.size
	n.volume, n.markedUnique = freshID, false
}

// addMemberProgress adds the transitions of the agent and the etcd server of ordinal i.
func (s *State) addMemberProgress(out *transitions, i int) {
	n := &s.nodes[i]
	s.addFaultRecovery(out, i)
	s.addSecretPropagation(out, i)
	if n.owner != ownerSelf {
		s.addManualReplacement(out, i)
		return
	}
	if s.bootstrap.failed && n.isStartRefused() {
		s.addManualWipe(out, i)
	}
	if !n.isAgentUp() || !n.hasData() {
		return
	}
	if n.defragmenting {
		s.addNodeTransition(out, defragFinished, i, func(n *node) { n.defragmenting, n.fragmented = false, false })
	}
	switch {
	case n.token != s.bootstrap.activeToken, s.scope == scopeSurvivor:
	case n.authorizedID != n.id && !n.removed && s.countUpVoters() > 0: // Any remaining member can notify it of its removal.
		s.addNodeTransition(out, removalNoticed, i, func(n *node) { n.removed = true })
	case !n.isUp() || !s.hasLeader() || !s.canFollow(n):
	case !n.started:
		s.addNodeTransition(out, memberPublished, i, func(n *node) { n.started = true })
	case n.log != logCurrent || s.lagsBehind(n):
		s.addNodeTransition(out, logReplicated, i, s.catchUp)
	}
}

// catchUp gives a member the leader's log.
func (s *State) catchUp(n *node) {
	leader := &s.nodes[s.leader]
	if n.learner && n.log == logFarBehind { // The learner receives the leader's database.
		n.hasWrongKeys = leader.hasWrongKeys
	}
	n.log, n.snapshotUnapplied = logCurrent, s.options.Idle && n.log == logFarBehind
	n.data.logPosition = leader.data.logPosition
}

// addOptionalEvents adds the transitions that use no fault, but that a fair run does not have to take.
func (s *State) addOptionalEvents(out *transitions) {
	for i := range s.nodes {
		if s.nodes[i].cordon != notCordoned {
			s.addNodeTransition(out, nodeUncordoned, i, (*node).uncordon)
		}
		if n := &s.nodes[i]; n.nodeDeleted && n.pod != podAbsent {
			s.addNodeTransition(out, podGarbageCollected, i, func(n *node) { n.pod = podAbsent })
		}
	}
	for _, quorum := range s.writeQuorums() {
		s.addIfEnabled(out, writeAcknowledged, int(quorum), func(s *State) bool { return s.acknowledgeWrite(quorum) })
	}
	if s.scope == scopeSurvivor && s.pending.kind != opNone {
		next := *s
		next.pending = operation{}
		out.addWithOperation(crashedBeforeAction, 0, next, s.pending)
	}
	if s.delayed.kind != opNone {
		next, o := *s, s.delayed
		next.delayed = operation{}
		next.deliverDelayed(o)
		out.addWithOperation(delayedRequestArrived, 0, next, o)
	}
}

// addFaultRecovery adds the transitions that end a crash, a network partition or false reports of ordinal i.
func (s *State) addFaultRecovery(out *transitions, i int) {
	n := &s.nodes[i]
	if n.crashed && !n.nodeDeleted && !s.outagesPersist {
		s.addNodeTransition(out, containerRestarted, i, func(n *node) {
			n.crashed = false
			n.startAgent()
		})
	}
	if n.network != nodeConnected && !s.outagesPersist {
		s.addNodeTransition(out, connectionRestored, i, func(n *node) { n.network = nodeConnected })
	}
	if n.unreachable && !s.outagesPersist {
		s.addNodeTransition(out, connectionRestored, i, func(n *node) { n.unreachable = false })
	}
	if int(s.faultyAgent) == i+1 {
		s.addTransition(out, falseReportsEnded, i, func(s *State) { s.faultyAgent = 0 })
	}
}

// addManualWipe models a user who follows the advice in the condition when an agent cannot wipe a failed bootstrap.
func (s *State) addManualWipe(out *transitions, i int) {
	if s.isAdvised(advice.DiscardVolume.Proven(), "pod "+string(memberNames[i])) {
		s.addNodeTransition(out, pvcDeletedAsAdvised, i, func(n *node) { n.pvc, n.pod = pvcDeleting, podTerminating })
	}
}

// addManualReplacement models a user who follows the advice in the condition when a PVC has a foreign volume.
func (s *State) addManualReplacement(out *transitions, i int) {
	member := s.memberAt(i)
	advised := member.id != 0 && s.spec.replace != member && slices.Contains(s.Decide(false).Replaceable, member.memberID())
	if advised {
		s.addTransition(out, replacedAsAdvised, i, func(s *State) { s.spec.replace = member })
	}
	if n := &s.nodes[i]; n.id == 0 && n.pvc == pvcBound && s.isAdvised(advice.DiscardVolume.Proven(), "pod "+string(memberNames[i])) {
		s.addNodeTransition(out, pvcDeletedAsAdvised, i, func(n *node) { n.pvc = pvcDeleting })
	}
}

// isAdvised reports whether the operator gives an advice like a, whose command ends with suffix.
func (s *State) isAdvised(a advice.Advice, suffix string) bool {
	d := s.Decide(false)
	return d.Action == nil && slices.ContainsFunc(d.Message.Advice, func(given advice.Advice) bool {
		return given.Name == a.Name && given.IsProven == a.IsProven && strings.HasSuffix(given.Command, suffix)
	})
}
