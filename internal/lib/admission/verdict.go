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
	// LacksResources means that a ResourceQuota requires a request or a limit that the pod does not set.
	LacksResources Outcome = "LacksResources"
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

// Explain returns why a new pod may fail to start. The clause is worded to follow "because".
func (v Verdict) Explain() string {
	switch v.Outcome {
	case ExceedsNodes:
		return "a new pod, with what a LimitRange or a sidecar adds, requests more CPU, memory or ephemeral storage than any node has"
	case BreaksLimitRange:
		return "a LimitRange of the namespace would refuse a new pod: " + v.Message
	case Rejected:
		return "the API server refused a new pod in a dry run: " + v.Message
	case NoAnswer:
		return "the dry run of a new pod had no result: " + v.Message
	case TooManyRules:
		return fmt.Sprintf("the %s of the namespace are too large to check a new pod against them", v.Message)
	default:
		return v.Message
	}
}
