package admission

import "fmt"

// Outcome classifies the predicted result of creating a new pod.
type Outcome string

// The outcomes of a check.
const (
	Accepted         Outcome = "Accepted"
	ExceedsNodes     Outcome = "ExceedsNodes"
	ExceedsQuota     Outcome = "ExceedsQuota"
	BreaksLimitRange Outcome = "BreaksLimitRange"
	// PVCBreaksLimitRange means that a LimitRange would reject the pod's new PVC.
	PVCBreaksLimitRange Outcome = "ClaimBreaksLimitRange"
	// Rejected covers all other rejections, such as by Pod Security, an admission policy, a webhook or a missing
	// PriorityClass.
	Rejected Outcome = "Rejected"
	// NoAnswer means that the API server could not decide. A retry may succeed.
	NoAnswer Outcome = "NoAnswer"
	// TooManyRules means that the list of LimitRanges or ResourceQuotas is too large to read. Verdict.Message is the kind.
	TooManyRules Outcome = "TooManyRules"
	// NotChecked means that no rejection was found, but the caller lacks a permission that the check needs.
	NotChecked Outcome = "NotChecked"
)

// Verdict is the result of a check.
type Verdict struct {
	Outcome Outcome
	// Message is a human-readable clause with details. It is empty if the outcome needs none.
	Message string
}

// Explain returns why a new pod may fail to start, and how to fix that. The text is worded to follow "because".
func (v Verdict) Explain() string {
	const resources = "spec.podTemplate.resources"
	switch v.Outcome {
	case ExceedsNodes:
		return "a new pod requests more CPU, memory or ephemeral storage than any node has. " +
			"Lower the requests in " + resources + ", or those that a LimitRange or a sidecar adds. Or add larger nodes."
	case ExceedsQuota:
		return fmt.Sprintf("%s. Change the quota. If it is about CPU, memory or ephemeral storage, you can change %s instead.", v.Message, resources)
	case BreaksLimitRange:
		return fmt.Sprintf("a LimitRange of the namespace would refuse a new pod: %s. "+
			"Set both requests and limits in %s to values that it allows, or change the LimitRange.", v.Message, resources)
	case PVCBreaksLimitRange:
		return v.Message + ". Change the LimitRange."
	case Rejected:
		return fmt.Sprintf("the API server refused a new pod in a dry run: %s. Correct spec.podTemplate, or fix what the refusal names.", v.Message)
	case NoAnswer:
		return fmt.Sprintf("the dry run of a new pod had no result: %s. If this lasts, check the admission webhooks for pods.", v.Message)
	case TooManyRules:
		return fmt.Sprintf("the %s of the namespace are too large to check a new pod against them. Delete some, or shorten them.", v.Message)
	default:
		return v.Message
	}
}
