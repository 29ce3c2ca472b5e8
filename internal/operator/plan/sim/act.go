package sim

import (
	"math/bits"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// do carries out the next effect of an order and returns what is left of it.
// It does what internal/operator/act documents, with the preconditions that act, the
// API server, agents and etcd check at that moment; an effect that is refused
// ends the order.
func (w *World) do(o order) order {
	if o.kind >= grant {
		return w.doRare(o)
	}
	switch o.kind {
	case apply:
		w.createSet()
	case resize:
		w.resize(o)
	case recreateStatefulSet:
		return w.recreateStatefulSet(o)
	case confirm, markVolumes, expandVolumes, leaveService, joinService, recreate:
		return w.each(o)
	case addLearner:
		w.addLearner(int(o.at))
	case authorizeLearner:
		if o.step == 0 {
			w.joining = joining{ref{o.at, o.id}, o.volume}
			o.step = 1
			return o
		}
		w.join(o)
	case promote:
		w.promote(int(o.at), o.id)
	case moveLeader:
		w.moveLeader(ref{o.at, o.id}, o.to)
	case removeMember:
		w.removeMember(o)
	case disarm:
		w.disarm(o)
	case writeNoOp:
		w.writeNoOp()
	case compareKeys:
		w.compareKeys()
	case issue, rotate:
		w.replaceAuthorities(o)
	case deleteStaleClaim:
		return w.deleteStaleClaim(o)
	default:
		w.doPod(o)
	}
	return order{}
}

// doRare does what belongs to a bootstrap or a restore.
func (w *World) doRare(o order) order {
	switch {
	case o.kind <= recordFormed:
		w.record(o)
	case o.members != 0 && o.kind != supersede:
		return w.each(o)
	case w.restore == nil:
		return w.recover(o)
	default:
		w.change(func(r *replacement) { w.replace(r, o) })
	}
	return order{}
}

func (w *World) removeMember(o order) {
	if n := &w.nodes[o.at]; n.says() && n.foreign != own {
		n.markedForeign = true
	}
	w.remove(int(o.at), o.id)
}

func (w *World) replaceAuthorities(o order) {
	switch {
	case o.kind == issue:
		w.authorities.told = w.authorities.stage
	case w.authorities.stage == o.config && o.config < rotated:
		w.authorities.stage++
	}
}

// doPod is what is done to one pod, or to the template of all.
func (w *World) doPod(o order) {
	switch n := &w.nodes[o.at]; o.kind {
	case disconnectClients:
		w.disconnectClients(o)
	case validate:
		w.validated = o.config + 1
	case updateTemplate:
		if !w.set.absent && !w.options.Refuses {
			w.set.config = o.config
		}
	case restart:
		w.restart(o)
	case defragment:
		w.defragment(o)
	case forceDeletePod:
		if n.nodeGone && n.podUID == o.podUID {
			n.pod = absent
		}
	}
}

// each does one of the members of an order.
func (w *World) each(o order) order {
	i := bits.TrailingZeros8(o.members)
	n := &w.nodes[i]
	switch seen := n.claimUID == o.claimUID && n.podUID == o.podUID; {
	case o.kind == markUniqueWrites:
		n.noted = n.claim != noClaim
	case o.kind >= grant || o.kind == confirm:
		if n.says() {
			w.tell(o, i)
		}
	case o.several() || seen:
		w.one(o, n)
	}
	o.members &^= 1 << i
	if o.members == 0 {
		return order{}
	}
	return o
}

func (w *World) one(o order, n *node) {
	switch o.kind {
	case markVolumes:
		w.mark(o, n)
	case expandVolumes:
		if size := uint8(o.number); n.claim != noClaim && n.size < size && !w.options.Refuses {
			n.size, n.growing = size, true
		}
	case leaveService:
		if n.pod != absent && n.clients == served {
			n.clients = leaving
		}
	case joinService:
		w.breach(n.copying, "clients are sent to a member that copies its database")
		n.clients = served
	case recreate:
		if n.pod == pending || n.says() && (n.refuses() || !n.holds()) {
			n.pod = terminating
		}
	}
}

// mark gives way only to the member that the list shows in its place. Where the agent does
// not answer the claim gets the cluster alone.
func (w *World) mark(o order, n *node) {
	known := n.says() && n.authorized != 0 && n.token == o.token
	switch {
	case n.claim != bound, n.marked != 0 && n.marked != o.token && !known:
	case known && n.mark != 0 && n.mark != n.authorized && (!w.reached() || n.id != n.authorized):
	case known:
		n.marked, n.mark = o.token, n.authorized
	default:
		n.marked = o.token
	}
}

// restart is an eviction, which the budget allows or not: it counts who is
// ready, of the voters that there are or shall be.
func (w *World) restart(o order) {
	n := &w.nodes[o.at]
	if n.podUID != o.podUID || n.pod != running && n.pod != pending {
		return
	}
	others := w.voters(func(i int, _ *node) bool { return i != int(o.at) && w.ready(i) })
	voters := max(w.size(), int(w.spec.replicas))
	if voters > 1 && !etcd.HasQuorum(others, voters) {
		return
	}
	n.pod = terminating
}

// defragment is the agent's part: it refuses while it leads others.
func (w *World) defragment(o order) {
	n := &w.nodes[o.at]
	leads := w.leader == o.at && w.size() > 1
	if n.podUID == o.podUID && n.id == o.id && n.voter() && n.up() && !n.hidden && !leads && n.bloated { // one that comes late begins no second one
		n.copying = true
	}
}

// ready is what the kubelet finds.
func (w *World) ready(i int) bool {
	n := &w.nodes[i]
	return n.voter() && n.up() && n.joined && w.serves() && w.alarm.id == 0
}

// join is the agent's part: it refuses another volume, data, and another
// identity than it was once given.
func (w *World) join(o order) bool {
	n := &w.nodes[o.at]
	if !n.says() || n.volume != o.volume || n.data != empty || n.authorized != 0 && n.authorized != o.id {
		return false
	}
	w.breach(n.id == o.id && n.bootstrapped && n.authorized != o.id, "an ID goes to a second volume")
	n.bootstrapped = n.bootstrapped || n.id == o.id
	n.authorized, n.data, n.log, n.unapplied = o.id, data, far, false
	n.token, n.told = w.bootstrap.list, true
	return true
}

// disarm ends the alarm that names a member.
func (w *World) disarm(o order) {
	if w.reached() && w.alarm == (ref{o.at, o.id}) {
		w.alarm = ref{}
	}
}

// disconnectClients sends the clients of a member that is withdrawn away.
func (w *World) disconnectClients(o order) {
	if n := &w.nodes[o.at]; n.podUID == o.podUID && n.up() && !n.hidden && n.clients == connected {
		n.clients = gone
	}
}

// deleteStaleClaim asks the list again, deletes a claim that it counts no member on, and
// then the pod. Time passes in between: the claim must be as it was read.
func (w *World) deleteStaleClaim(o order) order {
	n := &w.nodes[o.at]
	switch o.step {
	case 0:
		other := n.claim != noClaim && n.claimUID != o.claimUID || n.pod != absent && n.podUID != o.podUID
		if !w.reached() || n.id != 0 || other {
			return order{}
		}
		o.id = n.mark
	case 1:
		if n.claim != noClaim && n.claimChanged(o) {
			return order{}
		}
		w.breach(n.id != 0 && n.authorized == n.id, "a claim is deleted whose volume holds a member that the list counts")
		if n.claim != noClaim {
			n.claim = deleting
		}
	default:
		if n.pod != absent && n.podUID == o.podUID {
			n.pod = terminating
		}
		return order{}
	}
	o.step++
	return o
}

// claimChanged reports whether a claim is not as an order has read it. One is annotated before its volume joins.
func (n *node) claimChanged(o order) bool {
	return n.claimUID != o.claimUID || n.mark != o.id || n.learner && n.id != 0 && n.authorized == n.id
}

// breach notes the first promise that is broken.
func (w *World) breach(broken bool, what Breach) {
	if broken && w.broken == "" {
		w.broken = what
	}
}

// Breach says which promise a step broke; empty for none.
type Breach string
