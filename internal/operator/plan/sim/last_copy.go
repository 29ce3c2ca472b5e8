package sim

import "github.com/quorate/quorate/internal/lib/etcd"

// addDeletionOfAllPVCs adds the fault "kubectl delete pvc --all". A running pod keeps its PVC, so no data is lost
// until pods stop. Another fault can stop them, so the durability of writes is waived.
func (s *State) addDeletionOfAllPVCs(out *transitions) {
	if !s.options.PVCDeletions || !s.anyNode(func(n *node) bool { return n.pvc == pvcBound }) {
		return
	}
	s.addTransition(out, allPVCsDeleted, 0, func(s *State) {
		s.durabilityWaived = true
		for i := range s.nodes {
			if n := &s.nodes[i]; n.pvc == pvcBound {
				n.pvc = pvcDeleting
			}
		}
	})
}

// addPVCDeletion adds the fault that deletes one PVC, regardless of how many volumes are already lost.
func (s *State) addPVCDeletion(out *transitions, i int) {
	if s.options.PVCDeletions && s.nodes[i].pvc == pvcBound {
		s.addTransition(out, pvcDeleted, i, func(s *State) { s.nodes[i].pvc, s.durabilityWaived = pvcDeleting, true })
	}
}

// copyCounts counts the voters whose data remains after Kubernetes has stopped all terminating and surplus pods.
type copyCounts struct {
	// total counts all such voters, correctKeys those without wrong keys, and upToDate those with every acknowledged write.
	total, correctKeys, upToDate int
}

func (s *State) countRemainingCopies() (c copyCounts) {
	for i := range s.nodes {
		n := &s.nodes[i]
		isSurplus := !s.sts.absent && i >= int(s.sts.replicas)
		if !n.isVoter() || !n.canRun() || n.pvc != pvcBound && isSurplus {
			continue
		}
		c.total++
		if !n.hasWrongKeys {
			c.correctKeys++
		}
		if n.log == logCurrent {
			c.upToDate++
		}
	}
	return c
}

// checkDataLoss applies an operation to a copy of the state and checks the data that remains. It runs at the time of
// the decision, because the planner is not responsible for events between a decision and its effect.
func (s *State) checkDataLoss(o operation) Violation {
	switch o.kind {
	case opApply, opScale, opRemoveMember, opDeleteStalePVC, opRecreatePods, opRestartMember, opForceDeletePod, opDeleteLostMember:
	default:
		return ""
	}
	if n := &s.nodes[o.ordinal]; o.kind == opDeleteLostMember && n.declaredLost || o.kind == opRemoveMember && s.spec.replace == (memberRef{o.ordinal, n.id}) {
		return "" // A user has declared this data lost.
	}
	next := *s
	next.applyAllEffects(o)
	switch before, after := s.countRemainingCopies(), next.countRemainingCopies(); {
	case before.correctKeys > 0 && after.correctKeys == 0:
		return "the last copy of the right keys is destroyed"
	case before.upToDate > 0 && after.upToDate == 0:
		return "the last copy of an acknowledged write is destroyed"
	default:
		return violationIf(etcd.HasQuorum(before.total, s.clusterSize()) && !etcd.HasQuorum(after.total, next.clusterSize()), "the data of a quorum is destroyed")
	}
}
