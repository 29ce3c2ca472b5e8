package sim

// backUp is a backup of the API server as it is at the beginning.
func (w *World) backUp() {
	w.backedUp = w.set.replicas
	for i := range w.nodes {
		w.nodes[i].saved = w.nodes[i].mark
	}
}

// rewind restores the API server from its backup. Kubelets end the pods that it does not know,
// and start those that it knows anew. What was made since is gone with its volumes; a claim that
// was deleted since comes back without one. Not while a learner joins: that would be forgotten,
// and its ID go to a second volume. Only etcd notices that, and ends it.
func (w *World) rewind(s *steps) {
	if w.backedUp == 0 || w.hasLearner() {
		return
	}
	next, then := *w, New(int(w.backedUp))
	next.set, next.spec = then.set, then.spec
	next.joining, next.validated, next.backedUp = joining{}, 0, 0 // once
	for i := range next.nodes {
		next.nodes[i].rewind(i < int(w.backedUp))
	}
	if next.recoverable() && next.safe() {
		s.add(rewound, 0, next)
	}
}

// rewind gives an ordinal what the backup knows of it.
func (n *node) rewind(known bool) {
	listed := node{id: n.id, learner: n.learner, started: n.started, bootstrapped: n.bootstrapped}
	switch {
	case !known:
		*n = listed
	case n.saved == 0:
		*n = listed
		n.pod, n.podUID, n.claim, n.claimUID, n.mark, n.marked, n.class, n.size, n.stranded = pending, fresh, bound, fresh, fresh, 1, 1, 1, true
	default:
		n.pod, n.podUID, n.clients, n.config, n.nodeGone, n.hidden, n.down = pending, fresh, served, 0, false, false, false
		n.claim, n.mark, n.marked, n.size, n.growing = bound, n.saved, 1, 1, false
	}
}
