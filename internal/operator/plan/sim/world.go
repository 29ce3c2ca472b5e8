package sim

import "github.com/quorate/quorate/internal/lib/etcd"

// ordinals is how many pods a world can hold: five members and one that surges.
const ordinals = 6

// World is everything that decisions depend on, and what they bring about.
// Member IDs, volumes, claims and pods are numbered for each ordinal by
// itself, as far as anything remembers them; zero is none.
type World struct {
	plain
	// restore is a replacement where backups are restored; nil elsewhere.
	restore any
	// options are the same in all worlds of an exploration, and so no part of the hash.
	options *Options
}

// plain is what all worlds have. It holds no pointer, so that it is hashed where it lies.
type plain struct {
	faults  int8 // left
	changes int8 // of the spec, left
	// validated is the revision, and one more, that was found to be good.
	validated   uint8
	due         bool // the last comparison is a day old
	backedUp    int8 // members that the API server's backup knows; zero: there is none
	authorities authorities
	nodes       [ordinals]node
	leader      int8 // ordinal, or nobody
	// alarm is the member that a CORRUPT alarm names.
	alarm ref
	// liar is one more than the ordinal whose agent says what is not so; zero: none does.
	liar      int8
	set       statefulSet
	spec      spec
	bootstrap bootstrap
	recovery  recovery
	only      scope
	// joining is what the record says of the last learner that was authorized.
	joining joining
	pending order // decided by the operator, not done yet
	late    order // sent by an operator that died; may arrive some day
	frozen  frozen
	// stuck: what is out of reach stays so.
	stuck bool
	// excused: faults alone took more than a quorum survives. From then on
	// nothing can be promised about writes.
	excused bool
	broken  Breach
}

// nobody leads.
const nobody = -1

type statefulSet struct {
	absent   bool
	replicas int8
	class    uint8
	size     uint8
	config   uint8
}

type spec struct {
	replicas   int8
	hibernated bool
	paused     bool
	class      uint8 // zero: any
	size       uint8
	config     uint8
	replace    ref
}

// What members are started with, by revisions: the first two are good, with the
// last etcd does not start.
const (
	badConfig = 2
	configs   = 3
)

// ref is a member by ordinal and number.
type ref struct {
	ordinal int8
	id      uint8
}

// refAt is the member that the list has at an ordinal.
func (w *World) refAt(i int) ref { return ref{int8(i), w.nodes[i].id} }

type joining struct {
	ref
	volume uint8
}

// frozen is an ordinal as it once was, shown to the operator in place of what
// it is; ordinal 0 is 1, and 0 is none.
type frozen struct {
	ordinal int8
	leader  bool
	node    node
}

// New is a cluster of n members at rest.
func New(n int) World {
	w := World{options: &Options{Members: n}}
	w.bootstrap, w.set, w.spec = formedLongAgo, statefulSet{replicas: int8(n), class: 1, size: 1}, spec{replicas: int8(n), size: 1}
	for i := range n {
		w.nodes[i] = node{
			pod: running, podUID: 1, claim: bound, claimUID: 1, mark: 1, marked: 1, class: 1, size: 1,
			volume: 1, data: data, authorized: 1, token: 1, told: true, log: current, id: 1, started: true, bootstrapped: true, joined: true, alone: n == 1,
		}
	}
	return w
}

// count is how many ordinals pass.
func (w *World) count(pass func(*node) bool) (count int) {
	for i := range w.nodes {
		if pass(&w.nodes[i]) {
			count++
		}
	}
	return count
}

// some reports whether an ordinal passes.
func (w *World) some(pass func(*node) bool) bool { return w.highest(pass) > 0 }

// voters counts the voters that pass.
func (w *World) voters(pass func(int, *node) bool) (count int) {
	for i := range w.nodes {
		if n := &w.nodes[i]; n.voter() && pass(i, n) {
			count++
		}
	}
	return count
}

// size is how many voters there are.
func (w *World) size() int { return w.count((*node).voter) }

// connected is how many voters run.
func (w *World) connected() int { return w.voters(func(_ int, n *node) bool { return n.up() }) }

// hasQuorum reports whether the voters that run are a quorum.
func (w *World) hasQuorum() bool { return etcd.HasQuorum(w.connected(), w.size()) }

// serves reports whether there is a leader with a quorum.
func (w *World) serves() bool { return w.leader != nobody }

// hasLearner reports whether the member list has one.
func (w *World) hasLearner() bool {
	return w.some(func(n *node) bool { return n.id != 0 && n.learner })
}

// reached reports whether the operator gets a linearizable member list.
func (w *World) reached() bool {
	return w.serves() && w.voters(func(_ int, n *node) bool { return n.up() && !n.hidden }) > 0
}

// safe reports whether every leader that can be elected holds all that was
// acknowledged, and somebody does.
func (w *World) safe() bool {
	whole := w.voters(func(_ int, n *node) bool { return n.able() && n.log == current })
	lacking := w.voters(func(_ int, n *node) bool { return n.able() && n.log != current })
	return whole > 0 && !etcd.HasQuorum(lacking, w.size())
}

// recoverable reports whether the voters that can ever run again are a quorum.
func (w *World) recoverable() bool {
	return etcd.HasQuorum(w.voters(func(_ int, n *node) bool { return n.able() }), w.size())
}

// highest is the number of ordinals up to the last that passes.
func (w *World) highest(pass func(*node) bool) int {
	for i := ordinals - 1; i >= 0; i-- {
		if pass(&w.nodes[i]) {
			return i + 1
		}
	}
	return 0
}
