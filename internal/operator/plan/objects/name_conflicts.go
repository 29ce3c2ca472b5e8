package objects

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ResolveNameConflicts blocks on objects that have another owner, adopts orphans, and waits for the objects of a
// deleted EtcdCluster to disappear. The members of a formed cluster do not need the client Service, so
// ReportUnappliedObjects reports that one later.
func ResolveNameConflicts(c *state.Cluster) *decision.Decision {
	isRequired := func(o state.Object) bool { return !c.IsFormed() || !o.ClientsOnly }
	return cmp.Or(reportNameConflict(c, isRequired), adoptOrphans(c), awaitObjectDeletion(c, isRequired))
}

// awaitObjectDeletion waits for the first matching object that is being deleted.
func awaitObjectDeletion(c *state.Cluster, match func(state.Object) bool) *decision.Decision {
	for _, o := range c.Objects {
		if o.State == state.ObjectTerminating && match(o) {
			return decision.Wait(reason.WaitingForGarbageCollection, fmt.Sprintf("Waiting until %s/%s is gone: %s.", o.Kind, o.Name, o.Detail))
		}
	}
	return nil
}

// reportNameConflict reports the first matching object that does not belong to this cluster.
func reportNameConflict(c *state.Cluster, match func(state.Object) bool) *decision.Decision {
	for _, o := range c.Objects {
		if o.State == state.ObjectNameTaken && match(o) {
			kind := o.Kind
			if kind == state.KindCertificate {
				kind += ".cert-manager.io"
			}
			return decision.Blocked(reason.NameTaken, fmt.Sprintf("%s/%s already exists and does not belong to this EtcdCluster: %s", o.Kind, o.Name, o.Detail),
				advice.RenameCluster.If(!c.IsFormed()), advice.FreeName.With("kind", kind, "name", o.Name).Proven())
		}
	}
	return nil
}

// adoptOrphans adopts the objects that Quorate created for a deleted EtcdCluster of the same name.
func adoptOrphans(c *state.Cluster) *decision.Decision {
	targets := objectNamesInState(c, state.ObjectOrphaned)
	if len(targets) == 0 {
		return nil
	}
	return decision.Act(action.Adopt{Objects: targets}, reason.Repairing,
		fmt.Sprintf("Adopting %s, which a deleted EtcdCluster of the same name left behind.", strings.Join(targets, ", ")))
}
