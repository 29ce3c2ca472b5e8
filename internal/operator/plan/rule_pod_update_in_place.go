package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// updatePodsInPlace changes on pods, as they run, what needs no restart: one after the
// other, as what it does to a pod shows only then.
func updatePodsInPlace(w *planner) *Decision {
	if !w.WasFormed() || slices.ContainsFunc(w.Members, func(m state.Member) bool { return m.Adjusting != "" }) {
		return nil
	}
	var notReady []state.ListedMember // what was changed on them may be the cause: it goes no further
	if w.Etcd.QuorumReadOK {
		notReady = w.NotReadyVotersExcept(state.ListedMember{})
	}
	for _, m := range w.Members {
		spared := m.InPlaceChanges.Has(state.FieldResources) && len(notReady) > 0 && !slices.ContainsFunc(notReady, func(s state.ListedMember) bool { return s.Replica != nil && s.Replica.Name == m.Name })
		if m.InPlaceChanges.Any() && m.Pod == state.PodRunning && !spared {
			return act(action.UpdatePod{Name: m.Name}, reason.UpdatingPods, fmt.Sprintf("Updating %s of pod %q without a restart.", m.InPlaceChanges, m.Name))
		}
	}
	return nil
}

// reportUnhealthyPodUpdate names the update where a member is not ready.
func reportUnhealthyPodUpdate(w *planner) *Decision {
	if len(w.NotReadyVotersExcept(state.ListedMember{})) == 0 {
		return nil
	}
	return reportPendingPodUpdate(w)
}

// reportPendingPodUpdate waits for nodes. That may never end, so maintenance comes first.
func reportPendingPodUpdate(w *planner) *Decision {
	if d := w.refusal(action.UpdatePod{}, "The running pods cannot be updated"); d != nil && slices.ContainsFunc(w.Members, func(m state.Member) bool { return m.InPlaceChanges.Any() }) {
		if t := w.Template.PodRefused; t != nil && t.Reason == reason.PodRejected { // a LimitRange
			return blocked(t.Reason, "The running pods keep their resources, because "+t.Message+" Until then, a pod that ends does not come back.")
		}
		return d
	}
	notReady := w.NotReadyVotersExcept(state.ListedMember{})
	for _, m := range w.Members {
		if m.Adjusting != "" { // it may last, and must hide no member that is down
			return awaitListed(notReady, reason.UpdatingPods, fmt.Sprintf("%s%s: %s.", w.unhealthyVoters(), m.Name, m.Adjusting))
		}
	}
	for _, m := range w.Members {
		if m.InPlaceChanges.Has(state.FieldResources) && len(notReady) > 0 {
			return w.withReplaceAdvice(notReady, awaitListed(notReady, reason.UpdatingPods, fmt.Sprintf("%s of pod %q is updated once every voter is healthy and has caught up. Waiting for %s. If the change is the cause, revert it.", m.InPlaceChanges, m.Name, w.ExplainNotReady(notReady))))
		}
	}
	return nil
}
