package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// acquireOwnership lets exactly one operator act on a cluster, and records it in the status. See state.Observation.IsOwnedByOther.
func acquireOwnership(p *planner) *Decision {
	switch {
	case p.IsOwnedByOther(p.Desired.AssignedOperator) && p.Desired.AssignedOperator != "":
		return wait(reason.OtherOperator, fmt.Sprintf(
			"The annotation etcd.quorate.dev/operator assigns this cluster to operator %s. This operator, %s, changes nothing.",
			p.Desired.AssignedOperator, p.ThisOperator))
	case p.IsOwnedByOther(p.Desired.AssignedOperator):
		return wait(reason.OtherOperator, fmt.Sprintf(
			"Operator %s manages this cluster. To let this operator manage it, annotate the EtcdCluster with etcd.quorate.dev/operator=%s.",
			p.Record.Operator, p.ThisOperator))
	case p.Record.Operator == p.ThisOperator:
		return nil
	case p.Record.Operator == "":
		return act(action.AcquireOwnership{}, reason.AcquiringOwnership, fmt.Sprintf("Operator %s now manages this cluster.", p.ThisOperator))
	default:
		return act(action.AcquireOwnership{}, reason.AcquiringOwnership,
			fmt.Sprintf("Operator %s now manages this cluster instead of %s, as the annotation asks.", p.ThisOperator, p.Record.Operator))
	}
}
