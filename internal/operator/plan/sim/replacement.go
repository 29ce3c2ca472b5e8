package sim

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// maxRestores is how many are asked for at most; epochs is one more than the last that they bring.
const (
	maxRestores = 4
	epochs      = maxRestores + 2
)

// replacement is a restore in place from a backup: volumes of the next epoch take the place of
// the cluster's own. Restores are numbered as they are asked for.
type replacement struct {
	// asked is the EtcdRestore that is there, last the latest one. verified: its backup was read
	// through. sent: it lies on the volumes.
	asked, last    uint8
	verified, sent bool
	// What the record says: the present epoch; the restore that is carried out, or was the last one;
	// the epochs that it leads to and from, and the cluster that was.
	epoch     uint8
	by        uint8
	completed bool
	to, from  uint8
	cluster   uint8
	// set is the epoch of the StatefulSet's claim template.
	set uint8
	// reapplied: the EtcdCluster was deleted and applied again. stripped: claims have lost their annotations.
	reapplied, stripped bool
	volumes             [epochs]epochVolumes
}

// epochVolumes are the volumes of one epoch. Those of the present one are with the nodes.
type epochVolumes struct {
	nodes      [3]node
	list       uint8
	joining    joining
	superseded [3]uint8 // the epoch that comes in their place
	by         uint8    // for that restore
	kept, due  bool
}

// active reports whether the record shows a restore that is not completed.
func (r *replacement) active() bool { return r.by != 0 && !r.completed }

// firstEpoch is a cluster whose data no backup has replaced yet.
var firstEpoch = replacement{epoch: 1, set: 1}

// replaces makes it a world in which backups are restored in place.
func (w *World) replaces() {
	w.only = restoring
	w.restore = firstEpoch
	w.spec.size, w.set.size = 0, 0 // any volume is large enough
	for i := range w.nodes {
		w.nodes[i].size = 0
	}
}

// change changes what is known of restores.
func (w *World) change(change func(*replacement)) {
	r, _ := w.restore.(replacement)
	change(&r)
	w.restore = r
}

// goTo puts the volumes of an epoch before the members, and has the record forget the cluster.
func (w *World) goTo(r *replacement, epoch uint8) {
	old, next := &r.volumes[r.epoch], &r.volumes[epoch]
	old.list, old.joining = w.bootstrap.list, w.joining
	for i := range old.nodes {
		n := w.nodes[i]
		old.nodes[i] = n
		old.nodes[i].pod, old.nodes[i].podUID = absent, 0
		w.nodes[i], next.nodes[i] = next.nodes[i], node{}
		w.nodes[i].pod, w.nodes[i].podUID = n.pod, n.podUID
	}
	r.epoch, r.sent = epoch, false
	w.bootstrap = bootstrap{grants: w.bootstrap.grants, named: w.bootstrap.named, list: next.list}
	w.joining, w.leader = next.joining, nobody // the record keeps it: no other cluster has that ID
}

func (w *World) hasPods() bool { return w.some(func(n *node) bool { return n.pod != absent }) }

// replace does what belongs to a restore in place.
func (w *World) replace(r *replacement, o order) {
	switch epoch := uint8(o.number); o.kind {
	case verifyBackup:
		r.verified = true
	case send:
		r.sent = true
	case beginRestore:
		r.begin(epoch, w.bootstrap.formed)
	case supersede:
		here := &r.volumes[r.epoch]
		here.by, here.kept, here.due = r.by, false, false
		for i := range here.superseded {
			if o.members&(1<<i) != 0 {
				here.superseded[i] = r.to
			}
		}
	case switchEpoch:
		w.breach(w.hasPods(), "other volumes come while members run")
		w.goTo(r, r.to)
	case recordEpoch:
		w.goTo(r, epoch)
	case rollBackRestore:
		w.rollBackRestore(r)
	case completeRestore:
		r.completed = true
		for e := range r.volumes {
			r.volumes[e].kept = r.volumes[e].kept || slices.Contains(r.volumes[e].superseded[:], r.to)
		}
		if r.asked == r.by {
			r.asked = 0
		}
	case deleteOldVolumes:
		w.drop(r, o)
	}
}

// begin records a restore. One whose record was lost goes on where it was.
func (r *replacement) begin(epoch, cluster uint8) {
	r.by, r.completed, r.to, r.from, r.cluster = r.asked, false, epoch, r.epoch, cluster
	for e := range r.volumes {
		for i, n := range r.volumes[e].nodes {
			if n.marked != 0 && r.volumes[e].superseded[i] == epoch && !r.volumes[e].kept {
				r.from, r.cluster = uint8(e), n.marked
			}
		}
	}
}

