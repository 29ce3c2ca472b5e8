package plan

import (
	"cmp"
	"fmt"
	"strings"
)

// nameConflicts refuses what others own and waits for what a former life leaves. Members that serve
// need no Service for clients: see objectsProgress.
func nameConflicts(w *world) *Decision {
	needed := func(o Object) bool { return !w.formed() || !o.ForClients }
	return cmp.Or(w.taken(needed), orphans(w), w.undeleted(needed))
}

// undeleted waits for the first of some objects that is being deleted; nil where none is.
func (w *world) undeleted(of func(Object) bool) *Decision {
	for _, o := range w.Objects {
		if o.State == ObjectLeaving && of(o) {
			return wait(ReasonLeaving, fmt.Sprintf("Waiting until %s/%s is deleted: %s.", o.Kind, o.Name, o.Detail))
		}
	}
	return nil
}

// taken names the first of some objects that is somebody else's; nil where none is.
func (w *world) taken(of func(Object) bool) *Decision {
	for _, o := range w.Objects {
		if o.State == ObjectTaken && of(o) {
			advice := fmt.Sprintf("Delete this EtcdCluster, and apply it under another name. Or delete that %s if nobody needs it.", o.Kind)
			if w.formed() {
				advice = fmt.Sprintf("Delete that %s if nobody needs it. An EtcdCluster with another name would not have this one's data.", o.Kind)
			}
			return blocked(ReasonNameTaken, fmt.Sprintf("%s/%s already exists and does not belong to this EtcdCluster: %s. %s", o.Kind, o.Name, o.Detail, advice))
		}
	}
	return nil
}

// orphans takes back what Quorate made for a former EtcdCluster of this name.
func orphans(w *world) *Decision {
	targets := w.objectsThatAre(ObjectOrphaned)
	if len(targets) == 0 {
		return nil
	}
	return act(Adopt{targets}, ReasonRepairing, fmt.Sprintf("Adopting %s, which a deleted EtcdCluster of the same name left behind.", strings.Join(targets, ", ")))
}
