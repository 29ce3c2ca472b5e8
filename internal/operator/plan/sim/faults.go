package sim

// addFaults adds the transitions that each use one fault of the budget. By default a volume is lost only if the
// remaining voters are a quorum that has every write, because no promise covers a greater loss.
func (s *State) addFaults(out *transitions) {
	if s.faultsLeft == 0 {
		return
	}
	next := *s
	next.faultsLeft--
	next.addStatusLoss(out)
	switch s.scope {
	case scopeBootstrap:
		next.addBootstrapFaults(out)
		return
	case scopeSurvivor:
		next.addSurvivorFaults(out)
		return
	case scopeRestore:
		next.addRestoreFaults(out)
		return
	case scopeColdStart:
		next.addColdStartFaults(out)
		return
	case scopeFull:
	}
	if s.options.JoinOnly {
		next.addJoinFaults(out)
		return
	}
	for i := range s.nodes {
		next.addPodFaults(out, i)
		next.addDrain(out, i)
		next.addVolumeFaults(out, i)
		next.addByteFlip(out, i)
	}
	next.addDeletionOfAllPVCs(out)
	next.addOperatorFaults(out)
	next.addAPIServerRestore(out)
	next.addManualScaleDown(out)
	next.addOverrideForgotten(out)
	if next.options.ForeignVolumes {
		next.addIfEnabled(out, annotationsRemoved, 0, func(s *State) bool {
			changed := false
			for i := 1; i < len(s.nodes); i++ {
				changed = changed || s.nodes[i].markedMember != 0
				s.nodes[i].markedMember, s.nodes[i].markedCluster = 0, 0
			}
			return changed
		})
	}
	if !next.sts.absent {
		next.addTransition(out, statefulSetDeleted, 0, func(s *State) { // The pods are deleted too.
			s.sts = statefulSet{absent: true}
			for i := range s.nodes {
				if n := &s.nodes[i]; n.pod != podAbsent {
					n.pod = podTerminating
				}
			}
		})
	}
}

func (s *State) addPodFaults(out *transitions, i int) {
	n := &s.nodes[i]
	if n.isAgentUp() {
		s.addCrash(out, i)
		s.addNodeTransition(out, podDeleted, i, func(n *node) { n.pod = podTerminating })
		s.addNodeTransition(out, podForceDeleted, i, func(n *node) { n.pod, n.staleWriter = podAbsent, n.hasData() && !n.isStartRefused() })
		if s.options.FalseReports && s.faultyAgent == 0 && n.isUp() {
			s.addTransition(out, falseReportsStarted, i, func(s *State) { s.faultyAgent = int8(i + 1) })
		}
		if !n.unreachable {
			s.addNodeTransition(out, connectionLost, i, func(n *node) { n.unreachable = true })
		}
	}
	if n.pod == podRunning && !n.nodeDeleted {
		s.addNodeTransition(out, nodeReplaced, i, func(n *node) { n.nodeDeleted = true })
	}
	if s.pending.kind == opNone {
		s.addStaleCache(out, i)
	}
}

func (s *State) addCrash(out *transitions, i int) {
	if s.nodes[i].isAgentUp() {
		s.addNodeTransition(out, memberCrashed, i, func(n *node) { n.crashed = true })
	}
}

// addStaleCache adds the fault in which the cache stops updating ordinal i until the operator's next decision.
func (s *State) addStaleCache(out *transitions, i int) {
	if n := &s.nodes[i]; s.staleCache.ordinal == 0 && n.exists() {
		s.addTransition(out, cacheStalled, i, func(s *State) { s.staleCache = cachedNode{int8(i + 1), int(s.leader) == i, s.nodes[i]} })
	}
}

