package rollout

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// UpdatePodsInPlace applies the changes that need no restart to running pods. It updates one pod at a time, because
// the effect of a change shows only after it is applied.
func UpdatePodsInPlace(c *state.Cluster) *decision.Decision {
	if !c.WasFormed() || slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.PendingResize != "" }) {
		return nil
	}
	var notReady []state.ListedMember // A resize may be why these voters are not ready, so it must not spread to the other pods.
	if c.Etcd.QuorumReadOK {
		notReady = c.NotReadyVotersExcept(state.ListedMember{})
	}
	for _, m := range c.Members {
		if m.InPlaceChanges.Has(state.FieldResources) && c.IsOverridden(state.KindStatefulSet) {
			continue // A resize would bypass the policy for the template.
		}
		holdResize := m.InPlaceChanges.Has(state.FieldResources) && len(notReady) > 0 &&
			!slices.ContainsFunc(notReady, func(l state.ListedMember) bool { return l.Replica != nil && l.Replica.Name == m.Name })
		if m.InPlaceChanges.Any() && m.Pod == state.PodRunning && !holdResize {
			return decision.Act(action.UpdatePod{Name: m.Name}, reason.UpdatingPods, fmt.Sprintf("Updating %s of pod %q without a restart.", m.InPlaceChanges, m.Name))
		}
	}
	return nil
}

// ReportUnhealthyPodUpdate reports a pending in-place update while a voter is not ready, because the update may be the
// cause.
func ReportUnhealthyPodUpdate(c *state.Cluster) *decision.Decision {
	if len(c.NotReadyVotersExcept(state.ListedMember{})) == 0 {
		return nil
	}
	return ReportPendingPodUpdate(c)
}

// ReportPendingPodUpdate reports in-place updates that are rejected, on hold, or waiting for a node. A node may never
// complete a resize, so this rule comes after maintenance.
func ReportPendingPodUpdate(c *state.Cluster) *decision.Decision {
	needsUpdate := func(m state.Member) bool { return m.InPlaceChanges.Any() }
	if d := decision.ReportRejection(c, action.UpdatePod{}, "The running pods cannot be updated"); d != nil && slices.ContainsFunc(c.Members, needsUpdate) {
		if problem := c.Template.PodRejection; problem != nil && problem.Reason == reason.PodRejected { // A LimitRange rejects the new resources.
			return decision.AwaitProblem(problem, "The running pods keep their resources, because ").Note("A pod that ends now does not come back")
		}
		return d
	}
	notReady := c.NotReadyVotersExcept(state.ListedMember{})
	for _, m := range c.Members {
		if m.PendingResize != "" { // The wait may be long, so the message must also report members that are down.
			return decision.AwaitListed(notReady, reason.UpdatingPods, fmt.Sprintf("%s: %s", m.Name, m.PendingResize)).
				Advise(m.ResizeAdvice...).Join(decision.UnhealthyVotersWarning(c))
		}
	}
	for _, m := range c.Members {
		if m.InPlaceChanges.Has(state.FieldResources) && len(notReady) > 0 {
			cause := explainWait(c, notReady, fmt.Sprintf("%s of pod %q is updated once every voter is healthy and has caught up", m.InPlaceChanges, m.Name))
			return decision.WithReplaceAdvice(c, notReady, decision.AwaitListed(notReady, reason.UpdatingPods, cause).
				Advise(advice.RevertSpecChange.If(state.FirstProblemReason(state.Replicas(notReady)) != "")))
		}
	}
	return nil
}
