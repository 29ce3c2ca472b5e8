package objects

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RetainPVCs applies a change of spec.storage.whenDeleted to Retain. It runs even while the cluster is paused: it
// destroys nothing, and until it has run, deleting the EtcdCluster would delete data that the user wants to keep.
func RetainPVCs(c *state.Cluster) *decision.Decision {
	if !c.OwnerRefsToRemove.DeletableInStatus && len(c.OwnerRefsToRemove.PVCs)+len(c.OwnerRefsToRemove.Secrets) == 0 {
		return nil
	}
	return decision.Act(action.Retain(c.OwnerRefsToRemove), reason.MarkingVolumes,
		fmt.Sprintf("Keeping %s when the EtcdCluster is deleted, as spec.storage.whenDeleted asks.", c.OwnerRefsToRemove.Names()))
}

// OwnOldVolumes applies spec.storage.whenDeleted: Delete to the PVCs from before a restore. It waits until the restore
// is complete, because a rollback needs those PVCs.
func OwnOldVolumes(c *state.Cluster) *decision.Decision {
	if len(c.OwnerRefsToAdd) == 0 || !c.IsFormed() || c.Record.Restore.InProgress() {
		return nil
	}
	return decision.Act(action.OwnOldVolumes{PVCs: c.OwnerRefsToAdd}, reason.MarkingVolumes, fmt.Sprintf(
		"PVC %s from before a restore will be deleted with the EtcdCluster, as spec.storage.whenDeleted asks.",
		list.JoinQuoted(c.OwnerRefsToAdd)))
}
