package sim

// ensureStatefulSet creates a missing StatefulSet, with enough replicas for all members that the operator can detect.
func (s *State) ensureStatefulSet() {
	if !s.sts.absent {
		return
	}
	hasMemberList := s.canReachQuorum()
	count := s.replicasToCover(func(n *node) bool {
		return n.pod != podAbsent || n.pvc != pvcAbsent && n.markedCluster != 0 || hasMemberList && n.id != 0
	})
	if count == 0 {
		count = int(s.spec.replicas)
	}
	if s.canHibernate() {
		count = 0
	}
	s.createStatefulSet(int8(count))
}

// canHibernate reports whether hibernation is requested and all pods may stop.
func (s *State) canHibernate() bool { return s.spec.hibernated && !s.hasPodOnDeletedPVC() }

func (s *State) createStatefulSet(replicas int8) {
	s.sts = statefulSet{replicas: replicas, class: max(1, s.spec.class), size: s.spec.size, config: s.spec.config}
	if s.restore != nil {
		s.updateRestore(func(r *inPlaceRestore) { r.templateEpoch = r.epoch })
	}
}

func (s *State) scaleStatefulSet(o operation) {
	if s.sts.absent || s.sts.replicas != o.fromReplicas {
		return
	}
	s.sts.replicas = o.number
	if o.number == 0 {
		return // This is hibernation, even if a user has just ended it in the spec.
	}
	for i := int(o.number); i < maxPods; i++ {
		s.recordViolationIf(s.nodes[i].isVoter() && o.fromReplicas > o.number, "the pod of a voter goes while the list counts it")
	}
}

// recreateStatefulSet has two effects: it deletes the StatefulSet without its pods, and creates it again.
func (s *State) recreateStatefulSet(o operation) operation {
	if o.step == 0 {
		if s.sts.absent || s.sts.replicas != o.number {
			return operation{}
		}
		s.sts = statefulSet{absent: true}
		if r, ok := s.restore.(inPlaceRestore); ok && (r.templateEpoch != r.epoch || r.isInProgress() || s.bootstrap.recordedCluster == 0) {
			return operation{} // A later Apply creates the StatefulSet for the other epoch.
		}
		o.step = 1
		return o
	}
	if s.sts.absent {
		s.createStatefulSet(o.number)
		s.sts.config = o.config
	}
	return operation{}
}

func (s *State) addManualScaleDown(out *transitions) {
	if s.sts.replicas > 1 && !s.sts.absent {
		s.addTransition(out, statefulSetScaled, 0, func(s *State) { s.sts.replicas = 1 })
	}
}
