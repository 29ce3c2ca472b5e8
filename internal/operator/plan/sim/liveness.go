package sim

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
)

// maxSteps is the number of transitions within which a fair run must become quiescent.
const maxSteps = 400

// nextFairTransition returns the next transition of a fair run, in which the environment moves before the operator. It
// returns false if the state is quiescent.
func (s *State) nextFairTransition(buf *transitions) (*Transition, bool) {
	*buf = (*buf)[:0]
	if s.addProgress(buf); len(*buf) == 0 {
		s.addOperatorStep(buf)
	}
	if len(*buf) == 0 || (*buf)[0].target == *s {
		return nil, false
	}
	return &(*buf)[0], true
}

// findViolation returns the state's own violation, or else the first violation of a fair run without further faults,
// spec changes and delayed requests. If a member is unreachable, it checks a second run in which the member stays
// unreachable. The violation of a run is preceded by its trace. The result is empty if there is no violation.
func (s State) findViolation(converging stateSet) string {
	if s.violation != "" {
		return string(s.violation)
	}
	s.faultsLeft, s.changesLeft, s.delayed = 0, 0, operation{}
	s.normalize()
	if violation := s.checkFairRun(converging); violation != "" {
		return violation
	}
	if s.outagesPersist = s.hasUnreachableMember(); s.outagesPersist {
		return s.checkFairRun(converging)
	}
	return ""
}

// hasUnreachableMember reports whether a listed member has crashed or is cut off from the operator.
func (s *State) hasUnreachableMember() bool {
	return s.anyNode(func(n *node) bool { return n.id != 0 && (n.crashed || n.unreachable || n.network != nodeConnected) })
}

// checkFairRun follows a fair run until it is quiescent, and returns its first violation or "". converging caches the
// states whose run is known to have no violation.
func (s State) checkFairRun(converging stateSet) string {
	start, path := s, make([]uint64, 0, 8)
	for h, known := converging.lookup(&s); !known; h, known = converging.lookup(&s) {
		path = append(path, h)
		tr, ok := s.nextFairTransition(converging.scratch)
		if !ok {
			if violation := s.checkQuiescent(); violation != "" {
				return start.describeFairRun(len(path)) + violation
			}
			break
		}
		if tr.target.violation != "" {
			return start.describeFairRun(len(path)) + string(tr.target.violation)
		}
		if len(path) == maxSteps {
			return start.describeFairRun(60) + "it goes on for ever"
		}
		s = tr.target
	}
	for _, h := range path {
		converging.hashes[h] = struct{}{}
	}
	return ""
}

// describeFairRun formats the first count transitions of a fair run.
func (s State) describeFairRun(count int) string {
	var out strings.Builder
	out.WriteString("(from here on there are no more faults)\n")
	if s.outagesPersist {
		out.WriteString("(and who is out of reach stays so)\n")
	}
	for range count {
		tr, ok := s.nextFairTransition(new(transitions))
		if !ok {
			break
		}
		out.WriteString(tr.describe(&s))
		s = tr.target
	}
	return out.String()
}

// checkQuiescent returns why a fair run must not end in this state, or "" if it may.
func (s *State) checkQuiescent() string {
	d := s.Decide(false)
	violation := ""
	switch {
	case s.spec.paused:
		violation = violationUnless(d.Reason == reason.Paused, "it is paused and does not say so")
	case s.spec.hibernated:
		violation = s.checkHibernationOutcome(d)
	case s.outagesPersist:
		violation = violationUnless(!s.hasUnreachableMember() || d.Outcome != decision.OutcomeSteady, "a member is not heard of, and it says that all is well")
	default:
		violation = s.checkRunningOutcome(d)
	}

	if violation == "" {
		return ""
	}
	return violation + ": " + formatDecision(d)
}

