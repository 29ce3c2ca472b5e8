package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// deleteOrphanedPods deletes pods whose Node is confirmed to be gone: nothing else ever will,
// and their names are needed elsewhere.
func deleteOrphanedPods(w *planner) *Decision {
	for _, m := range w.Members {
		if m.NodeGone && m.Pod != state.PodAbsent {
			return act(action.ForceDeletePod{Name: m.Name}, reason.ReplacingMember, fmt.Sprintf("The node of pod %q no longer exists. Deleting the pod.", m.Name))
		}
	}
	return nil
}
