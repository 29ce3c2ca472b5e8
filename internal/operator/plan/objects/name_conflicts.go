package plan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// resolveNameConflicts blocks on objects that have another owner, adopts orphans, and waits for the objects of a
// deleted EtcdCluster to disappear. The members of a formed cluster do not need the client Service, so
// reportUnappliedObjects reports that one later.
func resolveNameConflicts(p *planner) *Decision {
	isRequired := func(o state.Object) bool { return !p.IsFormed() || !o.ClientsOnly }
	return cmp.Or(p.reportNameConflict(isRequired), adoptOrphans(p), p.awaitObjectDeletion(isRequired))
}

// awaitObjectDeletion waits for the first matching object that is being deleted.
func (p *planner) awaitObjectDeletion(match func(state.Object) bool) *Decision {
	for _, o := range p.Objects {
		if o.State == state.ObjectTerminating && match(o) {
			return wait(reason.WaitingForGarbageCollection, fmt.Sprintf("Waiting until %s/%s is gone: %s.", o.Kind, o.Name, o.Detail))
		}
	}
	return nil
}

// reportNameConflict reports the first matching object that does not belong to this cluster.
func (p *planner) reportNameConflict(match func(state.Object) bool) *Decision {
	for _, o := range p.Objects {
		if o.State == state.ObjectNameTaken && match(o) {
			advice := fmt.Sprintf("Delete this EtcdCluster, and apply it under another name. Or delete that %s if nobody needs it.", o.Kind)
			if p.IsFormed() {
				advice = fmt.Sprintf("Delete that %s if nobody needs it. An EtcdCluster with another name would not have this one's data.", o.Kind)
			}
			return blocked(reason.NameTaken,
				fmt.Sprintf("%s/%s already exists and does not belong to this EtcdCluster: %s. %s", o.Kind, o.Name, o.Detail, advice))
		}
	}
	return nil
}

// adoptOrphans adopts the objects that Quorate created for a deleted EtcdCluster of the same name.
func adoptOrphans(p *planner) *Decision {
	targets := p.objectNamesInState(state.ObjectOrphaned)
	if len(targets) == 0 {
		return nil
	}
	return act(action.Adopt{Objects: targets}, reason.Repairing,
		fmt.Sprintf("Adopting %s, which a deleted EtcdCluster of the same name left behind.", strings.Join(targets, ", ")))
}
