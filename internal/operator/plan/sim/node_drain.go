package sim

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// cordonState is the state of the Kubernetes Node that has a member's local volume.
type cordonState uint8

const (
	notCordoned cordonState = iota
	inGracePeriod
	pastGracePeriod
)

// drainNode ignores the PodDisruptionBudget, as a drain does after its timeout.
func (n *node) drainNode() { n.pod, n.cordon = podTerminating, inGracePeriod }

func (n *node) uncordon() { n.cordon = notCordoned }

// isSchedulable reports whether a pending pod can start.
func (n *node) isSchedulable() bool {
	return n.pod == podPending && n.pvc == pvcBound && !n.volumeLost && n.cordon == notCordoned
}

// addDrain adds the fault that drains the Node of a running agent, or of a joining member whose pod has yet to start.
func (s *State) addDrain(out *transitions, i int) {
	if n := &s.nodes[i]; s.options.Drains && (n.isAgentUp() || n.isSchedulable() && !n.isVoter()) {
		s.addNodeTransition(out, nodeDrained, i, (*node).drainNode)
	}
}

// addJoinFaults adds the faults of Options.JoinOnly.
func (s *State) addJoinFaults(out *transitions) {
	for i := range s.nodes {
		s.addDrain(out, i)
	}
	s.addOperatorFaults(out)
}

// addCordonProgress ends the grace period. If the operator then does nothing, a user follows its advice to uncordon. No
// user helps a joining member while there is a quorum, so a run ends with a violation unless the operator moves it.
func (s *State) addCordonProgress(out *transitions, i int) {
	switch n := &s.nodes[i]; {
	case n.cordon == notCordoned, n.pod != podPending, s.scope == scopeStory:
	case n.cordon == inGracePeriod:
		s.addNodeTransition(out, gracePeriodEnded, i, func(n *node) { n.cordon = pastGracePeriod })
	case !n.isVoter() && s.canReachQuorum():
	default:
		if s.isAdvised(advice.UncordonNode, nodeName(i)) {
			s.addNodeTransition(out, nodeUncordoned, i, (*node).uncordon)
		}
	}
}

func nodeName(i int) string { return fmt.Sprint("node-", i) }

func observeEviction(m *state.Member, i int, n *node) {
	if n.cordon == notCordoned || n.pod != podPending || n.volumeLost {
		return
	}
	m.Eviction = &state.Eviction{Deadline: "2026-01-01T12:05:00Z", Expired: n.cordon == pastGracePeriod}
	m.Problem = &state.Problem{
		Reason: reason.VolumeOnCordonedNode, Transient: !m.Eviction.Expired, Causes: []state.Cause{state.CauseNodeCordoned, state.CauseVolumeNodeAffinity},
		Message: fmt.Sprintf("its volume is on the cordoned node %q", nodeName(i)), Advice: []advice.Advice{advice.UncordonNode.With("node", nodeName(i))},
	}
}

// checkEvictedRemoval checks the removal of a member whose only fault is its cordoned Node.
func (s *State) checkEvictedRemoval(i int) Violation {
	switch {
	case s.nodes[i].cordon != pastGracePeriod:
		return "an evicted member is removed within its grace period"
	case s.nodes[i].learner:
		return ""
	case s.clusterSize() < 3 || s.countHealthyExcept(i) < s.clusterSize()-1 || s.hasLearner():
		return "an evicted member is removed while the cluster is degraded"
	default:
		return violationIf(s.hasKeyMismatch(), "an evicted member is removed while the keys of the others differ")
	}
}

// checkEvictedPVCDeletion checks the deletion of a PVC that no member has used, and whose only fault is its cordoned Node.
func (s *State) checkEvictedPVCDeletion(i int) Violation {
	n := &s.nodes[i]
	isUnused := n.pvc == pvcBound && n.authorizedID == 0 && n.markedCluster == 0
	return violationIf(isUnused && n.cordon == inGracePeriod && i < int(s.sts.replicas) && !s.hasRemovalReason(i),
		"the volume of a joining member is deleted within its grace period")
}

// evictionOverlay holds the details of an eviction that only stories have.
type evictionOverlay struct {
	placementObstacle string
	woke              bool
}

// evictionKeywords returns the values of the member keyword "node", which is about the Node of a local volume.
func (s *Story) evictionKeywords(i int) keywords {
	n, e := &s.model.nodes[i], &s.members[i].volume.eviction
	return keywords{
		"drained":    n.drainNode,
		"expired":    func() { n.cordon = pastGracePeriod },
		"uncordoned": n.uncordon,
		"cordoned":   func() { n.cordon, e.woke = pastGracePeriod, true }, // while the cluster is hibernated
	}
}

func (e evictionOverlay) applyTo(m *state.Member) {
	if e.woke {
		m.Eviction = nil
	} else if m.Eviction != nil {
		m.Eviction.PlacementObstacle = e.placementObstacle
	}
}
