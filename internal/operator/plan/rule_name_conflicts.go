package plan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// resolveNameConflicts refuses what others own and waits for what a former life leaves. Members that serve
// need no Service for clients: see reportUnappliedObjects.
func resolveNameConflicts(w *planner) *Decision {
	needed := func(o state.Object) bool { return !w.IsFormed() || !o.ForClients }
	return cmp.Or(w.taken(needed), orphans(w), w.undeleted(needed))
}

// undeleted waits for the first of some objects that is being deleted; nil where none is.
func (w *planner) undeleted(of func(state.Object) bool) *Decision {
	for _, o := range w.Objects {
		if o.State == state.ObjectLeaving && of(o) {
			return wait(reason.WaitingForGarbageCollection, fmt.Sprintf("Waiting until %s/%s is deleted: %s.", o.Kind, o.Name, o.Detail))
		}
	}
	return nil
}

// taken names the first of some objects that is somebody else's; nil where none is.
func (w *planner) taken(of func(state.Object) bool) *Decision {
	for _, o := range w.Objects {
		if o.State == state.ObjectTaken && of(o) {
			advice := fmt.Sprintf("Delete this EtcdCluster, and apply it under another name. Or delete that %s if nobody needs it.", o.Kind)
			if w.IsFormed() {
				advice = fmt.Sprintf("Delete that %s if nobody needs it. An EtcdCluster with another name would not have this one's data.", o.Kind)
			}
			return blocked(reason.NameTaken, fmt.Sprintf("%s/%s already exists and does not belong to this EtcdCluster: %s. %s", o.Kind, o.Name, o.Detail, advice))
		}
	}
	return nil
}

// orphans takes back what Quorate made for a former EtcdCluster of this name.
func orphans(w *planner) *Decision {
	targets := w.objectsThatAre(state.ObjectOrphaned)
	if len(targets) == 0 {
		return nil
	}
	return act(action.Adopt{Objects: targets}, reason.Repairing, fmt.Sprintf("Adopting %s, which a deleted EtcdCluster of the same name left behind.", strings.Join(targets, ", ")))
}
