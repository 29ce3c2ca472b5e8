package sim

import (
	"cmp"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// checkAction returns the invariant that is violated by deciding on an action in this state. It uses the true state
// and is independent of the planner's rules.
func (s *State) checkAction(a action.Action) Violation {
	switch a := a.(type) {
	case action.ScaleStatefulSet:
		return s.checkScale(a)
	case action.AddLearner:
		return s.checkAddLearner(a)
	case action.AuthorizeLearner:
		return s.checkAuthorizeLearner(a)
	case action.Promote:
		return s.checkPromote(&s.nodes[ordinalOf(a.Name)])
	case action.MoveLeader:
		return s.checkMoveLeader(a)
	case action.RemoveMember:
		return s.checkRemoveMember(int(ordinalOf(a.Name)), refOf(a.ID).id)
	case action.LeaveService:
		return s.checkLeaveService(a)
	case action.DeleteStaleClaim:
		return s.checkDeleteStalePVC(int(ordinalOf(a.Name)))
	case action.RestartMember:
		return s.checkRestart(int(ordinalOf(a.Name)))
	case action.Defragment:
		return s.checkDefragment(int(ordinalOf(a.Name)))
	case action.DeleteLostMember:
		return s.checkDeleteLostMember(int(ordinalOf(a.Name)))
	case action.ForceNewCluster:
		return s.checkSurvivorChoice(&s.nodes[ordinalOf(a.Name)])
	case action.ForceDeletePod:
		n := &s.nodes[ordinalOf(a.Name)]
		return violationIf(n.pod == podRunning && !n.nodeDeleted, "a pod is ended by force whose node is there")
	default:
		return ""
	}
}

func (s *State) checkMoveLeader(a action.MoveLeader) Violation {
	from := int(ordinalOf(a.From))
	keysDiffer := s.nodes[from].hasWrongKeys != s.nodes[ordinalOf(a.To)].hasWrongKeys // The planner cannot detect that the majority has the wrong keys.
	if !s.hasRemovalReason(from) && !s.nodes[from].fragmented && !keysDiffer {
		if !s.needsRestart(from) {
			return "leadership moves away from a member that stays"
		}
		if s.countVoters(func(i int, _ *node) bool { return i != from && s.needsRestart(i) && !s.hasRemovalReason(i) }) > 0 {
			return "leadership moves before the followers have restarted"
		}
	}
	return violationIf(!s.isHealthy(int(ordinalOf(a.To))), "leadership goes to a member that cannot lead")
}

func violationIf(violated bool, violation Violation) Violation {
	if violated {
		return violation
	}
	return ""
}

// isHealthy reports whether ordinal i is a voter that takes part in the quorum with intact data.
func (s *State) isHealthy(i int) bool {
	n := &s.nodes[i]
	return n.isVoter() && n.isUp() && n.contents == dataIntact && !n.defragmenting
}

// countHealthyExcept counts the healthy voters other than the excluded ordinal.
func (s *State) countHealthyExcept(excluded int) int {
	return s.countVoters(func(i int, _ *node) bool { return i != excluded && s.isHealthy(i) })
}

func (s *State) checkScale(a action.ScaleStatefulSet) Violation {
	if s.scope == scopeRestore && a.To == 0 {
		return "" // An in-place restore stops all members and then starts them together.
	}
	if s.spec.hibernated && (a.To == 0 || !s.hasPodOnDeletedPVC()) {
		return violationIf(a.To != 0, "pods start in hibernation")
	}
	// Without a quorum, the operator cannot detect a learner whose PVC has no member annotation. Its pod starts after
	// those of the voters.
	isDetectable := func(n *node) bool {
		marked := n.markedCluster != 0 && (n.markedMember != 0 || !n.learner)
		return n.pvc != pvcAbsent && (n.pvc == pvcBound && marked || s.canReachQuorum() || a.From == 0)
	}
	requiredPods := s.replicasToCover(func(n *node) bool { return n.id != 0 && (isDetectable(n) || a.To < a.From) })
	return violationIf(requiredPods > a.To, "the pod of a member goes, or does not come back, while the list counts it")
}

func (s *State) checkAddLearner(a action.AddLearner) Violation {
	i := int(ordinalOf(a.Name))
	n := &s.nodes[i]
	switch {
	case s.hasLearner():
		return "two learners at a time"
	case n.id != 0:
		return "a member is added whose address is in use"
	case !n.isAgentUp() || n.contents != dataNone || n.authorizedID != 0:
		return "a member is added whose volume is not empty and waiting"
	case i > int(s.spec.replicas) || i == int(s.spec.replicas) && !s.needsSurge():
		return "a member is added that the spec does not ask for"
	default:
		return ""
	}
}

// needsSurge reports whether a member must move to another volume while spec.replicas stays the same. That justifies
// one extra member.
func (s *State) needsSurge() bool {
	for i := range int(s.spec.replicas) {
		n := &s.nodes[i]
		if s.hasWrongClass(n) || n.pvc == pvcDeleting || n.id != 0 && s.spec.replace == s.memberAt(i) {
			return true
		}
	}
	return s.spec.replicas == 1 && !s.nodes[0].isVoter()
}

func (s *State) hasWrongClass(n *node) bool {
	return n.pvc != pvcAbsent && s.spec.class != 0 && n.class != s.spec.class
}

func (s *State) checkAuthorizeLearner(a action.AuthorizeLearner) Violation {
	i := int(ordinalOf(a.Name))
	n := &s.nodes[i]
	switch {
	case n.id == 0 || n.id != refOf(a.ID).id:
		return "a volume is authorized as a member that the list does not show"
	case !n.learner || n.started:
		return "a volume is authorized as a member that has started before"
	case n.idUsed && n.authorizedID != n.id:
		return "an ID goes to a second volume"
	default:
		return ""
	}
}

func (s *State) checkPromote(n *node) Violation {
	switch {
	case n.log == logFarBehind || !n.started || !n.isUp():
		return "a learner is to vote that has not caught up"
	case !etcd.HasQuorum(s.countHealthyExcept(noOrdinal)+1, s.clusterSize()+1):
		return "a promotion leaves fewer healthy voters than a quorum"
	default:
		return ""
	}
}

func (s *State) checkRemoveMember(i int, id uint8) Violation {
	n := &s.nodes[i]
	if n.id == 0 || n.id != id {
		return ""
	}
	switch {
	case !s.hasRemovalReason(i) && n.cordon != notCordoned:
		return s.checkEvictedRemoval(i)
	case !s.hasRemovalReason(i):
		return "a member is removed without evidence or need"
	case n.learner:
		return ""
	case !etcd.HasQuorum(s.countHealthyExcept(i), s.clusterSize()-1):
		return "a removal leaves fewer healthy voters than a quorum"
	case int(s.leader) == i && s.countHealthyExcept(i) > 0:
		return "the leader is removed while another can take over"
	case s.isHealthy(i) && !n.unreachable && !n.hasWrongKeys:
		return s.checkHealthyRemoval(i)
	default:
		return ""
	}
}

// checkHealthyRemoval checks the additional invariants for the removal of a healthy voter.
func (s *State) checkHealthyRemoval(i int) Violation {
	n, replicas := &s.nodes[i], int(s.spec.replicas)
	switch {
	case n.clients != clientsGone && n.joined && s.clusterSize() > 1:
		return "a member is removed to which clients are still sent, or connected"
	case s.hasLearner():
		return "a healthy voter is removed while a learner joins"
	case !s.isHealthyOnDeletedPVC(i) && s.countVoters(func(k int, _ *node) bool { return s.isHealthyOnDeletedPVC(k) }) > 0:
		return "a voter on a good volume goes before one on a volume that ends with its pod"
	case s.isLost(i):
		return ""
	case i >= replicas && s.hasHigherVoter(i):
		return "the size shrinks from the middle"
	case i < replicas && s.clusterSize() <= replicas:
		return "a member moves to another class before another one has come"
	default:
		return ""
	}
}

// isHealthyOnDeletedPVC reports whether a healthy, reachable member runs on a PVC that disappears when its pod stops.
func (s *State) isHealthyOnDeletedPVC(i int) bool {
	return s.nodes[i].pvc == pvcDeleting && s.isHealthy(i) && !s.nodes[i].unreachable
}

// hasHigherVoter reports whether a voter has a higher ordinal than i.
func (s *State) hasHigherVoter(i int) bool {
	return s.countVoters(func(k int, _ *node) bool { return k > i }) > 0
}

// needsRestart reports whether a pod runs with an outdated configuration or trust bundle.
func (s *State) needsRestart(i int) bool {
	return s.nodes[i].config != s.spec.config || s.nodes[i].hasOutdatedTrust()
}

func (s *State) checkRestart(i int) Violation {
	n := &s.nodes[i]
	unhealthyPeers := s.countVoters(func(k int, _ *node) bool { return k != i && !s.isHealthy(k) })
	healthyPeers := s.countHealthyExcept(i)
	switch {
	case n.id == 0 || n.pod != podRunning:
		return "" // The member was removed or stopped in the meantime.
	case !s.needsRestart(i):
		return "a member restarts that runs what the spec asks for"
	case n.unreachable:
		return "a member restarts of which nothing is known"
	case n.pvc == pvcDeleting:
		return "a member restarts whose volume ends with its pod"
	case s.clusterSize() > 1 && !etcd.HasQuorum(healthyPeers, s.clusterSize()):
		return "a restart leaves fewer healthy voters than a quorum"
	case unhealthyPeers > 0:
		return "a member restarts while another one is away"
	case int(s.leader) == i && healthyPeers > 0:
		return "the leader is restarted while another can take over"
	case s.isHealthy(i) && n.clients != clientsGone && s.clusterSize() > 1:
		return "a member is restarted to which clients are still sent, or connected"
	case s.hasLearner():
		return "a member restarts while a learner joins"
	case s.sts.config != s.spec.config:
		return "a member restarts on what the spec does not ask for"
	default:
		return ""
	}
}

func (s *State) checkDefragment(i int) Violation {
	n := &s.nodes[i]
	unhealthyPeers := s.countVoters(func(k int, _ *node) bool { return k != i && !s.isHealthy(k) })
	switch {
	case n.id == 0 || n.pod != podRunning:
		return "" // The member was removed or stopped in the meantime.
	case !n.fragmented:
		return "a database is copied of which nothing is free"
	case n.defragmenting || s.countVoters(func(_ int, n *node) bool { return n.defragmenting }) > 0:
		return "two databases are copied at a time"
	case unhealthyPeers > 0:
		return "a database is copied while another member is away"
	case n.learner || s.hasLearner():
		return "a database is copied while a learner joins"
	case s.clusterSize() == 1:
		return ""
	case int(s.leader) == i:
		return "the leader's database is copied while another can take over"
	case n.clients != clientsGone:
		return "a database is copied of a member to which clients are still sent, or connected"
	default:
		return ""
	}
}

// hasRemovalReason reports whether the member is surplus, on the wrong StorageClass, or lost.
func (s *State) hasRemovalReason(i int) bool {
	return i >= int(s.spec.replicas) || s.hasWrongClass(&s.nodes[i]) || s.isLost(i)
}

// isLost reports whether there is evidence that a member's data is lost, or a user has declared it lost. Being
// unreachable is not evidence.
func (s *State) isLost(i int) bool {
	n := &s.nodes[i]
	member := s.memberAt(i)
	switch {
	case s.spec.replace == member || s.alarm == member || n.hasWrongKeys || n.data.provenance.holds:
		return true
	case n.pvc != pvcBound || n.volumeLost:
		return true
	default:
		return n.isAgentReachable() && n.owner == ownerSelf && (n.authorizedID != n.id || !n.hasData() || n.removed)
	}
}

func (s *State) checkLeaveService(a action.LeaveService) Violation {
	leavingMask := maskOf(a.Members)
	remaining := s.countVoters(func(i int, n *node) bool {
		return leavingMask&(1<<i) == 0 && s.isHealthy(i) && n.clients == clientsServed
	})
	return violationIf(remaining == 0 && s.clusterSize() > 1, "nobody is left to serve clients")
}

func (s *State) checkDeleteStalePVC(i int) Violation {
	n := &s.nodes[i]
	return cmp.Or(
		violationIf(n.id != 0, "a volume is deleted whose member the list counts"),
		violationIf(n.markedForeign, "a volume is deleted that is another's"),
		s.checkEvictedPVCDeletion(i),
	)
}
