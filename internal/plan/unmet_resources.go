package plan

import "fmt"

// unmetResources says why a new pod would not start with the resources of the spec; nil if no cause is known.
// No member that runs is stopped then (decision 0054).
func (w *world) unmetResources() *Trouble {
	switch t := w.Template; {
	case t.ExceedsNodes:
		return &Trouble{Reason: ReasonUnschedulable, Message: resources + " requests more CPU or memory than any node has. Lower the requests. " +
			"Or add larger nodes: Quorate sees them within five minutes. If an autoscaler adds them, see docs/rollout.md#resources."}
	case t.ExceedsQuota != "":
		return &Trouble{Reason: ReasonQuotaExceeded, Message: fmt.Sprintf("%s. Correct %s, or change the quota.", t.ExceedsQuota, resources)}
	case t.BreaksLimitRange != "":
		return &Trouble{Reason: ReasonPodRejected, Message: fmt.Sprintf("a LimitRange of the namespace would refuse a new pod: %s. "+
			"Set both requests and limits in %s to values that it allows, or change the LimitRange.", t.BreaksLimitRange, resources)}
	}
	return nil
}