// checkRunningOutcome is checkQuiescent for a cluster that is meant to run, after all outages have ended.
func (s *State) checkRunningOutcome(d decision.Decision) string {
	switch r, _ := s.restore.(inPlaceRestore); {
	case r.annotationsLost && d.Reason == reason.VolumeMismatch: // A user must choose which data to use.
		return violationUnless(!s.anyNode(func(n *node) bool { return n.confirmed }), "volumes that have served are not used")
	case s.bootstrap.recordedCluster != 0 && r.hasLaterEpochServed(), r.forgotten && r.epoch == 1 && s.isServing():
		return "older data is served in the place of the latest"
	case (r.forgotten || r.reapplied) && s.anyNode((*node).isHeldByMark): // No record can show that the restore was rolled back.
		return violationUnless(d.Outcome != decision.OutcomeSteady, "volumes are superseded, and it says that all is well")
	case s.options.PVCDeletions && s.hasLeader() && !s.anyNode(func(n *node) bool { return n.confirmed }):
		return violationUnless(d.Outcome == decision.OutcomeBlocked && strings.Contains(d.Message.Explanation(), "are being deleted"),
			"it never serves, and does not say why")
	case s.scope != scopeFull || s.bootstrap.recordedCluster == 0:
		return s.checkBootstrapOrRestoreOutcome(d)
	default:
		return s.checkFormedOutcome(d)
	}
}

// checkHibernationOutcome is checkQuiescent for a cluster with spec.hibernated.
func (s *State) checkHibernationOutcome(d decision.Decision) string {
	if (s.outagesPersist || !s.hasQuorum() || s.hasKeyMismatch()) && s.hasPodOnDeletedPVC() {
		return violationUnless(strings.Contains(d.Message.Explanation(), "not hibernated yet"), "it waits to hibernate, and does not say so")
	}
	return violationUnless(d.Reason == reason.Hibernated && !s.hasPods(), "it does not hibernate")
}

// checkFormedOutcome is checkQuiescent for a formed cluster.
func (s *State) checkFormedOutcome(d decision.Decision) string {
	switch {
	case !s.isRecoverable():
		return s.checkQuorumLossReported(d)
	case !s.hasQuorum() && s.anyNode(func(n *node) bool { return n.isStartRefused() && n.canRun() && n.pvc == pvcDeleting }):
		// Only a new pod would start etcd, but deleting the old pod would destroy the data.
		return violationUnless(d.Outcome == decision.OutcomeBlocked && strings.Contains(d.Message.Explanation(), "Their data is lost if the pods of"),
			"data would end with its pod, and nobody is warned")
	case s.hasKeyMismatch():
		return violationUnless(d.Reason == reason.KeysDiffer || s.alarm.id != 0 && d.Outcome == decision.OutcomeBlocked, "the keys differ, and it does not say so")
	case s.options.IneffectiveApply:
		return s.checkOverrideOutcome(d)
	case s.spec.config == badConfig:
		return violationUnless(d.Outcome != decision.OutcomeSteady, "etcd refuses what the spec asks for, and it says that all is well")
	default:
		return s.checkMatchesSpec(d)
	}
}

// hasPodOnDeletedPVC reports whether a member's data would be lost when its pod stops. Such a member must move before
// the cluster hibernates.
func (s *State) hasPodOnDeletedPVC() bool {
	return s.anyNode(func(n *node) bool { return n.pod == podRunning && n.pvc == pvcDeleting && n.markedMember != 0 })
}

// checkBootstrapOrRestoreOutcome is checkQuiescent for a bootstrap, a restore, or restored volumes.
func (s *State) checkBootstrapOrRestoreOutcome(d decision.Decision) string {
	switch r, _ := s.restore.(inPlaceRestore); {
	case s.scope == scopeSurvivor:
		return s.checkRecoveryOutcome(d)
	case s.scope == scopeColdStart:
		return s.checkColdStartOutcome(d)
	case s.scope == scopeRestore && d.Reason == reason.VolumesSuperseded: // A user must choose which data to use.
		return violationUnless(r.reapplied && r.requestedID == 0, "nobody knows which data it shall have")
	case s.bootstrap.recordedCluster == 0:
		return "no cluster has formed"
	case s.isFenced(s.bootstrap.activeToken):
		return violationUnless(!s.hasLeader() && d.Outcome != decision.OutcomeSteady, "the target of a move never accepts writes")
	case s.scope == scopeBootstrap && d.Action != nil:
		return violationUnless(s.hasQuorum(), "its members change without a quorum")
	case !s.isRecoverable():
		return s.checkQuorumLossReported(d)
	default:
		return s.checkMatchesSpec(d)
	}
}

