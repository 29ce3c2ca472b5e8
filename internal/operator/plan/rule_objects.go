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

// objectsThatAre names those in one state.
func (w *planner) objectsThatAre(stateName state.ObjectState) []string {
	return objectNames(list.Filter(w.Objects, func(o state.Object) bool { return o.State == stateName }))
}

// objectNames names objects as Kind/name.
func objectNames(all []state.Object) []string {
	return list.Map(all, func(o state.Object) string { return o.Kind + "/" + o.Name })
}

// applyObjects creates what is missing and repairs what drifted, all at once: each
// object is applied by itself and none of it disturbs a running member. Once the
// cluster is formed, what is optional comes last and alone: all else goes on
// where the API server refuses it.
func applyObjects(w *planner) *Decision {
	if d := surplus(w); d != nil {
		return d
	}
	broken := w.broken()
	needed := list.Filter(broken, func(o state.Object) bool { return !w.IsFormed() || !o.IsOptional() })
	switch {
	case len(broken) == 0:
		return nil
	case len(needed) == 0:
		return w.repair(broken, true)
	default:
		return w.repair(needed, false)
	}
}

// broken are the objects to create or repair.
func (w *planner) broken() []state.Object {
	return list.Filter(w.Objects, func(o state.Object) bool { return o.State == state.ObjectMissing || o.State.Differs() })
}

// repair calls it a repair only where somebody else has changed or deleted something.
func (w *planner) repair(broken []state.Object, optional bool) *Decision {
	names := objectNames(broken)
	apply := action.Apply{Objects: names, Optional: optional}
	switch {
	case !w.IsFormed() && slices.ContainsFunc(broken, func(o state.Object) bool { return o.Kind == "StatefulSet" && o.State == state.ObjectMissing }):
		return act(apply, reason.Creating, "Creating "+strings.Join(names, ", ")+".")
	case !slices.ContainsFunc(broken, func(o state.Object) bool { return o.State != state.ObjectOutdated }):
		return act(apply, reason.UpdatingObjects, "Updating "+strings.Join(names, ", ")+" to match the spec and the members.")
	default:
		return act(apply, reason.Repairing, strings.Join(list.Map(broken, state.Object.DescribeDrift), "; ")+".")
	}
}

// reportUnappliedObjects says which objects the API server refuses, or somebody else has.
func reportUnappliedObjects(w *planner) *Decision {
	all := func(state.Object) bool { return true }
	if d := cmp.Or(w.taken(all), w.undeleted(all)); d != nil {
		return d
	}
	if len(w.broken()) == 0 {
		return nil
	}
	return w.refusal(action.Apply{}, "Not all objects of the cluster can be created or repaired")
}

// surplus deletes what the cluster does not need any more: the budget of a
// cluster that shrank to one member would block every drain.
func surplus(w *planner) *Decision {
	targets := w.objectsThatAre(state.ObjectSurplus)
	if len(targets) == 0 {
		return nil
	}
	return act(action.DeleteObjects{Objects: targets}, reason.UpdatingObjects, fmt.Sprintf("Deleting %s, which is no longer needed.", strings.Join(targets, ", ")))
}
