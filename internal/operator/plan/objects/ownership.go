package objects

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AcquireOwnership lets exactly one operator act on a cluster, and records it in the status. See state.Observation.IsOwnedByOther.
func AcquireOwnership(c *state.Cluster) *decision.Decision {
	switch {
	case c.IsOwnedByOther(c.Desired.AssignedOperator) && c.Desired.AssignedOperator != "":
		return decision.Wait(reason.OtherOperator, fmt.Sprintf(
			"The annotation etcd.quorate.dev/operator assigns this cluster to operator %s. This operator, %s, changes nothing.",
			c.Desired.AssignedOperator, c.ThisOperator))
	case c.IsOwnedByOther(c.Desired.AssignedOperator):
		return decision.Wait(reason.OtherOperator, fmt.Sprintf("Operator %s manages this cluster", c.Record.Operator)).
			Advise(advice.TakeOverCluster.With("operator", c.ThisOperator))
	case c.Record.Operator == c.ThisOperator:
		return nil
	case c.Record.Operator == "":
		return decision.Act(action.AcquireOwnership{}, reason.AcquiringOwnership, fmt.Sprintf("Operator %s now manages this cluster.", c.ThisOperator))
	default:
		return decision.Act(action.AcquireOwnership{}, reason.AcquiringOwnership,
			fmt.Sprintf("Operator %s now manages this cluster instead of %s, as the annotation asks.", c.ThisOperator, c.Record.Operator))
	}
}