// checkQuorumLossReported checks that the decision reports a permanent quorum loss.
func (s *State) checkQuorumLossReported(d decision.Decision) string {
	// Members with diverged data still form a quorum that responds.
	reported := d.Reason == reason.QuorumLost || s.alarm.id != 0
	// A StatefulSet that is recreated without a quorum is sized by the PVCs, so it can miss members that have no PVC.
	missesMembers := int(s.sts.replicas) < s.replicasToCover(func(n *node) bool { return n.id != 0 })
	return violationUnless(reported && (missesMembers || s.scope == scopeBootstrap || d.Outcome == decision.OutcomeBlocked),
		"quorum is lost for good and it does not say so")
}

func violationUnless(ok bool, violation string) string {
	if ok {
		return ""
	}
	return violation
}

// checkMatchesSpec returns how the cluster differs from the spec, or "" if it matches.
func (s *State) checkMatchesSpec(d decision.Decision) string {
	needsExpansion := s.anyNode(func(n *node) bool { return n.pvc == pvcBound && n.size < s.spec.size })
	rejected := s.options.APIRejections && (needsExpansion || s.sts.config != s.spec.config)
	switch {
	case rejected && d.Reason != reason.QuotaExceeded:
		return "a refused action keeps the rest from being done, or is not told"
	case !rejected && d.Outcome != decision.OutcomeSteady:
		return "it must not end like this"
	case s.alarm.id != 0:
		return "an alarm is left"
	case s.rotation.requested:
		return "the authorities are not replaced"
	}
	if s.options.APIRejections { // The template cannot change, so compare the members with it instead of the spec.
		achievable := *s
		achievable.spec.config = s.sts.config
		if needsExpansion {
			achievable.spec.size = s.sts.size
		}
		s = &achievable
	}
	if violation := s.sts.checkMatchesSpec(s.spec); violation != "" {
		return violation
	}
	for i := range s.nodes {
		if violation := s.checkMemberMatchesSpec(i); violation != "" {
			return fmt.Sprintf("demo-%d %s", i, violation)
		}
	}
	return ""
}

func (s statefulSet) checkMatchesSpec(spec spec) string {
	switch {
	case s.absent || s.replicas != spec.replicas:
		return fmt.Sprintf("the StatefulSet runs %d pods", s.replicas)
	case s.config != spec.config:
		return "the pods' template does not follow the spec"
	case s.size != spec.size || spec.class != 0 && s.class != spec.class:
		return "the claim template is stale"
	default:
		return ""
	}
}

func (s *State) checkMemberMatchesSpec(i int) string {
	n := &s.nodes[i]
	switch {
	case i >= int(s.spec.replicas):
		return violationUnless(!n.exists(), "is left over")
	case !s.isHealthy(i) || n.log != logCurrent || n.snapshotUnapplied:
		return "is no healthy voter"
	case n.clients != clientsServed:
		return "gets no clients"
	case n.pvc != pvcBound || s.hasWrongClass(n):
		return "is not on the volume that it shall be on"
	case s.needsRestart(i):
		return "does not run what the spec asks for"
	case n.hasOutdatedTrust() || n.mountedStage != s.rotation.issuedStage:
		return "has not loaded whom it shall trust"
	case n.fragmented:
		return "is not defragmented"
	case !n.confirmed:
		return "serves no clients"
	case n.markedMember != n.id:
		return "is not what its claim says"
	case (n.size < s.spec.size || n.expanding) && !s.options.APIRejections:
		return "has not grown"
	default:
		return ""
	}
}

func formatDecision(d decision.Decision) string {
	head := fmt.Sprintf("%s %s/%s", d.Outcome, d.Rule, d.Reason)
	if d.Action != nil {
		head += ": " + action.Describe(d.Action).String()
	}
	return head + "\n    " + d.Message.String()
}
