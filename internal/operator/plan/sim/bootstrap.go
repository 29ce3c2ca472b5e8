package sim

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// bootstrap is how the cluster forms: what the record says of it, and what has come of it.
// Grants are numbered as they are made. The number is the token, and names the cluster that
// forms under it.
type bootstrap struct {
	grants uint8
	// list is the grant whose members have found each other: the member list is theirs.
	list uint8
	// wrote: a client was served.
	wrote bool
	// formed is the cluster that the record names, named are all that it ever did, by bit.
	formed, named uint8
	// token and volumes are the grant that the record shows. retrying: it has failed.
	token    uint8
	volumes  [ordinals]uint8
	retrying bool
}

// formedLongAgo is the bootstrap of a cluster of which no volume waits any more.
var formedLongAgo = bootstrap{grants: 1, list: 1, wrote: true, formed: 1, named: 1 << 1}

// unform makes it a cluster that was just applied, and whose pods have come up.
func (w *World) unform() {
	w.bootstrap = bootstrap{}
	for i := range w.nodes {
		if n := &w.nodes[i]; n.pod == running {
			*n = node{pod: running, podUID: 1, claim: bound, claimUID: 1, class: 1, size: 1, volume: 1}
		}
	}
}

// runsUnder reports whether the ordinal's etcd runs as a member of the cluster of that token.
func (n *node) runsUnder(token uint8) bool {
	return n.token == token && n.alive() && n.data == data && !n.refuses()
}

// form lets the members of a grant find each other for the first time: from then on the
// member list is theirs.
func (w *World) form(token uint8) bool {
	count := w.count(func(n *node) bool { return n.runsUnder(token) })
	if token == w.bootstrap.list || !etcd.HasQuorum(count, int(w.spec.replicas)) {
		return false
	}
	w.breach(w.remembersOther(token), "a second cluster has a quorum beside one that was recorded, or served")
	w.bootstrap.list, w.bootstrap.wrote, w.leader = token, false, nobody
	for i := range w.nodes {
		n := &w.nodes[i]
		n.id, n.learner, n.started, n.bootstrapped = 0, false, false, false
		switch {
		case i >= int(w.spec.replicas):
		case n.token == token:
			n.id, n.started, n.bootstrapped = n.authorized, n.runsUnder(token), true
		default:
			n.id = fresh
		}
		if n.started && w.leader == nobody {
			w.leader = int8(i)
		}
	}
	return true
}

// remembersOther reports whether anything still shows that another cluster was recorded, or served.
func (w *World) remembersOther(token uint8) bool {
	if w.bootstrap.formed != 0 && w.bootstrap.formed != token {
		return true
	}
	return w.some(func(n *node) bool {
		return n.marked != 0 && n.marked != token || n.told && n.token != token
	})
}

// record writes what an order says of the bootstrap: all at once. Like act it looks at the
// claims before; what agents say may have changed since it asked them.
func (w *World) record(o order) {
	b := &w.bootstrap
	marked := w.some(func(n *node) bool { return n.marked != 0 })
	if (o.kind == grant || o.kind == failBootstrap) && (b.formed != 0 || marked) {
		return
	}
	switch o.kind {
	case grant:
		b.grants++
		b.token, b.volumes, b.retrying = b.grants, o.volumes, false
	case resume, failBootstrap:
		b.token, b.volumes, b.retrying = o.token, o.volumes, o.kind == failBootstrap
	case forgetBootstrap:
		b.forgetGrant()
	case recordFormed:
		b.formed = o.token
		b.named |= 1 << o.token
	}
}

// tell is one request to the agent of an ordinal.
func (w *World) tell(o order, i int) {
	switch n := &w.nodes[i]; o.kind {
	case authorize:
		w.authorize(o, i)
	case confirm:
		w.confirm(o, n)
	case halt:
		w.halt(o, n)
	default:
		w.discard(o, n)
	}
}

// authorize is the agent's part: it takes the volume that was granted, unless that belongs to
// another cluster already.
func (w *World) authorize(o order, i int) {
	n := &w.nodes[i]
	if n.volume != o.volumes[i] || n.holds() || n.told || n.token != 0 && n.token != o.token {
		return
	}
	if n.token == 0 {
		n.authorized, n.log = fresh, current
		if w.bootstrap.list == o.token && n.id != 0 && !n.learner { // the cluster has formed without it
			n.authorized, n.bootstrapped = n.id, true
			if w.bootstrap.wrote {
				n.log = far
			}
		}
	}
	n.token, n.founder, n.data = o.token, true, data
	n.alone = w.only == telling && o.volumes[1] == 0 // explorations begin with New(1) for that
}

