package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// updatePodsInPlace applies the changes that need no restart to running pods. It updates one pod at a time, because
// the effect of a change shows only after it is applied.
func updatePodsInPlace(p *planner) *Decision {
	if !p.WasFormed() || slices.ContainsFunc(p.Members, func(m state.Member) bool { return m.PendingResize != "" }) {
		return nil
	}
	var notReady []state.ListedMember // A resize may be why these voters are not ready, so it must not spread to the other pods.
	if p.Etcd.QuorumReadOK {
		notReady = p.NotReadyVotersExcept(state.ListedMember{})
	}
	for _, m := range p.Members {
		if m.InPlaceChanges.Has(state.FieldResources) && p.IsOverridden(state.KindStatefulSet) {
			continue // A resize would bypass the policy for the template.
		}
		holdResize := m.InPlaceChanges.Has(state.FieldResources) && len(notReady) > 0 &&
			!slices.ContainsFunc(notReady, func(l state.ListedMember) bool { return l.Replica != nil && l.Replica.Name == m.Name })
		if m.InPlaceChanges.Any() && m.Pod == state.PodRunning && !holdResize {
			return act(action.UpdatePod{Name: m.Name}, reason.UpdatingPods, fmt.Sprintf("Updating %s of pod %q without a restart.", m.InPlaceChanges, m.Name))
		}
	}
	return nil
}

// reportUnhealthyPodUpdate reports a pending in-place update while a voter is not ready, because the update may be the
// cause.
func reportUnhealthyPodUpdate(p *planner) *Decision {
	if len(p.NotReadyVotersExcept(state.ListedMember{})) == 0 {
		return nil
	}
	return reportPendingPodUpdate(p)
}

// reportPendingPodUpdate reports in-place updates that are rejected, on hold, or waiting for a node. A node may never
// complete a resize, so this rule comes after maintenance.
func reportPendingPodUpdate(p *planner) *Decision {
	needsUpdate := func(m state.Member) bool { return m.InPlaceChanges.Any() }
	if d := p.reportRejection(action.UpdatePod{}, "The running pods cannot be updated"); d != nil && slices.ContainsFunc(p.Members, needsUpdate) {
		if problem := p.Template.PodRejection; problem != nil && problem.Reason == reason.PodRejected { // A LimitRange rejects the new resources.
			return blocked(problem.Reason, "The running pods keep their resources, because "+problem.Message+" Until then, a pod that ends does not come back.")
		}
		return d
	}
	notReady := p.NotReadyVotersExcept(state.ListedMember{})
	for _, m := range p.Members {
		if m.PendingResize != "" { // The wait may be long, so the message must also report members that are down.
			return awaitListed(notReady, reason.UpdatingPods, fmt.Sprintf("%s%s: %s.", p.unhealthyVotersNote(), m.Name, m.PendingResize))
		}
	}
	for _, m := range p.Members {
		if m.InPlaceChanges.Has(state.FieldResources) && len(notReady) > 0 {
			return p.withReplaceAdvice(notReady, awaitListed(notReady, reason.UpdatingPods, fmt.Sprintf(
				"%s of pod %q is updated once every voter is healthy and has caught up. Waiting for %s. If the change is the cause, revert it.",
				m.InPlaceChanges, m.Name, p.ExplainNotReady(notReady))))
		}
	}
	return nil
}