func (w *World) rollBackRestore(r *replacement) {
	if r.from == r.to {
		w.bootstrap.forget()
		r.by = 0
		return
	}
	if r.epoch != r.from {
		w.breach(w.hasPods(), "other volumes come while members run")
		w.breach(w.bootstrap.formed != 0, "a cluster that has formed anew is given up")
		r.volumes[r.epoch].kept, r.volumes[r.epoch].due = true, true
		w.goTo(r, r.from)
	}
	for e := range r.volumes {
		if v := &r.volumes[e]; slices.Contains(v.superseded[:], r.to) {
			v.by, v.superseded = 0, [3]uint8{}
		}
	}
	w.bootstrap.formed, r.by = r.cluster, 0
}

// drop deletes claims of other epochs.
func (w *World) drop(r *replacement, o order) {
	for i := range 3 {
		for e := range r.volumes {
			if o.drops[i]&(1<<e) == 0 {
				continue
			}
			v := &r.volumes[e]
			w.breach(v.nodes[i].told && !v.due, "a volume that has served is deleted before its time")
			v.nodes[i], v.superseded[i] = node{}, 0
		}
	}
}

// replacement is an action of a restore in place as an order.
func (o order) replacement(a action.Action) order {
	switch a := a.(type) {
	case action.SupersedeVolumes:
		o.members = maskOf(a.Claims)
	case action.RecordEpoch:
		o.number = int8(a.Epoch)
	case action.DeleteOldVolumes:
		for _, claim := range a.Claims {
			for e := range claimNames {
				if i := slices.Index(claimNames[e][:], claim); i >= 0 {
					o.drops[i] |= 1 << e
				}
			}
		}
	}
	return o
}

// replacementSteps are what people do, and what time does, while backups are restored.
func (w *World) replacementSteps(s *steps) {
	r, explored := w.restore.(replacement)
	if !explored {
		return
	}
	next := *w
	if next.changes--; w.changes > 0 {
		if r.asked == 0 && r.last < maxRestores {
			next.step(s, asks, 0, func(w *World) { w.change((*replacement).ask) })
		}
		if r.asked != 0 {
			next.step(s, withdrawn, 0, func(w *World) { w.deleteRestore() })
		}
	}
	w.try(s, timePasses, 0, func(w *World) bool {
		before := w.restore
		w.change((*replacement).expire)
		return w.restore != before
	})
}

func (r *replacement) ask() {
	r.last++
	r.asked, r.verified, r.sent = r.last, false, false
}

// expire ends the time for which former volumes are kept.
func (r *replacement) expire() {
	for e := range r.volumes {
		r.volumes[e].due = r.volumes[e].kept
	}
}

// deleteRestore deletes the EtcdRestore, of either kind.
func (w *World) deleteRestore() {
	w.recovery.asked = false
	if w.restore != nil {
		w.change(func(r *replacement) { r.asked = 0 })
	}
}

// applyAgain deletes the EtcdCluster and applies it again: the record and the pods go, the volumes stay.
func (w *World) applyAgain() {
	w.pending = order{} // it is for another UID
	w.set = statefulSet{absent: true}
	w.bootstrap.forget()
	for i := range w.nodes {
		w.nodes[i].pod = absent
	}
	if w.restore != nil {
		w.change(func(r *replacement) {
			r.by, r.completed, r.set, r.reapplied = 0, false, 0, true
			w.goTo(r, 1)
		})
	}
}

// strip removes the annotations from the claims of an epoch and of all later ones.
func (w *World) strip(from uint8) {
	w.change(func(r *replacement) {
		r.stripped = true
		for e := from; e < epochs; e++ {
			v := &r.volumes[e]
			v.superseded, v.by, v.kept, v.due = [3]uint8{}, 0, false, false
			for i := range v.nodes {
				n := &v.nodes[i]
				if e == r.epoch {
					n = &w.nodes[i]
				}
				n.marked, n.mark = 0, 0
			}
		}
	})
}

// replacementFaults: the EtcdCluster is applied again, also without annotations, and a volume is lost while the others are a quorum.
func (w *World) replacementFaults(s *steps) {
	w.step(s, appliedAgain, 0, func(w *World) { w.applyAgain() })
	w.step(s, stripped, 0, func(w *World) { w.applyAgain(); w.strip(0) })
	for i := range 3 {
		if w.serves() && w.bootstrap.formed == w.bootstrap.list {
			w.lose(s, losesAll, i, func(n *node) { n.pod, n.claim = absent, noClaim })
		}
	}
	if w.serves() && w.bootstrap.formed == w.bootstrap.list && w.set.replicas > 0 && w.pending.kind != resize { // pods that stop keep no claim
		w.deleteClaims(s)
		for i := range 3 {
			w.deleteClaim(s, i)
		}
	}
}
