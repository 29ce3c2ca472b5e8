package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// retainPVCs applies a change of spec.storage.whenDeleted to Retain. It runs even while the cluster is paused: it
// destroys nothing, and until it has run, deleting the EtcdCluster would delete data that the user wants to keep.
func retainPVCs(p *planner) *Decision {
	if !p.OwnerRefsToRemove.DeletableInStatus && len(p.OwnerRefsToRemove.PVCs)+len(p.OwnerRefsToRemove.Secrets) == 0 {
		return nil
	}
	return act(action.Retain(p.OwnerRefsToRemove), reason.MarkingVolumes,
		fmt.Sprintf("Keeping %s when the EtcdCluster is deleted, as spec.storage.whenDeleted asks.", p.OwnerRefsToRemove.Names()))
}

// ownOldVolumes applies spec.storage.whenDeleted: Delete to the PVCs from before a restore. It waits until the restore
// is complete, because a rollback needs those PVCs.
func ownOldVolumes(p *planner) *Decision {
	if len(p.OwnerRefsToAdd) == 0 || !p.IsFormed() || p.Record.Restore.InProgress() {
		return nil
	}
	return act(action.OwnOldVolumes{PVCs: p.OwnerRefsToAdd}, reason.MarkingVolumes, fmt.Sprintf(
		"PVC %s from before a restore will be deleted with the EtcdCluster, as spec.storage.whenDeleted asks.",
		list.JoinQuoted(p.OwnerRefsToAdd)))
}
