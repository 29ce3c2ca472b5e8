package sim

import "github.com/quorate/quorate/internal/lib/etcd"

// deleteClaims is kubectl delete pvc --all. A pod that runs keeps its claim, so that all data is there
// until somebody stops pods. That may be a fault too: then no write is promised any more.
func (w *World) deleteClaims(s *steps) {
	if !w.options.Deletes || !w.some(func(n *node) bool { return n.claim == bound }) {
		return
	}
	w.step(s, claimsDeleted, 0, func(w *World) {
		w.excused = true
		for i := range w.nodes {
			if n := &w.nodes[i]; n.claim == bound {
				n.claim = deleting
			}
		}
	})
}

// deleteClaim deletes one claim, however many others are lost.
func (w *World) deleteClaim(s *steps, i int) {
	if w.options.Deletes && w.nodes[i].claim == bound {
		w.step(s, claimDeleted, i, func(w *World) { w.nodes[i].claim, w.excused = deleting, true })
	}
}

// copies are the voters whose data is left once Kubernetes has stopped all pods that are to stop.
type copies struct {
	// all of them; those with the right keys; those with every acknowledged write.
	all, right, current int
}

func (w *World) dataLeft() (c copies) {
	for i := range w.nodes {
		n := &w.nodes[i]
		stops := !w.set.absent && i >= int(w.set.replicas)
		if !n.voter() || !n.able() || n.claim != bound && stops {
			continue
		}
		c.all++
		if !n.odd {
			c.right++
		}
		if n.log == current {
			c.current++
		}
	}
	return c
}

// judgeLoss does an order on trial, and looks at what is left of the data. What happens between a decision
// and its effect is nobody's fault.
func (w *World) judgeLoss(o order) Breach {
	switch o.kind {
	case apply, resize, removeMember, deleteStaleClaim, recreate, restart, forceDeletePod, deleteLostMember:
	default:
		return ""
	}
	if n := &w.nodes[o.at]; o.kind == deleteLostMember && n.named || o.kind == removeMember && w.spec.replace == (ref{o.at, n.id}) {
		return "" // a person has given that data up
	}
	next := *w
	next.finish(o)
	switch before, after := w.dataLeft(), next.dataLeft(); {
	case before.right > 0 && after.right == 0:
		return "the last copy of the right keys is destroyed"
	case before.current > 0 && after.current == 0:
		return "the last copy of an acknowledged write is destroyed"
	default:
		return when(etcd.HasQuorum(before.all, w.size()) && !etcd.HasQuorum(after.all, next.size()), "the data of a quorum is destroyed")
	}
}
