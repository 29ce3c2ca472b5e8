package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restoreInPlace puts other data in the place of a cluster's own, on new volumes:
// stop all members, go over to the next epoch, be bootstrapped there. Until the cluster has
// formed again all of it can be taken back, by deleting the EtcdRestore.
func restoreInPlace(w *planner) *Decision {
	rec := w.Record.Restore
	switch {
	case rec.InProgress() && rec.Survivor:
		return nil
	case rec.InProgress() && w.Record.Epoch < rec.Epoch:
		return stopForRestore(w, rec)
	case !rec.InProgress() && !w.IsFormed() && len(w.Unlabelled.Claims) > 0:
		return unlabelled(w.Unlabelled)
	case w.formedUnrecorded():
		return nil
	case rec.InProgress() && !w.IsFormed():
		return switchVolumes(w, rec)
	case rec.InProgress():
		return completeRestore(w, rec)
	case w.Record.Epoch < w.LatestEpoch() && w.IsFormed():
		return outdatedStatus(w)
	case w.Record.Epoch < w.LatestEpoch():
		return useLatestVolumes(w)
	default:
		return beginRestore(w)
	}
}

// beginRestore begins with an EtcdRestore that may begin: its backup was read through
// first, so that no cluster is stopped for one that is no good. Until then the
// cluster is looked after as ever: see RestoreStatusOf for what the EtcdRestore waits for.
func beginRestore(w *planner) *Decision {
	r := w.RestoreRequest
	if d := interruptedRestore(w); d != nil && !w.readsFirst() {
		return d
	}
	if r == nil || r.Survivor || w.restoreDone(r) || w.restoreBlocker(r) != nil {
		return nil
	}
	if r.Verification.State == "" || r.Verification.State == state.JobSucceeded && r.Verification.Old {
		return act(action.VerifyBackup{Restore: r.Name}, reason.VerifyingBackup, fmt.Sprintf("A Job verifies the backup %s before the cluster is stopped for it.", r.BackupSource.Location))
	}
	if r.Verification.State != state.JobSucceeded || w.awaitedBackup(r) != "" {
		return nil
	}
	return act(action.BeginRestore{Name: r.Name, UID: r.UID, Epoch: w.nextEpoch(r)}, reason.Restoring, fmt.Sprintf("EtcdRestore %q: replacing the cluster's data by the backup %s.", r.Name, r.BackupSource.Location))
}

// awaitedBackup is a backup that may be meant to save the data which the restore replaces. Without a quorum
// it may never end, and nobody waits for it.
func (w *planner) awaitedBackup(r *state.RestoreRequest) string {
	if !w.HasQuorum() {
		return ""
	}
	return r.RunningBackup
}

// restoreDone reports whether a restore was carried out: once is enough.
func (w *planner) restoreDone(r *state.RestoreRequest) bool {
	rec := w.Record.Restore
	return rec != nil && rec.UID == r.UID && rec.Completed
}

// nextEpoch is that of the volumes to come. A restore that has lost its record, with
// its EtcdCluster, goes on where it was.
func (w *planner) nextEpoch(r *state.RestoreRequest) int {
	goesOn := slices.ContainsFunc(w.OtherEpochPVCs, func(v state.Volume) bool { return v.SupersededBy == r.UID && v.Superseded == w.Record.Epoch })
	if goesOn || !w.IsFormed() {
		return w.Record.Epoch
	}
	last := w.Record.Epoch
	for _, v := range w.AllOtherEpochPVCs() {
		last = max(last, v.Epoch, v.Superseded)
	}
	return last + 1
}

// claimsExistAlready lets no restore go on with claims that it has not made: their data would be served as the backup's.
func claimsExistAlready(w *planner, rec *state.RestoreRecord) *Decision {
	taken := list.Filter(w.AllOtherEpochPVCs(), func(v state.Volume) bool { return v.Epoch == rec.Epoch && !v.Deleting })
	if len(taken) == 0 {
		return nil
	}
	return blocked(reason.VolumeMismatch, fmt.Sprintf("EtcdRestore %q needs new volumes, but PVC %s exists already and may have data. Delete the EtcdRestore and apply it again: it then uses other names.", rec.Name, list.JoinQuoted(claims(taken))))
}

// stopForRestore ends all members, and then the epoch. All of them: two halves of one cluster
// with different data would be worse than none.
func stopForRestore(w *planner, rec *state.RestoreRecord) *Decision {
	if w.restoreDeleted(rec) {
		return act(action.RollBackRestore{To: w.Record.Epoch}, reason.RollingBackRestore, fmt.Sprintf("EtcdRestore %q was deleted before it replaced anything. The cluster keeps its data.", rec.Name))
	}
	if d := claimsExistAlready(w, rec); d != nil {
		return d
	}
	if d := w.oldDataAtRisk(); d != nil && w.Pods > 0 {
		if w.HasQuorum() {
			return nil // the rules below move the members to new volumes
		}
		return d
	}
	if w.Pods > 0 {
		if w.podsInDoubt() != nil {
			return nil // a node has failed since the restore began: the rules below look after the cluster
		}
		return act(action.ScaleStatefulSet{From: w.Pods, To: 0}, reason.StoppingForRestore, fmt.Sprintf("EtcdRestore %q: stopping all members to replace their data. To roll back, delete the EtcdRestore.", rec.Name))
	}
	if d := awaitPodsGone(w, rec); d != nil {
		return d
	}
	unmarked := list.Filter(w.Members, func(m state.Member) bool { return m.Claim != nil && m.Claim.Superseded != rec.Epoch })
	if len(unmarked) > 0 {
		names := state.PVCNames(unmarked)
		return act(action.SupersedeVolumes{Claims: names, Epoch: rec.Epoch, By: rec.UID}, reason.StoppingForRestore, fmt.Sprintf("The restored data goes onto new PVCs. Keeping the old data, for a rollback, in PVC %s.", list.JoinQuoted(names)))
	}
	return act(action.SwitchEpoch{From: w.Record.Epoch, To: rec.Epoch}, reason.Restoring, "All members have stopped. Forming the cluster again on new volumes.")
}

