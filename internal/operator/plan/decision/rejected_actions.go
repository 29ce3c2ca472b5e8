package decision

import (
	"cmp"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// IsDeferred reports whether the decision has a deferrable action that the API server recently rejected with a
// permanent error. Next then continues with the later rules, one of which reports the rejection.
func IsDeferred(c *state.Cluster, d *Decision) bool {
	return d.Outcome == OutcomeAct && action.Describe(d.Action).Deferrable && c.RejectedActions[action.Describe(d.Action).Name].Failed()
}

// ReportRejection reports that the API server rejected an action of this type, or returns nil if it did not. The
// message starts with summary.
func ReportRejection(c *state.Cluster, rejected action.Action, summary string) *Decision {
	failure := c.RejectedActions[action.Describe(rejected).Name]
	if !failure.Failed() {
		return nil
	}
	reasonCode, fix := ClassifyRejection(failure)
	d := Blocked(reasonCode, summary+": "+failure.Message, failure.Advice, fix)
	if failure.Cause != state.CauseOverridden {
		d.Note("Quorate tries again every minute").Advise(alternativeAdvice(c, rejected))
	}
	return d.Note(describeRejectionImpact(rejected))
}

// ClassifyRejection returns the reason and the advice for a request that the API server has rejected.
func ClassifyRejection(failure state.Failure) (reason.Reason, advice.Advice) {
	switch failure.Cause {
	case state.CauseOverridden:
		return reason.Overridden, advice.ExemptObject
	case state.CauseQuotaExceeded:
		return reason.QuotaExceeded, advice.RaiseResourceQuota
	default:
		return reason.Forbidden, cmp.Or(failure.Advice, advice.AllowRequest)
	}
}

// DescribeRejectedQuestion returns the value of StoreCheck.Problem if the Job that asks the store cannot be created, and otherwise nil.
func DescribeRejectedQuestion(o *state.Observation) *state.Problem {
	failure := o.RejectedActions[action.Describe(action.AskStore{}).Name]
	if !o.StoreCheck.IsDue || !failure.Failed() {
		return nil
	}

	reasonCode, fix := ClassifyRejection(failure)
	return &state.Problem{Reason: reasonCode, Message: "The Job that asks the store cannot be created: " + failure.Message, Advice: []advice.Advice{fix}}
}

// alternativeAdvice returns another way to resolve the rejection, if there is one.
func alternativeAdvice(c *state.Cluster, rejected action.Action) advice.Advice {
	switch rejected.(type) {
	case action.ExpandVolumes:
		return advice.KeepVolumeSize.With("size", state.FormatQuantity(c.SmallestPVCSize()))
	case action.DeleteStaleClaim, action.RecreateStatefulSet, action.VerifyBackup, action.IssueCertificates:
		return advice.Advice{}
	default:
		return advice.RevertSpecChange
	}
}

// describeRejectionImpact explains which operations continue while an action is rejected. A blocked rollout also
// blocks maintenance, because its rule comes first.
func describeRejectionImpact(rejected action.Action) string {
	switch rejected.(type) {
	case action.ValidateSpec, action.UpdateTemplate:
		return "CA rotation and defragmentation are on hold. A member that loses its data is still replaced"
	default:
		return "Everything else continues"
	}
}
