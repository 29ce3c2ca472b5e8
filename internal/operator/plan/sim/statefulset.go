package sim

// createSet makes a StatefulSet that is missing, with as many pods as there
// are members for all that is known.
func (w *World) createSet() {
	if !w.set.absent {
		return
	}
	reached := w.reached()
	count := w.highest(func(n *node) bool {
		return n.pod != absent || n.claim != noClaim && n.marked != 0 || reached && n.id != 0
	})
	if count == 0 {
		count = int(w.spec.replicas)
	}
	if w.hibernates() {
		count = 0
	}
	w.makeSet(int8(count))
}

// hibernates reports whether all pods may stop.
func (w *World) hibernates() bool { return w.spec.hibernated && !w.podKeepsClaim() }

func (w *World) makeSet(replicas int8) {
	w.set = statefulSet{replicas: replicas, class: max(1, w.spec.class), size: w.spec.size, config: w.spec.config}
	if w.restore != nil {
		w.change(func(r *replacement) { r.set = r.epoch })
	}
}

func (w *World) resize(o order) {
	if w.set.absent || w.set.replicas != o.from {
		return
	}
	w.set.replicas = o.number
	if o.number == 0 {
		return // hibernation, which a user may have ended a moment ago
	}
	for i := int(o.number); i < ordinals; i++ {
		w.breach(w.nodes[i].voter() && o.from > o.number, "the pod of a voter goes while the list counts it")
	}
}

// recreateStatefulSet deletes the StatefulSet, leaving its pods, and makes it anew.
func (w *World) recreateStatefulSet(o order) order {
	if o.step == 0 {
		if w.set.absent || w.set.replicas != o.number {
			return order{}
		}
		w.set = statefulSet{absent: true}
		if r, ok := w.restore.(replacement); ok && (r.set != r.epoch || r.active() || w.bootstrap.formed == 0) {
			return order{} // it is applied anew for another epoch
		}
		o.step = 1
		return o
	}
	if w.set.absent {
		w.makeSet(o.number)
		w.set.config = o.config
	}
	return order{}
}

func (w *World) scaleByHand(s *steps) {
	if w.set.replicas > 1 && !w.set.absent {
		w.step(s, setScaled, 0, func(w *World) { w.set.replicas = 1 })
	}
}
