package sim

import (
	"cmp"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// judge says which promise it breaks to decide on an action in this world. It
// looks at the truth, and knows nothing of the rules.
func (w *World) judge(a action.Action) Breach {
	switch a := a.(type) {
	case action.ScaleStatefulSet:
		return w.judgeResize(a)
	case action.AddLearner:
		return w.judgeAddLearner(a)
	case action.AuthorizeLearner:
		return w.judgeJoin(a)
	case action.Promote:
		return w.judgePromote(&w.nodes[ordinal(a.Name)])
	case action.MoveLeader:
		return w.judgeMoveLeader(a)
	case action.RemoveMember:
		return w.judgeRemove(int(ordinal(a.Name)), refOf(a.ID).id)
	case action.LeaveService:
		return w.judgeLeaveService(a)
	case action.DeleteStaleClaim:
		return w.judgeDeleteStaleClaim(int(ordinal(a.Name)))
	case action.RestartMember:
		return w.judgeRestart(int(ordinal(a.Name)))
	case action.Defragment:
		return w.judgeDefragment(int(ordinal(a.Name)))
	case action.DeleteLostMember:
		return w.judgeDeleteLostMember(int(ordinal(a.Name)))
	case action.ForceNewCluster:
		return w.judgeSurvivor(&w.nodes[ordinal(a.Name)])
	case action.ForceDeletePod:
		n := &w.nodes[ordinal(a.Name)]
		return when(n.pod == running && !n.nodeGone, "a pod is ended by force whose node is there")
	default:
		return ""
	}
}

func (w *World) judgeMoveLeader(a action.MoveLeader) Breach {
	from := int(ordinal(a.From))
	outvoted := w.nodes[from].odd != w.nodes[ordinal(a.To)].odd // nobody can tell that most have the wrong keys
	if !w.evidence(from) && !w.nodes[from].bloated && !outvoted {
		if !w.stale(from) {
			return "leadership moves away from a member that stays"
		}
		if w.voters(func(i int, _ *node) bool { return i != from && w.stale(i) && !w.evidence(i) }) > 0 {
			return "leadership moves before the followers have restarted"
		}
	}
	return when(!w.healthy(int(ordinal(a.To))), "leadership goes to a member that cannot lead")
}

func when(broken bool, what Breach) Breach {
	if broken {
		return what
	}
	return ""
}

// healthy reports whether a voter takes part in the quorum with good data.
func (w *World) healthy(i int) bool {
	n := &w.nodes[i]
	return n.voter() && n.up() && n.data == data && !n.copying
}

// healthyWithout counts the voters in the quorum other than one.
func (w *World) healthyWithout(but int) int {
	return w.voters(func(i int, _ *node) bool { return i != but && w.healthy(i) })
}

func (w *World) judgeResize(a action.ScaleStatefulSet) Breach {
	if w.only == restoring && a.To == 0 {
		return "" // all members stop, and then come back together
	}
	if w.spec.hibernated && (a.To == 0 || !w.podKeepsClaim()) {
		return when(a.To != 0, "pods start in hibernation")
	}
	// Without a quorum nobody can tell of a learner whose claim does not name it: it comes back after the voters.
	known := func(n *node) bool {
		marked := n.marked != 0 && (n.mark != 0 || !n.learner)
		return n.claim != noClaim && (n.claim == bound && marked || w.reached() || a.From == 0)
	}
	left := w.highest(func(n *node) bool { return n.id != 0 && (known(n) || a.To < a.From) })
	return when(left > a.To, "the pod of a member goes, or does not come back, while the list counts it")
}

func (w *World) judgeAddLearner(a action.AddLearner) Breach {
	i := int(ordinal(a.Name))
	n := &w.nodes[i]
	switch {
	case w.hasLearner():
		return "two learners at a time"
	case n.id != 0:
		return "a member is added whose address is in use"
	case !n.alive() || n.data != empty || n.authorized != 0:
		return "a member is added whose volume is not empty and waiting"
	case i > int(w.spec.replicas) || i == int(w.spec.replicas) && !w.moving():
		return "a member is added that the spec does not ask for"
	default:
		return ""
	}
}

// moving reports whether a member has to leave its volume while the size stays.
func (w *World) moving() bool {
	for i := range int(w.spec.replicas) {
		n := &w.nodes[i]
		if w.misplaced(n) || n.claim == deleting || n.id != 0 && w.spec.replace == w.refAt(i) {
			return true
		}
	}
	return w.spec.replicas == 1 && !w.nodes[0].voter()
}

func (w *World) misplaced(n *node) bool {
	return n.claim != noClaim && w.spec.class != 0 && n.class != w.spec.class
}

func (w *World) judgeJoin(a action.AuthorizeLearner) Breach {
	i := int(ordinal(a.Name))
	n := &w.nodes[i]
	switch {
	case n.id == 0 || n.id != refOf(a.ID).id:
		return "a volume is authorized as a member that the list does not show"
	case !n.learner || n.started:
		return "a volume is authorized as a member that has started before"
	case n.bootstrapped && n.authorized != n.id:
		return "an ID goes to a second volume"
	default:
		return ""
	}
}

func (w *World) judgePromote(n *node) Breach {
	switch {
	case n.log == far || !n.started || !n.up():
		return "a learner is to vote that has not caught up"
	case !etcd.HasQuorum(w.healthyWithout(nobody)+1, w.size()+1):
		return "a promotion leaves fewer healthy voters than a quorum"
	default:
		return ""
	}
}

func (w *World) judgeRemove(i int, id uint8) Breach {
	n := &w.nodes[i]
	if n.id == 0 || n.id != id {
		return ""
	}
	switch {
	case !w.evidence(i):
		return "a member is removed without evidence or need"
	case n.learner:
		return ""
	case !etcd.HasQuorum(w.healthyWithout(i), w.size()-1):
		return "a removal leaves fewer healthy voters than a quorum"
	case int(w.leader) == i && w.healthyWithout(i) > 0:
		return "the leader is removed while another can take over"
	case w.healthy(i) && !n.hidden && !n.odd:
		return w.judgeHealthyRemoval(i)
	default:
		return ""
	}
}

// judgeHealthyRemoval is about a voter that is well and has to leave.
func (w *World) judgeHealthyRemoval(i int) Breach {
	n, replicas := &w.nodes[i], int(w.spec.replicas)
	switch {
	case n.clients != gone && n.joined && w.size() > 1:
		return "a member is removed to which clients are still sent, or connected"
	case w.hasLearner():
		return "a healthy voter is removed while a learner joins"
	case !w.replaced(i) && w.voters(func(k int, _ *node) bool { return w.replaced(k) }) > 0:
		return "a voter on a good volume goes before one on a volume that ends with its pod"
	case w.lost(i):
		return ""
	case i >= replicas && w.higher(i):
		return "the size shrinks from the middle"
	case i < replicas && w.size() <= replicas:
		return "a member moves to another class before another one has come"
	default:
		return ""
	}
}

// replaced reports whether a member runs on a volume that ends with its pod.
func (w *World) replaced(i int) bool {
	return w.nodes[i].claim == deleting && w.healthy(i) && !w.nodes[i].hidden
}

// higher reports whether a voter in the quorum with a higher ordinal stays.
func (w *World) higher(i int) bool {
	return w.voters(func(k int, _ *node) bool { return k > i }) > 0
}

// stale reports whether a pod was made from another spec.
func (w *World) stale(i int) bool {
	return w.nodes[i].config != w.spec.config || w.nodes[i].trustsOutdated()
}

func (w *World) judgeRestart(i int) Breach {
	n := &w.nodes[i]
	away := w.voters(func(k int, _ *node) bool { return k != i && !w.healthy(k) })
	others := w.healthyWithout(i)
	switch {
	case n.id == 0 || n.pod != running:
		return "" // it happened meanwhile
	case !w.stale(i):
		return "a member restarts that runs what the spec asks for"
	case n.hidden:
		return "a member restarts of which nothing is known"
	case n.claim == deleting:
		return "a member restarts whose volume ends with its pod"
	case w.size() > 1 && !etcd.HasQuorum(others, w.size()):
		return "a restart leaves fewer healthy voters than a quorum"
	case away > 0:
		return "a member restarts while another one is away"
	case int(w.leader) == i && others > 0:
		return "the leader is restarted while another can take over"
	case w.healthy(i) && n.clients != gone && w.size() > 1:
		return "a member is restarted to which clients are still sent, or connected"
	case w.hasLearner():
		return "a member restarts while a learner joins"
	case w.set.config != w.spec.config:
		return "a member restarts on what the spec does not ask for"
	default:
		return ""
	}
}

func (w *World) judgeDefragment(i int) Breach {
	n := &w.nodes[i]
	away := w.voters(func(k int, _ *node) bool { return k != i && !w.healthy(k) })
	switch {
	case n.id == 0 || n.pod != running:
		return "" // it happened meanwhile
	case !n.bloated:
		return "a database is copied of which nothing is free"
	case n.copying || w.voters(func(_ int, n *node) bool { return n.copying }) > 0:
		return "two databases are copied at a time"
	case away > 0:
		return "a database is copied while another member is away"
	case n.learner || w.hasLearner():
		return "a database is copied while a learner joins"
	case w.size() == 1:
		return ""
	case int(w.leader) == i:
		return "the leader's database is copied while another can take over"
	case n.clients != gone:
		return "a database is copied of a member to which clients are still sent, or connected"
	default:
		return ""
	}
}

// evidence reports whether there is any reason to take a member away.
func (w *World) evidence(i int) bool {
	return i >= int(w.spec.replicas) || w.misplaced(&w.nodes[i]) || w.lost(i)
}

// lost reports whether something besides silence says that a member's data is
// gone, or somebody does.
func (w *World) lost(i int) bool {
	n := &w.nodes[i]
	self := w.refAt(i)
	switch {
	case w.spec.replace == self || w.alarm == self || n.odd:
		return true
	case n.claim != bound || n.stranded:
		return true
	default:
		return n.says() && n.foreign == own && (n.authorized != n.id || !n.holds() || n.removed)
	}
}

func (w *World) judgeLeaveService(a action.LeaveService) Breach {
	out := maskOf(a.Members)
	stay := w.voters(func(i int, n *node) bool { return out&(1<<i) == 0 && w.healthy(i) && n.clients == served })
	return when(stay == 0 && w.size() > 1, "nobody is left to serve clients")
}

func (w *World) judgeDeleteStaleClaim(i int) Breach {
	n := &w.nodes[i]
	return cmp.Or(when(n.id != 0, "a volume is deleted whose member the list counts"), when(n.markedForeign, "a volume is deleted that is another's"))
}
