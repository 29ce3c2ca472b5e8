package sim

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// recovery is a restore from a survivor, once quorum is lost for good: one member becomes the cluster.
type recovery struct {
	// asked: the EtcdRestore is there. begun: the record says so. completed: the cluster was Ready again.
	asked, begun, completed bool
	// chosen is one more than the ordinal that was told to survive.
	chosen int8
}

const restoreUID = "u1"

// reach is whom a member's node reaches.
type reach uint8

const (
	everybody reach = iota
	// apart: it runs, and reaches only others that are apart.
	apart
	// off: nothing runs there.
	off
)

// askForSurvivor makes it a cluster that has an EtcdRestore from a survivor, needed or not. Of five members two
// are lost before it begins, or a quorum could never be.
func (w *World) askForSurvivor() {
	w.only, w.excused, w.recovery.asked = surviving, true, true
	for i := 3; i < len(w.nodes); i++ {
		if n := &w.nodes[i]; n.pod == running {
			*n = node{pod: running, podUID: 1, claim: bound, claimUID: 2, class: 1, size: 1, volume: 2, id: n.id, started: true, bootstrapped: true}
		}
	}
}

// old reports whether a process of a member of the cluster that was runs, or may run somewhere.
func (n *node) old() bool {
	return n.pod != absent && n.holds() && !n.halted && !n.survived && n.reaches != off
}

// survived reports whether some member has become the cluster.
func (w *World) survived() bool {
	return w.some(func(n *node) bool { return n.survived })
}

// twoClusters reports whether a quorum of old members runs beside one that has survived them:
// one day they all reach each other.
func (w *World) twoClusters() bool {
	return w.survived() && etcd.HasQuorum(w.count((*node).old), int(w.spec.replicas))
}

// survivorFaults are those that a restore from a survivor meets.
func (w *World) survivorFaults(s *steps) {
	if !w.survived() {
		if w.recovery.asked {
			w.step(s, withdrawn, 0, func(w *World) { w.recovery.asked = false })
		}
		for i := range 3 {
			w.nodeFaults(s, i)
			w.deleteClaim(s, i)
		}
	}
	for i := range 3 {
		if n := &w.nodes[i]; n.reaches != everybody && !n.named {
			w.nodeStep(s, named, i, func(n *node) { n.named = true })
		}
	}
	w.operatorFaults(s)
	if w.spec.replicas == 3 { // five members would have 17 times as many states
		w.scaleByHand(s)
	}
}

func (w *World) nodeFaults(s *steps, i int) {
	n := &w.nodes[i]
	if n.reaches != everybody {
		return
	}
	w.nodeStep(s, goesApart, i, func(n *node) { n.reaches = apart })
	w.nodeStep(s, goesOff, i, func(n *node) { n.reaches = off })
	if n.holds() && !n.halted && i > 0 {
		w.nodeStep(s, losesAll, i, func(n *node) { n.pod, n.claim = absent, noClaim })
	}
	if w.options.Breaks && n.holds() && !n.halted && !n.survived {
		w.nodeStep(s, losesLog, i, func(n *node) { n.data, n.whole, n.log, n.down = corrupt, n.log+1, far, n.pod == running })
	}
	if w.options.Breaks && i == 2 && n.old() && w.count((*node).old) == 3 {
		w.try(s, wasAway, i, func(w *World) bool { return w.write(1<<0 | 1<<1) })
	}
	if i == 2 && n.old() {
		w.try(s, writesAlone, i, func(w *World) bool { return w.write(1 << i) })
	}
}

// recover does what belongs to a restore from a survivor. Who shall survive is recorded before its
// agent hears of it.
func (w *World) recover(o order) order {
	r := &w.recovery
	switch n := &w.nodes[o.at]; o.kind {
	case beginRestore:
		r.begun, r.completed = true, false
	case cancelRestore:
		r.begun, r.chosen = false, 0
	case completeRestore:
		*r = recovery{completed: true}
	case deleteLostMember:
		if n.claim == bound {
			n.claim = deleting
		}
		if n.pod == running || n.pod == pending {
			n.pod = terminating
		}
	case forceNewCluster:
		if o.step == 0 {
			r.chosen, o.step = o.at+1, 1
			return o
		}
		w.forceNewCluster(int(o.at))
	}
	return order{}
}

