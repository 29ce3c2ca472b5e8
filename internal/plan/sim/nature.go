package sim

import (
	"fmt"
	"strings"
)

// nature are the steps that come by themselves, sooner or later: Kubernetes,
// agents and etcd do their work, and what was out of reach comes back.
func (w *World) nature(s *steps) {
	if w.frozen.ordinal != 0 {
		next := *w
		next.frozen = frozen{}
		s.add(catchesUp, 0, next)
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
	set := func(v verb, change func(*node)) {
		next := *w
		change(&next.nodes[i])
		s.add(v, i, next)
	}
	switch {
	case n.reaches != everybody:
	case n.claim == deleting && (n.pod == absent || n.pod == pending):
		set(claimGoes, func(n *node) { n.claim = noClaim })
	case n.pod == terminating && !n.nodeGone:
		set(podGoes, func(n *node) { n.pod = absent })
	case !w.set.absent && i < int(w.set.replicas):
		w.wanted(n, set)
	case !w.set.absent && (n.pod == pending || n.pod == running):
		set(isStopped, func(n *node) { n.pod = terminating })
	case n.pod == pending && n.claim == bound && !n.stranded:
		set(starts, w.boot)
	}
	if n.clients == leaving {
		set(clientsGo, func(n *node) { n.clients = connected })
	}
	if n.growing && n.pod == running {
		set(grows, func(n *node) { n.growing = false })
	}
}

// wanted is what becomes of a pod that the StatefulSet asks for.
func (w *World) wanted(n *node, set func(verb, func(*node))) {
	switch {
	case n.pod == absent:
		set(getsPod, func(n *node) {
			n.pod, n.podUID, n.clients, n.config = pending, fresh, welcome, w.set.config
			w.claim(n)
		})
	case n.pod == pending && n.claim == noClaim:
		set(getsPod, w.claim)
	case n.pod == pending && n.claim == bound && !n.stranded:
		set(starts, w.boot)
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
	w.delivery(s, i)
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
		w.try(s, isCopied, i, func(w *World) bool { w.nodes[i].copying, w.nodes[i].bloated = false, false; return true })
	}
	switch {
	case n.token != w.bootstrap.list, w.only == surviving:
	case n.authorized != n.id && !n.removed && w.connected() > 0: // any member that stays tells it
		w.try(s, learnsRemoval, i, func(w *World) bool { w.nodes[i].removed = true; return true })
	case !n.up() || !w.serves():
	case !n.started:
		w.try(s, publishes, i, func(w *World) bool { w.nodes[i].started = true; return true })
	case n.log != current:
		w.try(s, replicates, i, func(w *World) bool {
			n := &w.nodes[i]
			if n.learner && n.log == far { // it gets the leader's database
				n.odd = w.nodes[w.leader].odd
			}
			n.log, n.unapplied = current, w.options.Idle && n.log == far
			return true
		})
	}
}

// chance is what may happen by itself, and may as well not.
func (w *World) chance(s *steps) {
	for i := range w.nodes {
		if n := &w.nodes[i]; n.nodeGone && n.pod != absent {
			w.try(s, podIsCollected, i, func(w *World) bool { w.nodes[i].pod = absent; return true })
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
		w.try(s, comesBack, i, func(w *World) bool {
			w.nodes[i].down = false
			w.nodes[i].start()
			return true
		})
	}
	if n.reaches != everybody && !w.stuck {
		w.try(s, isReached, i, func(w *World) bool { w.nodes[i].reaches = everybody; return true })
	}
	if n.hidden && !w.stuck {
		w.try(s, isReached, i, func(w *World) bool { w.nodes[i].hidden = false; return true })
	}
	if int(w.liar) == i+1 {
		w.try(s, isHonest, i, func(w *World) bool { w.liar = 0; return true })
	}
}

// unblock is a person who does what the condition says, where a failed bootstrap cannot be wiped.
func (w *World) unblock(s *steps, i int) {
	if strings.Contains(w.Decide(false).Message, "Delete the PVC of "+string(names[i])+", then its pod") {
		w.try(s, isGivenBack, i, func(w *World) bool { w.nodes[i].claim, w.nodes[i].pod = deleting, terminating; return true })
	}
}

// declare is a person who does what the condition says, where a claim has another's volume.
func (w *World) declare(s *steps, i int) {
	self := ref{int8(i), w.nodes[i].id}
	advised := self.id != 0 && w.spec.replace != self && strings.Contains(w.Decide(false).Message, "replace="+self.memberID().String())
	if advised {
		w.try(s, isDeclared, i, func(w *World) bool { w.spec.replace = self; return true })
	}
	if n := &w.nodes[i]; n.id == 0 && n.claim == bound && strings.Contains(w.Decide(false).Message, fmt.Sprintf("Delete PVC %q ", claimNames[i])) {
		w.try(s, isGivenBack, i, func(w *World) bool { w.nodes[i].claim = deleting; return true })
	}
}
