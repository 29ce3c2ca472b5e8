package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// objectsThatAre names those in one state.
func (w *world) objectsThatAre(state ObjectState) []string {
	return objectNames(keep(w.Objects, func(o Object) bool { return o.State == state }))
}

// objectNames names objects as Kind/name.
func objectNames(all []Object) []string {
	return collect(all, func(o Object) string { return o.Kind + "/" + o.Name })
}

// objects creates what is missing and repairs what drifted, all at once: each
// object is applied by itself and none of it disturbs a running member. Once the
// cluster is formed, what is optional comes last and alone: all else goes on
// where the API server refuses it.
func objects(w *world) *Decision {
	if d := surplus(w); d != nil {
		return d
	}
	broken := w.broken()
	needed := keep(broken, func(o Object) bool { return !w.formed() || !o.optional() })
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
func (w *world) broken() []Object {
	return keep(w.Objects, func(o Object) bool { return o.State == ObjectMissing || o.State.Differs() })
}

// optional reports whether nothing that Quorate does rests on what is wrong with the object. Where a
// NetworkPolicy is missing nobody is kept away; one that was changed may keep members from each other.
func (o Object) optional() bool {
	return o.ForClients || o.Kind == kindCertificate || o.Kind == "NetworkPolicy" && o.State == ObjectMissing
}

// repair calls it a repair only where somebody else has changed or deleted something.
func (w *world) repair(broken []Object, optional bool) *Decision {
	names := objectNames(broken)
	apply := Apply{names, optional}
	switch {
	case !w.formed() && slices.ContainsFunc(broken, func(o Object) bool { return o.Kind == "StatefulSet" && o.State == ObjectMissing }):
		return act(apply, ReasonCreating, "Creating "+strings.Join(names, ", ")+".")
	case !slices.ContainsFunc(broken, func(o Object) bool { return o.State != ObjectOutdated }):
		return act(apply, ReasonUpdatingObjects, "Updating "+strings.Join(names, ", ")+" to match the spec and the members.")
	default:
		return act(apply, ReasonRepairing, strings.Join(collect(broken, Object.fault), "; ")+".")
	}
}

// fault says in a clause what is wrong with a broken object.
func (o Object) fault() string {
	switch o.State {
	case ObjectDrifted:
		return fmt.Sprintf("%s/%s differs: %s", o.Kind, o.Name, o.Detail)
	case ObjectOutdated:
		return fmt.Sprintf("%s/%s is outdated", o.Kind, o.Name)
	default:
		return fmt.Sprintf("%s/%s is missing", o.Kind, o.Name)
	}
}

// objectsProgress says which objects the API server refuses, or somebody else has.
func objectsProgress(w *world) *Decision {
	all := func(Object) bool { return true }
	if d := cmp.Or(w.taken(all), w.undeleted(all)); d != nil {
		return d
	}
	if len(w.broken()) == 0 {
		return nil
	}
	return w.refusal(Apply{}, "Not all objects of the cluster can be created or repaired")
}

// surplus deletes what the cluster does not need any more: the budget of a
// cluster that shrank to one member would block every drain.
func surplus(w *world) *Decision {
	targets := w.objectsThatAre(ObjectSurplus)
	if len(targets) == 0 {
		return nil
	}
	return act(DeleteObjects{targets}, ReasonUpdatingObjects, fmt.Sprintf("Deleting %s, which is no longer needed.", strings.Join(targets, ", ")))
}
