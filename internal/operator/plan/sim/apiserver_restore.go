package sim

// backUpAPIServer takes a backup of the API server. It must be called on the initial state.
func (s *State) backUpAPIServer() {
	s.backedUpReplicas = s.sts.replicas
	for i := range s.nodes {
		s.nodes[i].backedUpMember = s.nodes[i].markedMember
	}
}

// addAPIServerRestore adds the fault that restores the API server from its backup. Kubelets stop the pods that are not
// in the backup and restart the rest. Objects created since the backup are lost with their volumes. A PVC deleted
// since the backup returns without a volume.
//
// The fault is disabled while a learner joins. The record of the join would be lost, and the learner's ID would be
// given to a second volume. Only etcd detects and stops that.
func (s *State) addAPIServerRestore(out *transitions) {
	if s.backedUpReplicas == 0 || s.hasLearner() {
		return
	}
	next, initial := *s, New(int(s.backedUpReplicas))
	next.sts, next.spec = initial.sts, initial.spec
	next.joining, next.validatedConfig, next.backedUpReplicas = joinRecord{}, 0, 0 // The backup is restored at most once.
	for i := range next.nodes {
		next.nodes[i].restoreAPIObjects(i < int(s.backedUpReplicas))
	}
	if next.isRecoverable() && next.isDurable() {
		out.add(apiServerRestored, 0, next)
	}
}

// restoreAPIObjects resets the pod and the PVC to their state in the API server's backup.
func (n *node) restoreAPIObjects(inBackup bool) {
	memberOnly := node{id: n.id, learner: n.learner, started: n.started, idUsed: n.idUsed}
	switch {
	case !inBackup:
		*n = memberOnly
	case n.backedUpMember == 0:
		*n = memberOnly
		n.pod, n.podUID, n.pvc, n.pvcUID = podPending, freshID, pvcBound, freshID
		n.markedMember, n.markedCluster, n.class, n.size, n.volumeLost = freshID, 1, 1, 1, true
	default:
		n.pod, n.podUID, n.clients, n.config, n.nodeDeleted, n.unreachable, n.crashed = podPending, freshID, clientsServed, 0, false, false, false
		n.pvc, n.markedMember, n.markedCluster, n.size, n.expanding = pvcBound, n.backedUpMember, 1, 1, false
	}
}

// addForgottenRestore adds the fault that restores the API server to the time before all in-place restores. It is enabled
// only if those have marked every volume of that time, because an agent that was down gets no mark.
func (s *State) addForgottenRestore(out *transitions) {
	r, _ := s.restore.(inPlaceRestore)
	for _, n := range r.volumes[1].nodes {
		if !r.completed || n.marks&^r.rolledBack == 0 || n.markedCluster == 0 {
			return
		}
	}
	s.addTransition(out, apiServerRestored, 0, (*State).forgetRestores)
}

// forgetRestores resets the record, the StatefulSet and the PVCs to the first epoch, and starts the pods again.
func (s *State) forgetRestores() {
	s.pending, s.recovery = operation{}, survivorRecovery{}
	for i := range s.nodes {
		s.nodes[i].pod = podAbsent
	}

	s.updateRestore(func(r *inPlaceRestore) {
		s.switchEpoch(r, 1)
		lastID := r.lastID
		*r = firstEpoch
		r.lastID, r.forgotten = lastID, true
	})
	s.sts.absent, s.sts.replicas = false, s.spec.replicas
	s.bootstrap.recordedCluster, s.history.recorded = s.bootstrap.activeToken, s.bootstrap.activeToken
}
