package plan

import "fmt"

// orphanedPods deletes pods whose Node is confirmed to be gone: nothing else ever will,
// and their names are needed elsewhere.
func orphanedPods(w *world) *Decision {
	for _, m := range w.Members {
		if m.NodeGone && m.Pod != PodAbsent {
			return act(ForceDeletePod{m.Name}, ReasonReplacing, fmt.Sprintf("The node of pod %q no longer exists. Deleting the pod.", m.Name))
		}
	}
	return nil
}
