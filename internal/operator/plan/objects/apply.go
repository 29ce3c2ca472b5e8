package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// objectNamesInState returns the objects that are in the given state, as "Kind/name".
func (p *planner) objectNamesInState(objectState state.ObjectState) []string {
	return objectNames(list.Filter(p.Objects, func(o state.Object) bool { return o.State == objectState }))
}

// objectNames returns "Kind/name" for each object.
func objectNames(objects []state.Object) []string {
	return list.Map(objects, func(o state.Object) string { return o.Kind + "/" + o.Name })
}

// applyObjects creates missing objects and repairs drifted ones in a single action. That is safe because the objects
// are applied independently, and none disturbs a running member. In a formed cluster, optional objects are applied
// last and in a separate action, so that other work continues if the API server rejects them.
func applyObjects(p *planner) *Decision {
	if d := deleteUnneededObjects(p); d != nil {
		return d
	}
	pending := p.objectsToApply()
	required := list.Filter(pending, func(o state.Object) bool { return !p.IsFormed() || !o.IsOptional() })
	switch {
	case len(pending) == 0:
		return p.checkPodsCanStart()
	case len(required) == 0:
		return cmp.Or(p.checkPodsCanStart(), p.decideApply(pending, true))
	default:
		return p.decideApply(required, false)
	}
}

// objectsToApply returns the objects that are missing, drifted or outdated, unless an apply would have no effect.
func (p *planner) objectsToApply() []state.Object {
	return list.Filter(p.Objects, func(o state.Object) bool {
		return (o.State == state.ObjectMissing || o.State.Differs()) && !p.Override(o).Failed()
	})
}

// decideApply returns the decision to apply the objects. Its reason is Repairing only if an object was changed or
// deleted from outside.
func (p *planner) decideApply(objects []state.Object, optional bool) *Decision {
	names := objectNames(objects)
	apply := action.Apply{Objects: names, Optional: optional}
	switch {
	case !p.IsFormed() && slices.ContainsFunc(objects, func(o state.Object) bool { return o.Kind == state.KindStatefulSet && o.State == state.ObjectMissing }):
		return act(apply, reason.Creating, "Creating "+strings.Join(names, ", ")+".")
	case !slices.ContainsFunc(objects, func(o state.Object) bool { return o.State != state.ObjectOutdated }):
		return act(apply, reason.UpdatingObjects, "Updating "+strings.Join(names, ", ")+" to match the spec and the members.")
	default:
		return act(apply, reason.Repairing, strings.Join(list.Map(objects, state.Object.DescribeDrift), "; ")+".")
	}
}

// reportUnappliedObjects reports objects that have another owner, are being deleted, or are rejected by the API server.
func reportUnappliedObjects(p *planner) *Decision {
	matchAll := func(state.Object) bool { return true }
	if d := cmp.Or(p.reportNameConflict(matchAll), p.awaitObjectDeletion(matchAll)); d != nil {
		return d
	}
	if len(p.objectsToApply()) == 0 {
		return nil
	}
	return p.reportRejection(action.Apply{}, "Not all objects of the cluster can be created or repaired")
}

// deleteUnneededObjects deletes the objects that the cluster no longer needs. For example, the PodDisruptionBudget of
// a cluster that was scaled in to one member would block every drain.
func deleteUnneededObjects(p *planner) *Decision {
	targets := p.objectNamesInState(state.ObjectUnneeded)
	if len(targets) == 0 {
		return nil
	}
	return act(action.DeleteObjects{Objects: targets}, reason.UpdatingObjects,
		fmt.Sprintf("Deleting %s, which is no longer needed.", strings.Join(targets, ", ")))
}
