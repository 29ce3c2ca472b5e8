package plan

import (
	"cmp"
	"fmt"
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
	return keep(w.Objects, func(o Object) bool { return o.State == ObjectMissing || o.State == ObjectDrifted })
}

// optional reports whether nothing that Quorate does rests on what is wrong with the object. Where a
// NetworkPolicy is missing nobody is kept away; one that was changed may keep members from each other.
func (o Object) optional() bool {
	return o.ForClients || o.Kind == kindCertificate || o.Kind == "NetworkPolicy" && o.State == ObjectMissing
}

func (w *world) repair(broken []Object, optional bool) *Decision {
	var details []string
	reason := ReasonRepairing
	for _, o := range broken {
		if o.State == ObjectDrifted {
			details = append(details, fmt.Sprintf("%s/%s differs: %s", o.Kind, o.Name, o.Detail))
			continue
		}
		details = append(details, fmt.Sprintf("%s/%s is missing", o.Kind, o.Name))
		if o.Kind == "StatefulSet" && !w.formed() {
			reason = ReasonCreating
		}
	}
	return act(Apply{objectNames(broken), optional}, reason, strings.Join(details, "; ")+".")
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
	return act(DeleteObjects{targets}, ReasonRepairing, fmt.Sprintf("Deleting %s, which is no longer needed.", strings.Join(targets, ", ")))
}
