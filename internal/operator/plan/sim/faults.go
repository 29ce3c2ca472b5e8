package sim

// faultsOf are the steps that cost one fault each. Volumes are lost only as
// far as the rest is still a quorum that holds every write: what is beyond
// that is beyond any promise.
func (w *World) faultsOf(s *steps) {
	if w.faults == 0 {
		return
	}
	next := *w
	next.faults--
	switch w.only {
	case forming:
		next.bootstrapFaults(s)
		return
	case surviving:
		next.survivorFaults(s)
		return
	case restoring:
		next.replacementFaults(s)
		return
	case whole:
	}
	for i := range w.nodes {
		next.podFaults(s, i)
		next.volumeFaults(s, i)
		next.flip(s, i)
	}
	next.deleteClaims(s)
	next.operatorFaults(s)
	next.rewind(s)
	next.scaleByHand(s)
	if next.options.Copies {
		next.try(s, unmarked, 0, func(w *World) bool {
			taken := false
			for i := 1; i < len(w.nodes); i++ {
				taken = taken || w.nodes[i].mark != 0
				w.nodes[i].mark, w.nodes[i].marked = 0, 0
			}
			return taken
		})
	}
	if !next.set.absent {
		next.step(s, setDeleted, 0, func(w *World) { // and its pods with it
			w.set = statefulSet{absent: true}
			for i := range w.nodes {
				if n := &w.nodes[i]; n.pod != absent {
					n.pod = terminating
				}
			}
		})
	}
}

func (w *World) podFaults(s *steps, i int) {
	n := &w.nodes[i]
	if n.alive() {
		w.crash(s, i)
		w.nodeStep(s, podDeleted, i, func(n *node) { n.pod = terminating })
		w.nodeStep(s, podForced, i, func(n *node) { n.pod, n.written = absent, n.holds() && !n.refuses() })
		if w.options.Lies && w.liar == 0 && n.up() {
			w.step(s, saysWrong, i, func(w *World) { w.liar = int8(i + 1) })
		}
		if !n.hidden {
			w.nodeStep(s, unreached, i, func(n *node) { n.hidden = true })
		}
	}
	if n.pod == running && !n.nodeGone {
		w.nodeStep(s, nodeReplaced, i, func(n *node) { n.nodeGone = true })
	}
	if w.pending.kind == nothing {
		w.freeze(s, i)
	}
}

func (w *World) crash(s *steps, i int) {
	if w.nodes[i].alive() {
		w.nodeStep(s, crashes, i, func(n *node) { n.down = true })
	}
}

// freeze has the operator see an ordinal as it is now when it decides next.
func (w *World) freeze(s *steps, i int) {
	if n := &w.nodes[i]; w.frozen.ordinal == 0 && n.exists() {
		w.step(s, freezes, i, func(w *World) { w.frozen = frozen{int8(i + 1), int(w.leader) == i, w.nodes[i]} })
	}
}

func (w *World) volumeFaults(s *steps, i int) {
	n := &w.nodes[i]
	if n.pod == running && !n.nodeGone {
		w.lose(s, nodeDeleted, i, func(n *node) { n.nodeGone, n.stranded, n.hidden = true, true, false })
	}
	if n.claim == noClaim {
		return
	}
	if w.deleteClaim(s, i); n.claim == bound && !w.options.Deletes {
		w.lose(s, claimDeleted, i, func(n *node) { n.claim = deleting })
	}
	if n.stranded || n.data == empty {
		return
	}
	w.lose(s, volumeEmptied, i, func(n *node) {
		n.wiped()
		n.volume, n.down = fresh, n.pod == running
	})
	if w.options.Copies && n.data == data && n.foreign == own {
		w.lose(s, volumeOfPeer, i, func(n *node) { n.getsVolume(ofPeer) })
		w.lose(s, volumeOfOthers, i, func(n *node) { n.getsVolume(ofOtherCluster) })
	}
	if n.data == data {
		w.lose(s, volumeCorrupted, i, func(n *node) { n.data, n.log, n.unapplied, n.down = corrupt, far, false, n.pod == running })
	}
	if n.voter() && n.up() && w.alarm.id == 0 && w.size() > 2 {
		w.lose(s, dataDiverges, i, func(n *node) { n.data = diverged })
	}
}

// getsVolume gives a claim the volume of another pod.
func (n *node) getsVolume(whose owner) {
	n.volume, n.authorized, n.foreign, n.log, n.unapplied, n.down = fresh, fresh, whose, far, false, n.pod == running
}

// lose adds a step that costs an ordinal's data.
func (w *World) lose(s *steps, v verb, i int, change func(*node)) {
	next := *w
	change(&next.nodes[i])
	if v == dataDiverges {
		next.alarm = next.refAt(i)
	}
	after := next
	for k := range after.nodes {
		if n := &after.nodes[k]; n.claim == deleting {
			n.pod = absent // the data goes with the pod
		}
	}
	if !after.recoverable() || !after.safe() {
		if !w.options.Beyond {
			return
		}
		next.excused = true
	}
	s.add(v, i, next)
}

// operatorFaults are the ways in which an operator fails in the middle of what
// it has decided. One that did all and lost the reply is one that acts: it
// remembers nothing.
func (w *World) operatorFaults(s *steps) {
	o := w.pending
	if o.kind == nothing {
		return
	}
	next := *w
	next.pending = order{}
	if w.only != surviving { // where that costs nothing: see chance
		s.addOrder(fails, 0, next, o)
	}
	if next.late.kind == nothing && !w.fleeting(o) {
		hung := next
		hung.late = o
		if w.only == surviving && o.members != 0 {
			hung.late.members = o.members & -o.members // they are asked one after the other
		}
		s.addOrder(hangs, 0, hung, o)
	}
	if o.kind == authorizeLearner && o.step > 0 {
		short := next
		if n := &short.nodes[o.at]; short.join(o) {
			n.data, n.down = empty, true // authorized, and nothing laid
			s.add(isCutShort, int(o.at), short)
		}
	}
	if w.only == forming && o.several() {
		w.reachesSome(s)
		return
	}
	if rest := next.do(o); rest.kind != nothing {
		s.addOrder(dies, 0, next, o)
	}
}

// arrive is a message that comes late. The agents' guards refuse what has no place any more:
// it was right when it was sent.
func (w *World) arrive(o order) {
	if !o.several() {
		w.do(o)
		return
	}
	broken := w.broken
	w.finish(o)
	w.broken = broken
}

// finish does all that is left of an order.
func (w *World) finish(o order) {
	for o.kind != nothing {
		o = w.do(o)
	}
}
