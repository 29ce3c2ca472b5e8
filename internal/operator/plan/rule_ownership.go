package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// acquireOwnership lets exactly one operator act on a cluster, and records it in the status. See state.Observation.IsOwnedByOther.
func acquireOwnership(w *planner) *Decision {
	switch {
	case w.IsOwnedByOther(w.Desired.Operator) && w.Desired.Operator != "":
		return wait(reason.OtherOperator, fmt.Sprintf("The annotation etcd.quorate.dev/operator assigns this cluster to operator %s. This operator, %s, changes nothing.", w.Desired.Operator, w.Self))
	case w.IsOwnedByOther(w.Desired.Operator):
		return wait(reason.OtherOperator, fmt.Sprintf("Operator %s manages this cluster. To let this operator manage it, annotate the EtcdCluster with etcd.quorate.dev/operator=%s.", w.Record.Operator, w.Self))
	case w.Record.Operator == w.Self:
		return nil
	case w.Record.Operator == "":
		return act(action.AcquireOwnership{}, reason.AcquiringOwnership, fmt.Sprintf("Operator %s now manages this cluster.", w.Self))
	default:
		return act(action.AcquireOwnership{}, reason.AcquiringOwnership, fmt.Sprintf("Operator %s now manages this cluster instead of %s, as the annotation asks.", w.Self, w.Record.Operator))
	}
}