// forceNewCluster is the agent's part: it refuses where it was not halted.
func (w *World) forceNewCluster(i int) {
	n := &w.nodes[i]
	if !n.says() || !n.halted {
		return
	}
	more := w.count(func(other *node) bool { return other.says() && other.holds() && !other.survived && other.log > n.log })
	w.breach(more > 0, "one survives that has less than another member that is there")
	w.breach(w.some(func(other *node) bool { return other.whole > n.log+1 }), "one survives that has less than a database that is there")
	w.breach(w.survived(), "two members survive, each as a cluster of its own")
	n.halted, n.survived = false, true
	for k := range w.nodes {
		if k != i {
			w.nodes[k].id = 0
		}
	}
}

// judgeSurvivor is about the first choice: once a member may have been told, no other one may be.
func (w *World) judgeSurvivor(n *node) Breach {
	stays := w.count(func(other *node) bool {
		return other.says() && other.holds() && other.log == n.log && other.claim == bound
	})
	return when(n.claim == deleting && stays > 0 && w.recovery.chosen == 0, "one survives whose claim is being deleted, and another one has as much")
}

// judgeDeleteLostMember is about a member whose log is corrupt: its database may be the only one that has what was
// acknowledged.
func (w *World) judgeDeleteLostMember(i int) Breach {
	n := &w.nodes[i]
	others := w.count(func(other *node) bool { return other.says() && other.holds() && other.log+1 >= n.whole })
	return when((n.says() || n.noted) && n.whole > 0 && others == 0, "a volume is deleted whose database goes further than any member")
}

// halt is the agent's part: it refuses where it knows a leader. Without a grant etcd starts again.
func (w *World) halt(o order, n *node) {
	switch {
	case !n.holds():
	case o.token == 0:
		n.halted = false
	case !n.survived && !w.serves():
		n.halted = true
	}
}

// recovery is an action of a restore from a survivor as an order.
func (o order) recovery(a action.Action) order {
	switch a := a.(type) {
	case action.BeginRestore:
		o.number = int8(a.Epoch)
	case action.HaltEtcd:
		o.members = maskOf(a.Members)
		if a.Grant != "" {
			o.token = 1
		}
	case action.MarkUniqueWrites:
		o.members = maskOf(a.Members)
	case action.DeleteLostMember:
		o.at = ordinal(a.Name)
	case action.ForceNewCluster:
		o.at = ordinal(a.Name)
	}
	return o
}

// request shows the planner the restore.
func (w *World) request(o *state.Observation) {
	r := w.recovery
	if r.asked {
		o.RestoreRequest = &state.RestoreRequest{Name: "back", UID: restoreUID, Survivor: true}
		for i := range w.nodes {
			if w.nodes[i].named {
				o.RestoreRequest.Lost = append(o.RestoreRequest.Lost, memberID(i, 1))
			}
		}
	}
	if r.begun || r.completed {
		o.Record.Restore = &state.RestoreRecord{Name: "back", UID: restoreUID, Survivor: true, Epoch: 1, FormerEpoch: 1, Completed: r.completed}
		if r.chosen != 0 {
			o.Record.Restore.Chosen = memberID(int(r.chosen)-1, 1)
		}
	}
}

// outcome adds to a report what a halted member and a survivor say.
func (w *World) outcome(n *node, r *memberapi.Report) {
	switch {
	case n.halted:
		r.State, r.Etcd, r.Volume.Halted = memberapi.StateHalted, nil, restoreUID
		r.Log = &memberapi.LogPosition{Term: 2, Index: indexes[n.log]}
		r.Database = &memberapi.DatabasePosition{Term: 2, Index: indexes[far]} // it lags behind its log
	case n.survived:
		r.Volume.Survived = restoreUID
		return // its own list is as it is now
	}
	if (w.only == surviving || n.halted && w.recovery.chosen != 0) && n.holds() && (n.halted || n.id == 0 || !w.serves()) {
		r.Listed = nil
		for i := range int(w.spec.replicas) {
			r.Listed = append(r.Listed, etcd.Member{ID: memberID(i, 1), PeerURLs: peerURLs[i]})
		}
	}
}

// unrecovered says why a restore from a survivor must not rest like this.
func (w *World) unrecovered(d plan.Decision) string {
	halted := w.some(func(n *node) bool { return n.halted && n.says() })
	switch {
	case !w.hasQuorum() && d.Outcome == plan.OutcomeSteady:
		return "there is no quorum, and it says that all is well"
	case halted && !w.recovery.asked && !w.survived():
		return "a member stays halted although nobody shall survive"
	default:
		return ""
	}
}