// confirm tells an agent that its cluster is formed: from then on it serves clients.
func (w *World) confirm(o order, n *node) {
	if n.token == o.token && n.data != empty && n.data != unstarted {
		n.told = true
		w.breach(w.bootstrap.named&(1<<n.token) == 0, "clients are served by a cluster that was not recorded")
	}
}

// discard wipes what a bootstrap that has failed left on a volume. The agent refuses where
// clients were served; it should never be asked.
func (w *World) discard(o order, n *node) {
	if n.token != o.token {
		return
	}
	wrote := w.bootstrap.wrote && n.token == w.bootstrap.list && n.log != far
	w.breach(n.told, "a volume of a formed cluster is told to wipe itself")
	w.breach(wrote, "a volume with a client's write is told to wipe itself")
	if !n.told && !wrote {
		n.wiped()
	}
}

// wiped is a volume with nothing on it.
func (n *node) wiped() {
	n.data, n.authorized, n.token, n.founder, n.told = empty, 0, 0, false, false
	n.halted, n.survived, n.odd, n.hashes = false, false, false, [comparisons]hash{}
	n.alone, n.removed, n.log, n.unapplied, n.foreign, n.whole = false, false, far, false, own, 0
}

// forget is a record that is lost.
func (b *bootstrap) forget() {
	b.formed = 0
	b.forgetGrant()
}

func (b *bootstrap) forgetGrant() { b.token, b.volumes, b.retrying = 0, [ordinals]uint8{}, false }

// view is the record's grant as the planner sees it.
func (b *bootstrap) view() *state.Bootstrap {
	if b.token == 0 {
		return nil
	}
	bootstrap := &state.Bootstrap{Token: tokens[b.token], Discarding: b.retrying}
	for i, v := range b.volumes {
		if v != 0 {
			bootstrap.Members = append(bootstrap.Members, state.BootstrapMember{Name: names[i], VolumeID: volumeIDs[i][v]})
		}
	}
	return bootstrap
}

// simplify forgets what does not matter to a cluster that only forms: who leads, and who has
// led before. A member whose claim is deleted hands leadership over, so there it does.
func (w *World) simplify() {
	serves := w.serves()
	if !w.some(func(n *node) bool { return n.claim == deleting }) {
		w.leader = nobody
	}
	for i := range w.nodes {
		n := &w.nodes[i]
		n.joined = serves && n.up() && n.started
		if n.joined && w.leader == nobody {
			w.leader = int8(i)
		}
		if n.log == far && n.holds() {
			n.log = behind
		}
	}
}

// settle forgets a grant of which no volume waits any more, since no rule asks for it then.
func (w *World) settle() {
	b := &w.bootstrap
	if w.only == telling || b.formed == 0 || b.formed != b.list || w.some(func(n *node) bool { return n.id != 0 && !n.started || n.token != 0 && !n.told }) {
		return
	}
	b.forgetGrant()
	for i := range w.nodes {
		w.nodes[i].founder = false
	}
}

// bootstrapOrder is an action of a bootstrap as an order. What agents are told is as the
// record says at that moment: act checks its resourceVersion.
func (w *World) bootstrapOrder(o order, a action.Action) order {
	granted := func(token string, members []state.BootstrapMember) {
		o.token = tokenNumber(token)
		for _, m := range members {
			o.volumes[ordinal(m.Name)] = volumeNumber(m.VolumeID)
		}
	}
	switch a := a.(type) {
	case action.BeginBootstrap:
		granted("", a.Members)
	case action.ResumeBootstrap:
		granted(a.Token, a.Members)
	case action.FailBootstrap:
		granted(a.Token, a.Members)
	case action.RecordFormed:
		o.token = tokenOf(a.ClusterID)
	case action.AuthorizeVolumes:
		o.members, o.token, o.volumes = maskOf(a.Members), w.bootstrap.token, w.bootstrap.volumes
	case action.ConfirmFormed:
		o.members, o.token = maskOf(a.Members), w.bootstrap.formed
	case action.DiscardBootstrap:
		o.members, o.token = maskOf(a.Members), w.bootstrap.token
	}
	return o
}
