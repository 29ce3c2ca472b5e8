package admission

import "fmt"

// Outcome is what would happen to a new pod.
type Outcome string

// The outcomes of a check.
const (
	Accepted         Outcome = "Accepted"
	ExceedsNodes     Outcome = "ExceedsNodes"
	ExceedsQuota     Outcome = "ExceedsQuota"
	BreaksLimitRange Outcome = "BreaksLimitRange"
	// ClaimBreaksLimitRange: the pod would get no new PVC.
	ClaimBreaksLimitRange Outcome = "ClaimBreaksLimitRange"
	// Rejected by anything else: Pod Security, an admission policy, a webhook, a missing PriorityClass.
	Rejected Outcome = "Rejected"
	// NoAnswer: the API server could not decide. It may later.
	NoAnswer Outcome = "NoAnswer"
	// TooManyRules: the LimitRanges or the ResourceQuotas are too long to be read. Why names the kind.
	TooManyRules Outcome = "TooManyRules"
	// NotChecked: no refusal was found, but the caller lacks a right that the check needs.
	NotChecked Outcome = "NotChecked"
)

// Verdict is the result of a check.
type Verdict struct {
	Outcome Outcome
	// Why is a clause for people, where the outcome does not say it all.
	Why string
}

// Explain says why a new pod may not start, and what to do. The text follows the word "because".
func (v Verdict) Explain() string {
	const resources = "spec.podTemplate.resources"
	switch v.Outcome {
	case ExceedsNodes:
		return "a new pod requests more CPU, memory or ephemeral storage than any node has. " +
			"Lower the requests in " + resources + ", or those that a LimitRange or a sidecar adds. Or add larger nodes."
	case ExceedsQuota:
		return fmt.Sprintf("%s. Change the quota. If it is about CPU, memory or ephemeral storage, you can change %s instead.", v.Why, resources)
	case BreaksLimitRange:
		return fmt.Sprintf("a LimitRange of the namespace would refuse a new pod: %s. "+
			"Set both requests and limits in %s to values that it allows, or change the LimitRange.", v.Why, resources)
	case ClaimBreaksLimitRange:
		return v.Why + ". Change the LimitRange."
	case Rejected:
		return fmt.Sprintf("the API server refused a new pod in a dry run: %s. Correct spec.podTemplate, or fix what the refusal names.", v.Why)
	case NoAnswer:
		return fmt.Sprintf("the dry run of a new pod had no result: %s. If this lasts, check the admission webhooks for pods.", v.Why)
	case TooManyRules:
		return fmt.Sprintf("the %s of the namespace are too large to check a new pod against them. Delete some, or shorten them.", v.Why)
	default:
		return v.Why
	}
}