func (s *State) addVolumeFaults(out *transitions, i int) {
	n := &s.nodes[i]
	if n.pod == podRunning && !n.nodeDeleted {
		s.addDataLoss(out, nodeDeleted, i, func(n *node) { n.nodeDeleted, n.volumeLost, n.unreachable = true, true, false })
	}
	if n.pvc == pvcAbsent {
		return
	}
	if s.addPVCDeletion(out, i); n.pvc == pvcBound && !s.options.PVCDeletions {
		s.addDataLoss(out, pvcDeleted, i, func(n *node) { n.pvc = pvcDeleting })
	}
	if n.volumeLost || n.contents == dataNone {
		return
	}
	s.addDataLoss(out, volumeEmptied, i, func(n *node) {
		n.wipeVolume()
		n.volume, n.crashed = freshID, n.pod == podRunning
	})
	if s.options.ForeignVolumes && n.contents == dataIntact && n.owner == ownerSelf {
		s.addDataLoss(out, peerVolumeBound, i, func(n *node) { n.bindForeignVolume(ownerPeer) })
		s.addDataLoss(out, foreignVolumeBound, i, func(n *node) { n.bindForeignVolume(ownerOtherCluster) })
	}
	if n.contents == dataIntact {
		s.addDataLoss(out, volumeCorrupted, i, func(n *node) {
			n.contents, n.log, n.snapshotUnapplied, n.crashed = dataCorrupt, logFarBehind, false, n.pod == podRunning
		})
	}
	if n.isVoter() && n.isUp() && s.alarm.id == 0 && s.clusterSize() > 2 {
		s.addDataLoss(out, corruptAlarmRaised, i, func(n *node) { n.contents = dataDiverged })
	}
}

// bindForeignVolume gives the PVC the volume of another pod.
func (n *node) bindForeignVolume(owner volumeOwner) {
	n.volume, n.authorizedID, n.owner, n.log, n.snapshotUnapplied, n.crashed = freshID, freshID, owner, logFarBehind, false, n.pod == podRunning
}

// addDataLoss adds a fault that destroys the data of ordinal i. A loss that the cluster cannot tolerate is added only
// with Options.QuorumLoss.
func (s *State) addDataLoss(out *transitions, event label, i int, change func(*node)) {
	next := *s
	change(&next.nodes[i])
	if event == corruptAlarmRaised {
		next.alarm = next.memberAt(i)
	}
	after := next
	for k := range after.nodes {
		if n := &after.nodes[k]; n.pvc == pvcDeleting {
			n.pod = podAbsent // The data is lost when the pod stops.
		}
	}
	if !after.isRecoverable() || !after.isDurable() {
		if !s.options.QuorumLoss {
			return
		}
		next.durabilityWaived = true
	}
	out.add(event, i, next)
}

// addOperatorFaults adds the faults in which the operator crashes during its pending operation. A lost response to a
// completed operation needs no fault: the operator is stateless, so that case equals success.
func (s *State) addOperatorFaults(out *transitions) {
	o := s.pending
	if o.kind == opNone {
		return
	}
	next := *s
	next.pending = operation{}
	if s.scope != scopeSurvivor { // In that scope the crash uses no fault: see addOptionalEvents.
		out.addWithOperation(crashedBeforeAction, 0, next, o)
	}
	if next.delayed.kind == opNone && !s.cannotBeDelayed(o) {
		withDelay := next
		withDelay.delayed = o
		if s.scope == scopeSurvivor && o.members != 0 {
			withDelay.delayed.members = o.members & -o.members // The agents are called sequentially.
		}
		out.addWithOperation(requestDelayed, 0, withDelay, o)
	}
	if o.kind == opAuthorizeLearner && o.step > 0 {
		interrupted := next
		if n := &interrupted.nodes[o.ordinal]; interrupted.joinCluster(o) {
			n.contents, n.crashed = dataNone, true // The volume is authorized but has no data yet.
			out.add(crashedDuringJoin, int(o.ordinal), interrupted)
		}
	}
	if s.scope == scopeBootstrap && o.isMultiMember() {
		s.addPartialDeliveries(out)
		return
	}
	if remaining := next.applyEffect(o); remaining.kind != opNone {
		out.addWithOperation(crashedDuringAction, 0, next, o)
	}
}

// deliverDelayed applies a delayed request. If it is obsolete, the agents' guards reject it. That is not a violation,
// because the request was correct when it was sent.
func (s *State) deliverDelayed(o operation) {
	if !o.isMultiMember() {
		s.applyEffect(o)
		return
	}
	violation := s.violation
	s.applyAllEffects(o)
	s.violation = violation
}

// applyAllEffects applies the remaining effects of an operation.
func (s *State) applyAllEffects(o operation) {
	for o.kind != opNone {
		o = s.applyEffect(o)
	}
}
