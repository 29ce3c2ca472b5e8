package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restoreInPlace replaces the cluster's data with a backup. It stops all members and switches to the new volumes of
// the next epoch, on which bootstrapCluster forms the cluster again. Until it has formed, deleting the EtcdRestore
// rolls everything back.
func restoreInPlace(p *planner) *Decision {
	record := p.Record.Restore
	switch {
	case record.InProgress() && record.FromSurvivor:
		return nil
	case record.InProgress() && p.Record.Epoch < record.Epoch:
		return stopForRestore(p, record)
	case !record.InProgress() && !p.IsFormed() && len(p.UnlabeledPVCs.PVCs) > 0:
		return reportUnlabeledPVCs(p.UnlabeledPVCs)
	case p.isFormedButUnrecorded():
		return nil
	case record.InProgress() && !p.IsFormed():
		return switchVolumes(p, record)
	case record.InProgress():
		return completeRestore(p, record)
	case p.Record.Epoch < p.LatestEpoch() && p.IsFormed():
		return reportOutdatedStatus(p)
	case p.Record.Epoch < p.LatestEpoch():
		return useLatestVolumes(p)
	default:
		return beginRestore(p)
	}
}

// beginRestore starts an EtcdRestore whose preconditions are met. It verifies the backup first, so that no cluster is
// stopped for an unusable backup. Until then, the later rules manage the cluster as usual, and RestoreStatusOf reports
// why the EtcdRestore waits.
func beginRestore(p *planner) *Decision {
	request := p.RestoreRequest
	if d := checkNoAbandonedRestore(p); d != nil && !p.mustReadPVCsFirst() {
		return d
	}
	if request == nil || request.FromSurvivor || p.isRestoreCompleted(request) || p.restoreBlocker(request) != nil {
		return nil
	}
	if request.Verification.State == "" || request.Verification.State == state.JobSucceeded && request.Verification.Expired {
		return act(action.VerifyBackup{Restore: request.Name}, reason.VerifyingBackup,
			fmt.Sprintf("A Job verifies the backup %s before the cluster is stopped for it.", request.BackupSource.Location))
	}
	if request.Verification.State != state.JobSucceeded || p.backupToAwait(request) != "" {
		return nil
	}
	return act(action.BeginRestore{Name: request.Name, UID: request.UID, Epoch: p.nextEpoch()}, reason.Restoring,
		fmt.Sprintf("EtcdRestore %q replaces the cluster's data with the backup %s.", request.Name, request.BackupSource.Location))
}

// backupToAwait returns the name of a running EtcdBackup that may be meant to save the data that the restore replaces,
// or "". Without a quorum the backup may never finish, so the restore does not wait for it.
func (p *planner) backupToAwait(request *state.RestoreRequest) string {
	if !p.HasQuorum() {
		return ""
	}
	return request.RunningBackup
}

// isRestoreCompleted reports whether this EtcdRestore has already completed. Each one runs only once.
func (p *planner) isRestoreCompleted(request *state.RestoreRequest) bool {
	record := p.Record.Restore
	return record != nil && record.UID == request.UID && record.Completed
}

// nextEpoch returns the epoch of the volumes to restore onto. A restore whose record was lost with its EtcdCluster
// resumes in the same epoch.
func (p *planner) nextEpoch() int {
	if !p.IsFormed() {
		return p.Record.Epoch
	}
	highest := p.Record.Epoch
	for _, pvc := range p.AllOtherEpochPVCs() {
		highest = max(highest, pvc.Epoch, pvc.SupersededByEpoch)
	}
	return highest + 1
}

