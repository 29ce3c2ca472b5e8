package sim

// specChanges are what a user may do to the spec; each costs a change.
func (w *World) specChanges(s *steps) {
	if w.changes == 0 || w.only != whole {
		return
	}
	next := *w
	next.changes--
	next.sizeChanges(s)
	if next.options.Rotates && !next.authorities.asked {
		next.step(s, rotates, 0, func(w *World) { w.authorities.asked = true })
	}
	if next.spec.hibernated {
		next.step(s, wakes, 0, func(w *World) { w.spec.hibernated = false })
	} else {
		next.step(s, hibernates, 0, func(w *World) { w.spec.hibernated = true })
	}
	if next.spec.paused {
		next.step(s, resumes, 0, func(w *World) { w.spec.paused = false })
	} else {
		next.step(s, pauses, 0, func(w *World) { w.spec.paused = true })
	}
	for i := range next.nodes {
		if n := &next.nodes[i]; next.options.Bloats && n.voter() && n.holds() && !n.bloated {
			next.nodeStep(s, bloats, i, func(n *node) { n.bloated = true })
		}
		if r := w.refAt(i); r.id != 0 && w.spec.replace != r {
			next.step(s, replaces, i, func(w *World) { w.spec.replace = r })
		}
	}
}

// sizeChanges change how many members there are, and on what volumes.
func (w *World) sizeChanges(s *steps) {
	for _, replicas := range []int8{1, 3, 5} {
		if replicas != w.spec.replicas && int(replicas) <= max(w.options.Members, w.options.Limit) {
			w.step(s, scales, int(replicas), func(w *World) { w.spec.replicas = replicas })
		}
	}
	for _, class := range []uint8{1, 2} {
		if class != w.spec.class && (w.spec.class != 0 || class == 2) {
			w.step(s, changesClass, int(class), func(w *World) { w.spec.class = class })
		}
	}
	for _, config := range []uint8{0, 1, badConfig} {
		if config != w.spec.config && int(config) < w.options.Configs {
			w.step(s, changesConfig, int(config), func(w *World) { w.spec.config = config })
		}
	}
	if w.spec.size == 1 {
		w.step(s, growsSpec, 2, func(w *World) { w.spec.size = 2 })
	}
}
