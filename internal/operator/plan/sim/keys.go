package sim

import "github.com/quorate/quorate/internal/member/memberapi"

// hash is what a volume remembers of one comparison of the keys.
type hash uint8

const (
	notHashed hash = iota
	rightKeys
	wrongKeys
)

// The comparisons that a world tells apart. Later ones take the place of the newest.
const (
	beforeFlip = iota
	firstAfterFlip
	newest
	comparisons
)

// day is how often keys are compared, in seconds.
const day = 86400

// compared has all members agree on their keys a moment ago.
func (w *World) compared() {
	for i := range w.nodes {
		if n := &w.nodes[i]; n.holds() {
			n.hashes[beforeFlip] = rightKeys
		}
	}
}

// flipped reports whether some member has wrong keys.
func (w *World) flipped() bool { return w.some(func(n *node) bool { return n.odd && n.id != 0 }) }

// flip changes a byte in a value, which etcd does not notice. Nobody can notice one that flips just after
// a comparison, so the last one is old by then.
func (w *World) flip(s *steps, i int) {
	if n := &w.nodes[i]; w.options.Flips && n.voter() && n.data == data && w.size() > 1 && !w.flipped() {
		w.step(s, byteFlips, i, func(w *World) { w.nodes[i].odd, w.due = true, true })
	}
}

// age lets a day pass where another comparison would tell something new.
func (w *World) age(s *steps) {
	if !w.options.Flips || w.due {
		return
	}
	next := *w
	if next.compareKeys(); next.nodes != w.nodes && w.voters(func(_ int, n *node) bool { return !n.up() || n.hidden }) == 0 {
		w.step(s, dayPasses, 0, func(w *World) { w.due = true })
	}
}

// compareKeys has the voters hash their keys that the operator reaches.
func (w *World) compareKeys() {
	if !w.options.Flips {
		return // a Story has its own hashes
	}
	at := beforeFlip
	if w.flipped() {
		at = firstAfterFlip + min(1, w.count(func(n *node) bool { return n.hashes[firstAfterFlip] != notHashed }))
	}
	w.due = false
	for i := range w.nodes {
		n := &w.nodes[i]
		clear(n.hashes[at:])
		switch {
		case !n.voter() || !n.up() || n.hidden:
		case n.odd:
			n.hashes[at] = wrongKeys
		default:
			n.hashes[at] = rightKeys
		}
	}
}

// reportHashes adds to a report what a volume remembers of comparisons.
func (w *World) reportHashes(n *node, e *memberapi.Etcd) {
	if !w.options.Flips {
		return
	}
	e.Comparing = &memberapi.Comparing{}
	if w.due {
		e.Comparing.Seconds = day
	}
	for at, h := range n.hashes {
		if h != notHashed {
			e.Comparing.Round = int64(at + 1)
			e.Hashes = append(e.Hashes, memberapi.KeysHash{Hash: uint32(h), Round: e.Comparing.Round})
		}
	}
}

// divided reports whether some voters have the right keys and others have not.
func (w *World) divided() bool {
	odd := w.voters(func(_ int, n *node) bool { return n.odd })
	return odd > 0 && odd < w.size()
}