// checkNewEpochUnused blocks a restore if PVCs of its new epoch already exist. Their data would be served as if it
// came from the backup.
func checkNewEpochUnused(p *planner, record *state.RestoreRecord) *Decision {
	existing := list.Filter(p.AllOtherEpochPVCs(), func(pvc state.EpochPVC) bool { return pvc.Epoch == record.Epoch && !pvc.Deleting })
	if len(existing) == 0 {
		return nil
	}
	return blocked(reason.VolumeMismatch, fmt.Sprintf(
		"EtcdRestore %q needs new volumes, but PVC %s exists already and may have data. "+
			"Delete the EtcdRestore and apply it again: it then uses other names.",
		record.Name, list.JoinQuoted(epochPVCNames(existing))))
}

// stopForRestore stops all members, and then switches to the new epoch. Every member must have stopped, because two
// parts of a cluster that serve different data are worse than an outage.
func stopForRestore(p *planner, record *state.RestoreRecord) *Decision {
	if p.isRestoreDeleted(record) {
		return act(action.RollBackRestore{To: p.Record.Epoch}, reason.RollingBackRestore,
			fmt.Sprintf("EtcdRestore %q was deleted before it replaced anything. The cluster keeps its data.", record.Name))
	}
	if p.RequiredFence() != 0 {
		return act(action.RollBackRestore{To: p.Record.Epoch}, reason.RollingBackRestore,
			fmt.Sprintf("A move has stopped the writes before EtcdRestore %q replaced anything. The cluster keeps its data.", record.Name))
	}
	if d := checkNewEpochUnused(p, record); d != nil {
		return d
	}
	if d := p.checkOldDataSurvivesStop(); d != nil && p.StatefulSetReplicas > 0 {
		if p.HasQuorum() {
			return nil // Later rules move the members to new volumes.
		}
		return d
	}
	if p.StatefulSetReplicas > 0 {
		if p.checkPodsReachable() != nil {
			return nil // A node has failed since the restore started. Later rules keep managing the cluster.
		}
		return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: 0}, reason.StoppingForRestore,
			fmt.Sprintf("EtcdRestore %q stops all members to replace their data. The old volumes are kept.", record.Name))
	}
	if d := awaitAllPodsStopped(p, record); d != nil {
		return d
	}
	unmarked := list.Filter(p.Members, func(m state.Member) bool { return m.PVC != nil && m.PVC.SupersededByEpoch != record.Epoch })
	if len(unmarked) > 0 {
		names := state.PVCNames(unmarked)
		return act(action.SupersedeVolumes{PVCs: names, Epoch: record.Epoch, RestoreUID: record.UID}, reason.StoppingForRestore,
			fmt.Sprintf("The restored data goes onto new PVCs. Keeping the old data, for a rollback, in PVC %s.", list.JoinQuoted(names)))
	}
	return act(action.SwitchEpoch{From: p.Record.Epoch, To: record.Epoch}, reason.Restoring, "All members have stopped. Forming the cluster again on new volumes.")
}

// awaitAllPodsStopped waits until no member has a pod, and force-deletes pods whose Node no longer exists.
func awaitAllPodsStopped(p *planner, record *state.RestoreRecord) *Decision {
	running := p.MembersWithPods()
	if len(running) == 0 {
		return nil
	}
	if d := deleteOrphanedPods(p); d != nil {
		return d
	}
	return awaitPodTermination(running, reason.StoppingForRestore, fmt.Sprintf(
		"EtcdRestore %q waits for the pods of %s to stop. Clients are served again after the restore.",
		record.Name, list.Join(state.MemberNames(running)))+p.lastResort(" To roll back, delete the EtcdRestore."))
}

// isRestoreDeleted reports whether the recorded EtcdRestore no longer exists.
func (p *planner) isRestoreDeleted(record *state.RestoreRecord) bool {
	return p.RestoreRequest == nil || p.RestoreRequest.UID != record.UID
}

