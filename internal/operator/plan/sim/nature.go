package sim

import (
	"fmt"
	"strings"
)

// nature are the steps that come by themselves, sooner or later: Kubernetes,
// agents and etcd do their work, and what was out of reach comes back.
func (w *World) nature(s *steps) {
	if w.frozen.ordinal != 0 {
		w.step(s, catchesUp, 0, func(w *World) { w.frozen = frozen{} })
	}
	for i := range w.nodes {
		w.kubernetes(s, i)
		w.process(s, i)
	}
	if w.serves() {
		w.age(s)
		return
	}
	for token := uint8(1); token <= w.bootstrap.grants; token++ {
		w.try(s, forms, int(token), func(w *World) bool { return w.form(token) })
	}
	for i := range w.nodes {
		w.try(s, isElected, i, func(w *World) bool { return w.elect(i) })
	}
}

// kubernetes is what becomes of a pod and its claim.
func (w *World) kubernetes(s *steps, i int) {
	n := &w.nodes[i]
	switch {
	case n.reaches != everybody:
	case n.claim == deleting && (n.pod == absent || n.pod == pending):
		w.nodeStep(s, claimGoes, i, func(n *node) { n.claim = noClaim })
	case n.pod == terminating && !n.nodeGone:
		w.nodeStep(s, podGoes, i, func(n *node) { n.pod = absent })
	case !w.set.absent && i < int(w.set.replicas):
		w.wanted(s, i)
	case !w.set.absent && (n.pod == pending || n.pod == running):
		w.nodeStep(s, isStopped, i, func(n *node) { n.pod = terminating })
	case n.pod == pending && n.claim == bound && !n.stranded:
		w.nodeStep(s, starts, i, w.boot)
	}
	if n.clients == leaving {
		w.nodeStep(s, clientsGo, i, func(n *node) { n.clients = connected })
	}
	if n.growing && n.pod == running {
		w.nodeStep(s, grows, i, func(n *node) { n.growing = false })
	}
}

// wanted is what becomes of a pod that the StatefulSet asks for.
func (w *World) wanted(s *steps, i int) {
	switch n := &w.nodes[i]; {
	case n.pod == absent:
		w.nodeStep(s, getsPod, i, func(n *node) {
			n.pod, n.podUID, n.clients, n.config = pending, fresh, served, w.set.config
			w.claim(n)
		})
	case n.pod == pending && n.claim == noClaim:
		w.nodeStep(s, getsPod, i, w.claim)
	case n.pod == pending && n.claim == bound && !n.stranded:
		w.nodeStep(s, starts, i, w.boot)
	}
}

// boot starts a pod, which mounts the Secret as it is.
func (w *World) boot(n *node) {
	n.pod, n.disk, n.loaded = running, w.authorities.told, w.authorities.told
	n.start()
}

// claim makes the claim of a pod, with an empty volume.
func (w *World) claim(n *node) {
	if n.claim != noClaim {
		return
	}
	n.claim, n.claimUID, n.class, n.size = bound, fresh, w.set.class, w.set.size
	n.volume, n.noted = fresh, false
}

// process is what becomes of a process.
func (w *World) process(s *steps, i int) {
	n := &w.nodes[i]
	w.returns(s, i)
	w.propagateSecret(s, i)
	if n.foreign != own {
		w.declare(s, i)
		return
	}
	if w.bootstrap.retrying && n.refuses() {
		w.unblock(s, i)
	}
	if !n.alive() || !n.holds() {
		return
	}
	if n.copying {
		w.nodeStep(s, isCopied, i, func(n *node) { n.copying, n.bloated = false, false })
	}
	switch {
	case n.token != w.bootstrap.list, w.only == surviving:
	case n.authorized != n.id && !n.removed && w.connected() > 0: // any member that stays tells it
		w.nodeStep(s, learnsRemoval, i, func(n *node) { n.removed = true })
	case !n.up() || !w.serves():
	case !n.started:
		w.nodeStep(s, publishes, i, func(n *node) { n.started = true })
	case n.log != current:
		w.nodeStep(s, replicates, i, func(n *node) {
			if n.learner && n.log == far { // it gets the leader's database
				n.odd = w.nodes[w.leader].odd
			}
			n.log, n.unapplied = current, w.options.Idle && n.log == far
		})
	}
}

// chance is what may happen by itself, and may as well not.
func (w *World) chance(s *steps) {
	for i := range w.nodes {
		if n := &w.nodes[i]; n.nodeGone && n.pod != absent {
			w.nodeStep(s, podIsCollected, i, func(n *node) { n.pod = absent })
		}
	}
	for _, set := range w.quorums() {
		w.try(s, writes, int(set), func(w *World) bool { return w.write(set) })
	}
	if w.only == surviving && w.pending.kind != nothing {
		next := *w
		next.pending = order{}
		s.addOrder(fails, 0, next, w.pending)
	}
	if w.late.kind != nothing {
		next, o := *w, w.late
		next.late = order{}
		next.arrive(o)
		s.addOrder(arrives, 0, next, o)
	}
}

// returns is what was out of reach, or said what is not so, and is as before.
func (w *World) returns(s *steps, i int) {
	n := &w.nodes[i]
	if n.down && !n.nodeGone && !w.stuck {
		w.nodeStep(s, comesBack, i, func(n *node) {
			n.down = false
			n.start()
		})
	}
	if n.reaches != everybody && !w.stuck {
		w.nodeStep(s, isReached, i, func(n *node) { n.reaches = everybody })
	}
	if n.hidden && !w.stuck {
		w.nodeStep(s, isReached, i, func(n *node) { n.hidden = false })
	}
	if int(w.liar) == i+1 {
		w.step(s, isHonest, i, func(w *World) { w.liar = 0 })
	}
}

// unblock is a person who does what the condition says, where a failed bootstrap cannot be wiped.
func (w *World) unblock(s *steps, i int) {
	if strings.Contains(w.Decide(false).Message, "Delete the PVC of "+string(names[i])+", then its pod") {
		w.nodeStep(s, isGivenBack, i, func(n *node) { n.claim, n.pod = deleting, terminating })
	}
}

// declare is a person who does what the condition says, where a claim has another's volume.
func (w *World) declare(s *steps, i int) {
	self := w.refAt(i)
	advised := self.id != 0 && w.spec.replace != self && strings.Contains(w.Decide(false).Message, "replace="+self.memberID().String())
	if advised {
		w.step(s, isDeclared, i, func(w *World) { w.spec.replace = self })
	}
	if n := &w.nodes[i]; n.id == 0 && n.claim == bound && strings.Contains(w.Decide(false).Message, fmt.Sprintf("Delete PVC %q ", claimNames[1][i])) {
		w.nodeStep(s, isGivenBack, i, func(n *node) { n.claim = deleting })
	}
}
