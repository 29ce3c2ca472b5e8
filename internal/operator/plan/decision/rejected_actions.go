package decision

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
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
	switch {
	case !failure.Failed():
		return nil
	case failure.Cause == state.CauseOverridden:
		return Blocked(reason.Overridden, fmt.Sprintf("%s: %s. %s %s.", summary, failure.Message, OverrideAdvice, describeRejectionImpact(rejected)))
	case failure.Cause == state.CauseQuotaExceeded:
		return Blocked(reason.QuotaExceeded, fmt.Sprintf(
			"%s: %s. Raise the namespace's ResourceQuota%s. Quorate tries again every minute. %s.",
			summary, failure.Message, alternativeAdvice(c, rejected), describeRejectionImpact(rejected)))
	default:
		return Blocked(reason.Forbidden, fmt.Sprintf(
			"%s: %s. Fix the cause of this refusal%s. Quorate tries again every minute. %s.",
			summary, failure.Message, alternativeAdvice(c, rejected), describeRejectionImpact(rejected)))
	}
}

// alternativeAdvice returns a message clause with another way to resolve the rejection, or "" if there is none.
func alternativeAdvice(c *state.Cluster, rejected action.Action) string {
	switch rejected.(type) {
	case action.ExpandVolumes:
		return ", or set spec.storage.size back to " + state.FormatQuantity(c.SmallestPVCSize())
	case action.DeleteStaleClaim, action.RecreateStatefulSet:
		return ""
	default:
		return ", or revert the spec"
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

const OverrideAdvice = "Exempt the object from that policy or controller. Quorate tries again every minute."
