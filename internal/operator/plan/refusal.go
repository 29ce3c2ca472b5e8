package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// deferred reports whether what a rule decides was refused for good a moment ago: the rules
// below go on, and one of them says so.
func (w *planner) deferred(d *Decision) bool {
	return d.Outcome == OutcomeAct && action.Describe(d.Action).Deferrable && w.Refused[action.Describe(d.Action).Name].Failed()
}

// refusal says what was refused; nil when nothing was.
func (w *planner) refusal(step action.Action, what string) *Decision {
	why := w.Refused[action.Describe(step).Name]
	switch {
	case !why.Failed():
		return nil
	case why.Cause == state.CauseQuotaExceeded:
		return blocked(reason.QuotaExceeded, fmt.Sprintf("%s: %s. Raise the namespace's ResourceQuota%s. Quorate tries again every minute. %s.", what, why.Message, w.alternative(step), meanwhile(step)))
	default:
		return blocked(reason.Forbidden, fmt.Sprintf("%s: %s. Fix the cause of this refusal%s. Quorate tries again every minute. %s.", what, why.Message, w.alternative(step), meanwhile(step)))
	}
}

// alternative is what a person can do instead.
func (w *planner) alternative(step action.Action) string {
	switch step.(type) {
	case action.ExpandVolumes:
		return ", or set spec.storage.size back to " + state.FormatQuantity(w.smallestClaimSize())
	case action.DeleteStaleClaim, action.RecreateStatefulSet:
		return ""
	default:
		return ", or revert the spec"
	}
}

// meanwhile is what happens while an action is refused. The rule of rollouts comes before those of maintenance.
func meanwhile(step action.Action) string {
	switch step.(type) {
	case action.ValidateSpec, action.UpdateTemplate:
		return "CA rotation and defragmentation are on hold. A member that loses its data is still replaced"
	default:
		return "Everything else continues"
	}
}
