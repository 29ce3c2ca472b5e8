package objects

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// DeleteOrphanedPods force-deletes pods whose Node is confirmed to be deleted. No kubelet is left to complete their
// deletion, and the StatefulSet needs their names for new pods.
func DeleteOrphanedPods(c *state.Cluster) *decision.Decision {
	for _, m := range c.Members {
		if m.NodeDeleted && m.Pod != state.PodAbsent {
			return decision.Act(action.ForceDeletePod{Name: m.Name}, reason.ReplacingMember,
				fmt.Sprintf("The node of pod %q no longer exists. Deleting the pod.", m.Name))
		}
	}
	return nil
}
