package lifecycle

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// If the volumes of the latest epoch have no cluster, an EtcdRestore from a survivor asks for the data from before the
// last restore. The cluster returns to those volumes with the steps of a rollback, but their marks stay. The same
// EtcdRestore then begins again, as an ordinary recovery, and forks a new timeline.

// findPVCsToReturnTo returns the PVCs from before the last restore. There are none unless the current volumes are known to have no cluster.
func findPVCsToReturnTo(c *state.Cluster) []state.EpochPVC {
	if c.WasFormed() || mayHaveUnreadData(c) {
		return nil
	}
	if superseded := c.SupersededPVCsWithData(); len(superseded) > 0 {
		return superseded
	}
	return c.OlderPVCs()
}

// beginReturn records the return first, because the current volumes cannot be read again once their pods have stopped.
// It returns nil if no EtcdRestore asks for a return, or if there is nothing to return to.
func beginReturn(c *state.Cluster) *decision.Decision {
	request := c.RestoreRequest
	if request == nil || !request.FromSurvivor || c.Hibernated || slices.Contains(c.Record.RolledBack, request.UID) {
		return nil
	}
	pvcs := findPVCsToReturnTo(c)
	if len(pvcs) == 0 {
		return nil
	}

	return decision.Act(action.BeginRestore{Name: request.Name, UID: request.UID, Epoch: c.Record.Epoch, ReturnTo: pvcs[0].Epoch}, reason.RecoveringFromSurvivor,
		fmt.Sprintf("EtcdRestore %q recovers the cluster from PVC %s, with the data from before its last restore.",
			request.Name, list.JoinQuoted(epochPVCNames(pvcs))))
}

// ReturnDryRun describes a recovery from the superseded volumes. It returns nil unless a recovery would use those.
func ReturnDryRun(c *state.Cluster) *decision.RestoreStatus {
	pvcs := findPVCsToReturnTo(c)
	if len(pvcs) == 0 {
		return nil
	}
	return &decision.RestoreStatus{Reason: reason.DryRun, Message: message.Newf(
		"The cluster would return to PVC %s, with the data from before its last restore. All later writes would be missing. "+
			"The member with the most complete log would start a new timeline, and the PVCs of the others would be deleted. "+
			"If the restore could not mark these volumes, they would serve as they are, under their old cluster ID",
		list.JoinQuoted(epochPVCNames(pvcs)))}
}
