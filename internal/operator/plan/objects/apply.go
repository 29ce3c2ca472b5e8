package objects

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// objectNamesInState returns the objects that are in the given state, as "Kind/name".
func objectNamesInState(c *state.Cluster, objectState state.ObjectState) []string {
	return state.ObjectNames(list.Filter(c.Objects, func(o state.Object) bool { return o.State == objectState }))
}

// ApplyObjects creates missing objects and repairs drifted ones in a single action. That is safe because the objects
// are applied independently, and none disturbs a running member. In a formed cluster, optional objects are applied
// last and in a separate action, so that other work continues if the API server rejects them.
func ApplyObjects(c *state.Cluster) *decision.Decision {
	if d := deleteUnneededObjects(c); d != nil {
		return d
	}
	pending := c.ObjectsToApply()
	required := list.Filter(pending, func(o state.Object) bool { return !c.IsFormed() || !o.IsOptional() })
	switch {
	case len(pending) == 0:
		return checkPodsCanStart(c)
	case len(required) == 0:
		return cmp.Or(checkPodsCanStart(c), decideApply(c, pending, true))
	default:
		return decideApply(c, required, false)
	}
}

// decideApply returns the decision to apply the objects. Its reason is Repairing only if an object was changed or
// deleted from outside.
func decideApply(c *state.Cluster, objects []state.Object, optional bool) *decision.Decision {
	names := state.ObjectNames(objects)
	apply := action.Apply{Objects: names, Optional: optional}
	switch {
	case !c.IsFormed() && slices.ContainsFunc(objects, func(o state.Object) bool { return o.Kind == state.KindStatefulSet && o.State == state.ObjectMissing }):
		return decision.Act(apply, reason.Creating, "Creating "+strings.Join(names, ", ")+".")
	case !slices.ContainsFunc(objects, func(o state.Object) bool { return o.State != state.ObjectOutdated }):
		return decision.Act(apply, reason.UpdatingObjects, "Updating "+strings.Join(names, ", ")+" to match the spec and the members.")
	default:
		return decision.Act(apply, reason.Repairing, strings.Join(list.Map(objects, state.Object.DescribeDrift), "; ")+".")
	}
}

// ReportUnappliedObjects reports objects that have another owner, are being deleted, or are rejected by the API server.
func ReportUnappliedObjects(c *state.Cluster) *decision.Decision {
	matchAll := func(state.Object) bool { return true }
	if d := cmp.Or(reportNameConflict(c, matchAll), awaitObjectDeletion(c, matchAll)); d != nil {
		return d
	}
	if len(c.ObjectsToApply()) == 0 {
		return nil
	}
	return decision.ReportRejection(c, action.Apply{}, "Not all objects of the cluster can be created or repaired")
}

// deleteUnneededObjects deletes the objects that the cluster no longer needs. For example, the PodDisruptionBudget of
// a cluster that was scaled in to one member would block every drain.
func deleteUnneededObjects(c *state.Cluster) *decision.Decision {
	targets := objectNamesInState(c, state.ObjectUnneeded)
	if len(targets) == 0 {
		return nil
	}
	return decision.Act(action.DeleteObjects{Objects: targets}, reason.UpdatingObjects,
		fmt.Sprintf("Deleting %s, which is no longer needed.", strings.Join(targets, ", ")))
}
