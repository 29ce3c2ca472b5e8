package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// An EtcdCluster that is applied again has no record of its restores. Its PVCs tell which of them have the latest data.

// formedUnrecorded reports whether the volumes of this very epoch remember a cluster
// and the record does not yet: that comes first, for clients may have been served.
func (w *planner) formedUnrecorded() bool {
	return !w.IsFormed() && w.Record.Epoch >= w.LatestEpoch() && len(w.FormedEvidence()) > 0
}

// readsFirst reports whether pods are to start and say what their PVCs hold, before anything is said or granted.
func (w *planner) readsFirst() bool {
	return w.Record.Bootstrap == nil && slices.ContainsFunc(w.Members, state.HasPVC)
}

// latestUnread reports whether a PVC may have the data of a restore that was complete, and was not read yet.
// A restore that began now would take that data for its own.
func (w *planner) latestUnread() bool {
	return !w.IsFormed() && w.readsFirst() && (slices.ContainsFunc(state.MembersWithoutReport(w.initialMembers()), state.HasPVC) || unreadClaims(w) != nil)
}

// unlabelled starts no pod while PVCs that Quorate would not see may have later data.
func unlabelled(u state.Unlabelled) *Decision {
	return blocked(reason.VolumeMismatch, fmt.Sprintf("No member starts: PVC %s may have this cluster's data, but Quorate's labels are missing. Delete those whose data is not needed. To start on the latest of them: kubectl label --overwrite pvc %s %s",
		list.JoinQuoted(claims(u.Claims)), strings.Join(claims(u.Claims), " "), u.Labels))
}

// useLatestVolumes goes over to the epoch that volumes remember. Pods on earlier volumes stop first: they would be taken for those of the later ones.
func useLatestVolumes(w *planner) *Decision {
	const cause = "A restore has replaced the volumes. "
	switch running := w.MembersWithPods(); {
	case w.Pods == state.NoStatefulSet || w.StaleEpoch:
		return act(action.RecordEpoch{Epoch: w.LatestEpoch()}, reason.Restoring, fmt.Sprintf(cause+"Using the new ones (status.epoch: %d).", w.LatestEpoch()))
	case w.Pods > 0:
		return act(action.ScaleStatefulSet{From: w.Pods, To: 0}, reason.Restoring, cause+"Stopping the pods that use the old ones.")
	case len(running) > 0:
		return cmp.Or(deleteOrphanedPods(w), awaitStop(running, reason.Restoring, fmt.Sprintf(cause+"Waiting for the pods of %s to stop.", list.Join(state.MemberNames(running)))))
	default:
		return act(action.RecreateStatefulSet{}, reason.Restoring, cause+"Recreating the StatefulSet for the new ones.")
	}
}

// outdatedStatus answers a record that names volumes from before a restore. After a rollback the claims may seem so for a moment.
func outdatedStatus(w *planner) *Decision {
	message := fmt.Sprintf("According to the EtcdCluster's status this is cluster %s on its volumes from before a restore (status.epoch: %d). Quorate changes nothing. To use the later volumes, set spec.storage.whenDeleted to Retain, delete this EtcdCluster, and apply it again without a status.", w.Record.ClusterID, w.Record.Epoch)
	if slices.ContainsFunc(w.OtherEpochPVCs, func(v state.Volume) bool { return v.Formed != 0 && v.Epoch > w.Record.Epoch }) {
		return blocked(reason.VolumesSuperseded, message)
	}
	return wait(reason.VolumesSuperseded, message)
}

// interruptedRestore forms no cluster on the volumes of a restore whose EtcdRestore is gone.
func interruptedRestore(w *planner) *Decision {
	old := w.SupersededPVCsWithData()
	if r := w.RestoreRequest; w.IsFormed() || len(old) == 0 || r != nil && !r.Survivor {
		return nil
	}
	back := fmt.Sprintf("set spec.storage.whenDeleted to Retain, remove the annotation etcd.quorate.dev/superseded-by-epoch from PVC %s, then delete this EtcdCluster and apply it again.", list.JoinQuoted(claims(w.SupersededPVCs())))
	if old[0].Kept { // only a complete restore says until when
		return blocked(reason.VolumesSuperseded, fmt.Sprintf("The volumes with this cluster's latest data are gone. Those from before its last restore are still there, with the older data of cluster %s. To restore a backup, apply an EtcdRestore with a new name. To return to the older data, %s", old[0].Formed, back))
	}
	return blocked(reason.VolumesSuperseded, fmt.Sprintf("The restore of the cluster with ID %s was interrupted, because its EtcdRestore was deleted. The old volumes are still there. To finish the restore, apply the EtcdRestore again. To return to the old data, %s", old[0].Formed, back))
}

// awaitRestore keeps the new volumes for a restore that has lost its record, until its EtcdRestore may go on.
// Whatever formed on them before would be served in the place of the cluster's data.
func awaitRestore(w *planner) *Decision {
	r, old := w.RestoreRequest, w.SupersededPVCsWithData()
	if r == nil || r.Survivor || w.Record.Restore.InProgress() || len(old) == 0 || w.latestUnread() {
		return nil
	}
	message := fmt.Sprintf("The restore of the cluster with ID %s was interrupted. The old volumes are still there.", old[0].Formed)
	if old[0].Kept {
		message = "No volume is known to have this cluster's latest data."
	}
	if w.restoreBlocker(r) == nil && !w.verificationStatus(r).Blocked {
		return wait(reason.VerifyingBackup, fmt.Sprintf("%s EtcdRestore %q continues once its backup is verified.", message, r.Name))
	}
	return blocked(reason.VolumesSuperseded, fmt.Sprintf("%s EtcdRestore %q cannot continue: kubectl describe etcdrestore says why. Fix that, or delete the EtcdRestore. That deletes no old data, and this message then says how to return to it.", message, r.Name))
}

// unreadFormer forms no cluster beside volumes from before a restore, whatever their annotations say: they may have the latest data.
func unreadFormer(w *planner) *Decision {
	old := list.Filter(w.OtherEpochPVCs, func(v state.Volume) bool { return v.Bound && !v.Deleting && v.Epoch < w.Record.Epoch })
	if len(old) == 0 || w.Record.Restore.InProgress() {
		return nil
	}
	last := slices.MaxFunc(old, func(a, b state.Volume) int { return a.Epoch - b.Epoch }).Epoch
	old = list.Filter(old, func(v state.Volume) bool { return v.Epoch == last }) // the annotations of earlier ones keep them out of use
	return blocked(reason.VolumeMismatch, fmt.Sprintf("No new cluster is formed: PVC %s from before a restore may have data, and no cluster has formed on the newer PVC %s. To use the older PVCs: (1) set spec.storage.whenDeleted to Retain; (2) remove the annotation etcd.quorate.dev/superseded-by-epoch from them, if they have it; (3) delete this EtcdCluster and the newer PVCs; (4) apply the EtcdCluster again. If their data is not needed, delete the older PVCs.",
		list.JoinQuoted(claims(old)), list.JoinQuoted(state.PVCNames(list.Filter(w.Members, state.HasPVC)))))
}
