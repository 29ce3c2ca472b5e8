package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// retainPVCs does what spec.storage.whenDeleted has come to say, also while the
// cluster is paused: it destroys nothing, and what a person wants to keep would go
// with the EtcdCluster until then.
func retainPVCs(w *planner) *Decision {
	if !w.OwnerRefsToRemove.Recorded && len(w.OwnerRefsToRemove.Claims)+len(w.OwnerRefsToRemove.Secrets) == 0 {
		return nil
	}
	return act(action.Retain(w.OwnerRefsToRemove), reason.MarkingVolumes, fmt.Sprintf("%s are kept when the EtcdCluster is deleted, as spec.storage.whenDeleted asks.", w.OwnerRefsToRemove.Names()))
}

// ownOldVolumes has whenDeleted: Delete hold for all data of the cluster. Not before a restore
// is complete: until then the old volumes are the way back.
func ownOldVolumes(w *planner) *Decision {
	if len(w.OwnerRefsToAdd) == 0 || !w.IsFormed() || w.Record.Restore.InProgress() {
		return nil
	}
	return act(action.OwnOldVolumes{Claims: w.OwnerRefsToAdd}, reason.MarkingVolumes, fmt.Sprintf("PVC %s from before a restore will be deleted with the EtcdCluster, as spec.storage.whenDeleted asks.", list.JoinQuoted(w.OwnerRefsToAdd)))
}
