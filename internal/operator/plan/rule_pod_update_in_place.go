package plan

import (
	"fmt"
	"slices"
	"strings"
)

// resources is how a change of them begins: it may take from a member what it needs to serve.
const resources = "spec.podTemplate.resources"

// podUpdate changes on pods, as they run, what needs no restart: one after the
// other, as what it does to a pod shows only then.
func podUpdate(w *world) *Decision {
	if !w.WasFormed() || slices.ContainsFunc(w.Members, func(m Member) bool { return m.Adjusting != "" }) {
		return nil
	}
	var notReady []listedMember // what was changed on them may be the cause: it goes no further
	if w.Etcd.Reached {
		notReady = w.notReady(listedMember{})
	}
	for _, m := range w.Members {
		spared := strings.Contains(m.Adjust, resources) && len(notReady) > 0 && !slices.ContainsFunc(notReady, func(s listedMember) bool { return s.at != nil && s.at.Name == m.Name })
		if m.Adjust != "" && m.Pod == PodRunning && !spared {
			return act(UpdatePod{m.Name}, ReasonUpdatingPods, fmt.Sprintf("Updating %s of pod %q without a restart.", m.Adjust, m.Name))
		}
	}
	return nil
}

// podUpdateNotReady names the update where a member is not ready.
func podUpdateNotReady(w *world) *Decision {
	if len(w.notReady(listedMember{})) == 0 {
		return nil
	}
	return podUpdateProgress(w)
}

// podUpdateProgress waits for nodes. That may never end, so maintenance comes first.
func podUpdateProgress(w *world) *Decision {
	if d := w.refusal(UpdatePod{}, "The running pods cannot be updated"); d != nil && slices.ContainsFunc(w.Members, func(m Member) bool { return m.Adjust != "" }) {
		if t := w.Template.PodRefused; t != nil && t.Reason == ReasonPodRejected { // a LimitRange
			return blocked(t.Reason, "The running pods keep their resources, because "+t.Message+" Until then, a pod that ends does not come back.")
		}
		return d
	}
	notReady := w.notReady(listedMember{})
	for _, m := range w.Members {
		if m.Adjusting != "" { // it may last, and must hide no member that is down
			return awaitListed(notReady, ReasonUpdatingPods, fmt.Sprintf("%s%s: %s.", w.unhealthyVoters(), m.Name, m.Adjusting))
		}
	}
	for _, m := range w.Members {
		if strings.Contains(m.Adjust, resources) && len(notReady) > 0 {
			return awaitListed(notReady, ReasonUpdatingPods, fmt.Sprintf("%s of pod %q is updated once every voter is healthy and has caught up. Waiting for %s. If the change is the cause, revert it.%s", m.Adjust, m.Name, w.whyNotReady(notReady), w.replaceAdvice(notReady)))
		}
	}
	return nil
}
