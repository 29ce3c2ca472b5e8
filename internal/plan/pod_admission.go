package plan

import "fmt"

// newPodTrouble says why a new pod may not start with the spec; nil if no cause is known.
// No member that runs is stopped then (decision 0054).
func (w *world) newPodTrouble() *Trouble {
	switch t := w.Template; {
	case t.ExceedsNodes:
		return &Trouble{Reason: ReasonUnschedulable, Message: "a new pod requests more CPU, memory or ephemeral storage than any node has. " +
			"Lower the requests in " + resources + ", or those that a LimitRange or a sidecar adds. " +
			"Or add larger nodes: Quorate sees them within five minutes. If an autoscaler adds them, see docs/rollout.md#resources."}
	case t.ExceedsQuota != "":
		return &Trouble{Reason: ReasonQuotaExceeded, Message: fmt.Sprintf("%s. Correct %s, or change the quota.", t.ExceedsQuota, resources)}
	case t.BreaksLimitRange != "":
		return &Trouble{Reason: ReasonPodRejected, Message: fmt.Sprintf("a LimitRange of the namespace would refuse a new pod: %s. "+
			"Set both requests and limits in %s to values that it allows, or change the LimitRange.", t.BreaksLimitRange, resources)}
	case !w.hasQuorum():
		return nil // what follows is not certain, and must not keep a cluster down
	case t.Rejected != "":
		return &Trouble{Reason: ReasonPodRejected, Message: fmt.Sprintf("the API server refused a new pod in a dry run: %s. "+
			"Correct spec.podTemplate, or fix what the refusal names. A policy must also allow the operator's ServiceAccount to create this pod.", t.Rejected)}
	case t.NoAnswer != "":
		return &Trouble{Reason: ReasonCheckingAdmission, Passing: true, Message: fmt.Sprintf("the dry run of a new pod had no result: %s. "+
			"Quorate tries again. If this lasts, check the admission webhooks for pods.", t.NoAnswer)}
	}
	return nil
}