// switchVolumes recreates the StatefulSet for the bootstrap on the new volumes. If the EtcdRestore was deleted, it
// rolls back to the old volumes instead.
func switchVolumes(p *planner, record *state.RestoreRecord) *Decision {
	if !p.isRestoreDeleted(record) {
		if p.StatefulSetEpochDiffers {
			return act(action.RecreateStatefulSet{}, reason.Restoring, "Recreating the StatefulSet for new volumes.")
		}
		return nil
	}
	if p.StatefulSetReplicas > 0 && !p.StatefulSetEpochDiffers {
		return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: 0}, reason.RollingBackRestore, fmt.Sprintf(
			"EtcdRestore %q was deleted before the cluster had formed again. Returning to the volumes from before the restore.",
			record.Name))
	}
	if d := awaitAllPodsStopped(p, record); d != nil {
		return d
	}
	if p.StatefulSetReplicas != state.NoStatefulSet && !p.StatefulSetEpochDiffers {
		return act(action.RecreateStatefulSet{}, reason.RollingBackRestore, "Recreating the StatefulSet for the volumes from before the restore.")
	}
	return act(action.RollBackRestore{To: record.FormerEpoch}, reason.RollingBackRestore, "Returning to the volumes from before the restore.")
}

// completeRestore completes a restore once every member serves. Until then, the later rules manage the cluster as usual.
func completeRestore(p *planner, record *state.RestoreRecord) *Decision {
	if p.isRestoreDeleted(record) {
		return act(action.CompleteRestore{Name: record.Name}, reason.Formed,
			fmt.Sprintf("EtcdRestore %q was deleted after the cluster had formed again. The restored data stays.", record.Name))
	}
	if !p.HasQuorum() || !p.areAllMembersServing() {
		return nil
	}
	return act(action.CompleteRestore{Name: record.Name}, reason.Formed,
		fmt.Sprintf("EtcdRestore %q is complete: all members serve the restored data.", record.Name))
}

// areAllMembersServing reports whether there are at least spec.replicas members, and all of them are healthy voters.
func (p *planner) areAllMembersServing() bool {
	unhealthy := slices.ContainsFunc(p.Voters(), func(l state.ListedMember) bool { return l.Replica == nil || !l.Replica.IsHealthy() })
	return !unhealthy && len(p.Learners()) == 0 && len(p.Voters()) >= p.Replicas
}

// deleteExpiredVolumes deletes PVCs of other epochs whose retention time has expired. A PVC without the expiry
// annotation is never deleted. A restore that is rolled back annotates its own PVCs explicitly.
func deleteExpiredVolumes(p *planner) *Decision {
	if !p.IsFormed() || p.Record.Restore.InProgress() || !p.HasQuorum() {
		return nil
	}
	expired := list.Filter(p.OtherEpochPVCs, func(pvc state.EpochPVC) bool { return pvc.Expired && !pvc.Deleting })
	if len(expired) == 0 {
		return nil
	}
	return act(action.DeleteOldVolumes{PVCs: epochPVCNames(expired)}, reason.DeletingOldVolumes,
		fmt.Sprintf("Deleting PVC %s from before a restore: the time to keep them is over.", list.JoinQuoted(epochPVCNames(expired))))
}

// unusedPVCsNote lists the PVCs that are not in use and will not be deleted automatically. It returns "" if there are none.
func (p *planner) unusedPVCsNote() string {
	unused := slices.Concat(
		epochPVCNames(list.Filter(p.OtherEpochPVCs, func(pvc state.EpochPVC) bool { return !pvc.HasExpiry && !pvc.Deleting })),
		state.PVCNames(list.Filter(p.Members, func(m state.Member) bool { return m.HasUnreadPVC() && !p.IsListed(m) })))
	if len(unused) == 0 || p.Record.Restore.InProgress() {
		return ""
	}
	return fmt.Sprintf(" Not in use, and kept without a time limit: PVC %s. Delete what nobody needs.", list.JoinQuoted(unused))
}

func epochPVCNames(pvcs []state.EpochPVC) []string {
	return list.Map(pvcs, func(pvc state.EpochPVC) string { return pvc.Name })
}