// awaitPodsGone waits for pods to end.
func awaitPodsGone(w *planner, rec *state.RestoreRecord) *Decision {
	running := w.MembersWithPods()
	if len(running) == 0 {
		return nil
	}
	if d := deleteOrphanedPods(w); d != nil {
		return d
	}
	return awaitStop(running, reason.StoppingForRestore, fmt.Sprintf("EtcdRestore %q waits for the pods of %s to stop. No member serves meanwhile. To roll back, delete the EtcdRestore.", rec.Name, list.Join(state.MemberNames(running))))
}

// restoreDeleted reports whether the EtcdRestore that was begun with is gone.
func (w *planner) restoreDeleted(rec *state.RestoreRecord) bool {
	return w.RestoreRequest == nil || w.RestoreRequest.UID != rec.UID
}

// switchVolumes makes way for the bootstrap on the new volumes, or goes back.
func switchVolumes(w *planner, rec *state.RestoreRecord) *Decision {
	if !w.restoreDeleted(rec) {
		if w.StaleEpoch {
			return act(action.RecreateStatefulSet{}, reason.Restoring, "Recreating the StatefulSet for new volumes.")
		}
		return nil
	}
	if w.Pods > 0 && !w.StaleEpoch {
		return act(action.ScaleStatefulSet{From: w.Pods, To: 0}, reason.RollingBackRestore, fmt.Sprintf("EtcdRestore %q was deleted before the cluster had formed again. Returning to the volumes from before the restore.", rec.Name))
	}
	if d := awaitPodsGone(w, rec); d != nil {
		return d
	}
	if w.Pods != state.NoStatefulSet && !w.StaleEpoch {
		return act(action.RecreateStatefulSet{}, reason.RollingBackRestore, "Recreating the StatefulSet for the volumes from before the restore.")
	}
	return act(action.RollBackRestore{To: rec.FormerEpoch}, reason.RollingBackRestore, "Returning to the volumes from before the restore.")
}

// completeRestore ends a restore once every member serves. Until then the cluster is looked
// after as any.
func completeRestore(w *planner, rec *state.RestoreRecord) *Decision {
	if w.restoreDeleted(rec) {
		return act(action.CompleteRestore{Name: rec.Name}, reason.Formed, fmt.Sprintf("EtcdRestore %q was deleted after the cluster had formed again. The restored data stays.", rec.Name))
	}
	if !w.HasQuorum() || !w.allServe() {
		return nil
	}
	return act(action.CompleteRestore{Name: rec.Name}, reason.Formed, fmt.Sprintf("EtcdRestore %q is complete: all members serve the restored data.", rec.Name))
}

// allServe reports whether the members are as many as the spec asks for or more, and all of them healthy voters.
func (w *planner) allServe() bool {
	unhealthy := slices.ContainsFunc(w.Voters(), func(s state.ListedMember) bool { return s.Replica == nil || !s.Replica.Healthy() })
	return !unhealthy && len(w.Learners()) == 0 && len(w.Voters()) >= w.Replicas
}

// deleteExpiredVolumes deletes claims of other epochs whose time has passed. A missing annotation proves nothing:
// a restore that is rolled back says so on its own claims.
func deleteExpiredVolumes(w *planner) *Decision {
	if !w.IsFormed() || w.Record.Restore.InProgress() || !w.HasQuorum() {
		return nil
	}
	past := list.Filter(w.OtherEpochPVCs, func(v state.Volume) bool { return v.Due && !v.Deleting })
	if len(past) == 0 {
		return nil
	}
	return act(action.DeleteOldVolumes{Claims: claims(past)}, reason.DeletingOldVolumes, fmt.Sprintf("Deleting PVC %s from before a restore: the time to keep them is over.", list.JoinQuoted(claims(past))))
}

// unusedClaims names the claims that nothing uses and nothing will delete; empty where there are none.
func (w *planner) unusedClaims() string {
	left := slices.Concat(
		claims(list.Filter(w.OtherEpochPVCs, func(v state.Volume) bool { return !v.Kept && !v.Deleting })),
		state.PVCNames(list.Filter(w.Members, func(m state.Member) bool { return m.HasUnreadPVC() && !w.IsListed(m) })))
	if len(left) == 0 || w.Record.Restore.InProgress() {
		return ""
	}
	return fmt.Sprintf(" Not in use, and kept without a time limit: PVC %s. Delete what nobody needs.", list.JoinQuoted(left))
}

func claims(volumes []state.Volume) []string {
	return list.Map(volumes, func(v state.Volume) string { return v.Claim })
}
