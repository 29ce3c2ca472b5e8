package lifecycle

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreInPlace replaces the cluster's data with a backup. It stops all members and switches to the new volumes of
// the next epoch, on which BootstrapCluster forms the cluster again. Until it has formed, deleting the EtcdRestore
// rolls everything back.
func RestoreInPlace(c *state.Cluster) *decision.Decision {
	record := c.Record.Restore
	switch {
	case record.IsReturning():
		return returnToOldVolumes(c, record, fmt.Sprintf("EtcdRestore %q recovers the older data", record.Name))
	case record.InProgress() && record.FromSurvivor:
		return nil
	case record.InProgress() && c.Record.Epoch < record.Epoch:
		return stopForRestore(c, record)
	case !record.InProgress() && !c.IsFormed() && len(c.UnlabeledPVCs.PVCs) > 0:
		return reportUnlabeledPVCs(c.UnlabeledPVCs)
	case isFormedButUnrecorded(c):
		return nil
	case record.InProgress() && !c.IsFormed():
		return switchVolumes(c, record)
	case record.InProgress():
		return completeRestore(c, record)
	case c.Record.Epoch < c.LatestEpoch() && c.IsFormed():
		return reportOutdatedStatus(c)
	case c.Record.Epoch < c.LatestEpoch():
		return useLatestVolumes(c)
	default:
		return beginRestore(c)
	}
}

// beginRestore starts an EtcdRestore whose preconditions are met. It verifies the backup first, so that no cluster is
// stopped for an unusable backup. Until then, the later rules manage the cluster as usual, and RestoreStatusOf reports
// why the EtcdRestore waits.
func beginRestore(c *state.Cluster) *decision.Decision {
	request := c.RestoreRequest
	if d := beginReturn(c); d != nil {
		return d
	}
	if d := checkNoAbandonedRestore(c); d != nil && !mustReadPVCsFirst(c) {
		return d
	}
	if request == nil || request.FromSurvivor || c.IsRestoreCompleted(request) || CheckRestoreCanBegin(c, request) != nil {
		return nil
	}
	if request.Verification.State == "" || request.Verification.State == state.JobSucceeded && request.Verification.Expired {
		return decision.Act(action.VerifyBackup{Restore: request.Name}, reason.VerifyingBackup,
			fmt.Sprintf("A Job verifies the backup %s before the cluster is stopped for it.", request.BackupSource.Location))
	}
	if request.Verification.State != state.JobSucceeded || backupToAwait(c, request) != "" || mayHaveUnreadMarks(c) {
		return nil
	}
	return decision.Act(action.BeginRestore{Name: request.Name, UID: request.UID, Epoch: nextEpoch(c)}, reason.Restoring,
		fmt.Sprintf("EtcdRestore %q replaces the cluster's data with the backup %s.", request.Name, request.BackupSource.Location))
}

// backupToAwait returns the name of a running EtcdBackup that may be meant to save the data that the restore replaces,
// or "". Without a quorum the backup may never finish, so the restore does not wait for it.
func backupToAwait(c *state.Cluster, request *state.RestoreRequest) string {
	if !c.HasQuorum() {
		return ""
	}
	return request.RunningBackup
}

// nextEpoch returns the epoch of the volumes to restore onto. A restore whose record was lost with its EtcdCluster
// resumes in the same epoch.
func nextEpoch(c *state.Cluster) int {
	if !c.IsFormed() {
		return c.Record.Epoch
	}
	highest := c.Record.Epoch
	for _, pvc := range c.AllOtherEpochPVCs() {
		highest = max(highest, pvc.Epoch, pvc.SupersededByEpoch)
	}
	return highest + 1
}

// checkNewEpochUnused blocks a restore if PVCs of its new epoch already exist. Their data would be served as if it
// came from the backup.
func checkNewEpochUnused(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	existing := list.Filter(c.AllOtherEpochPVCs(), func(pvc state.EpochPVC) bool { return pvc.Epoch == record.Epoch && !pvc.Deleting })
	if len(existing) == 0 {
		return nil
	}
	return decision.Blocked(reason.VolumeMismatch, fmt.Sprintf(
		"EtcdRestore %q needs new volumes, but PVC %s exists already and may have data. "+
			"An EtcdRestore that is applied again uses other names",
		record.Name, list.JoinQuoted(epochPVCNames(existing))), advice.DeleteRestore.With("restore", record.Name).Proven())
}

// stopForRestore stops all members, and then switches to the new epoch. Every member must have stopped, because two
// parts of a cluster that serve different data are worse than an outage.
func stopForRestore(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	if c.IsRestoreDeleted(record) {
		return decision.Act(action.RollBackRestore{To: c.Record.Epoch}, reason.RollingBackRestore,
			fmt.Sprintf("EtcdRestore %q was deleted before it replaced anything. The cluster keeps its data.", record.Name))
	}
	if c.RequiredFence() != 0 {
		return decision.Act(action.RollBackRestore{To: c.Record.Epoch}, reason.RollingBackRestore,
			fmt.Sprintf("A move has stopped the writes before EtcdRestore %q replaced anything. The cluster keeps its data.", record.Name))
	}
	if d := checkNewEpochUnused(c, record); d != nil {
		return d
	}
	if d := checkOldDataSurvivesStop(c); d != nil && c.StatefulSetReplicas > 0 {
		if c.HasQuorum() {
			return nil // Later rules move the members to new volumes.
		}
		return d
	}
	if c.StatefulSetReplicas > 0 {
		if checkPodsReachable(c) != nil {
			return nil // A node has failed since the restore started. Later rules keep managing the cluster.
		}
		if c.IsArchiveExpected() { // The archive keeps the data that the restore replaces.
			if d := awaitLastWrite(c, reason.StoppingForRestore); d != nil {
				return d
			}
		}
		if d := markOldVolumes(c, record); d != nil {
			return d
		}
		return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: 0}, reason.StoppingForRestore,
			fmt.Sprintf("EtcdRestore %q stops all members to replace their data. The old volumes are kept.", record.Name))
	}
	if d := awaitAllPodsStopped(c, record); d != nil {
		return d
	}
	unmarked := list.Filter(c.Members, func(m state.Member) bool { return m.PVC != nil && m.PVC.SupersededByEpoch != record.Epoch })
	if len(unmarked) > 0 {
		names := state.PVCNames(unmarked)
		return decision.Act(action.SupersedeVolumes{PVCs: names, Epoch: record.Epoch, RestoreUID: record.UID}, reason.StoppingForRestore,
			fmt.Sprintf("The restored data goes onto new PVCs. Keeping the old data, for a rollback, in PVC %s.", list.JoinQuoted(names)))
	}
	return decision.Act(action.SwitchEpoch{From: c.Record.Epoch, To: record.Epoch}, reason.Restoring,
		"All members have stopped. Forming the cluster again on new volumes.")
}

// awaitAllPodsStopped waits until no member has a pod, and force-deletes pods whose Node no longer exists.
func awaitAllPodsStopped(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	running := c.MembersWithPods()
	if len(running) == 0 {
		return nil
	}
	if d := objects.DeleteOrphanedPods(c); d != nil {
		return d
	}
	return decision.AwaitPodTermination(running, reason.StoppingForRestore, fmt.Sprintf(
		"EtcdRestore %q waits for the pods of %s to stop. Clients are served again after the restore.",
		record.Name, list.Join(state.MemberNames(running)))).Advise(rollbackAdvice(c))
}

// switchVolumes recreates the StatefulSet for the bootstrap on the new volumes. If the EtcdRestore was deleted, it
// rolls back to the old volumes instead.
func switchVolumes(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	if !c.IsRestoreDeleted(record) {
		if c.StatefulSetEpochDiffers {
			return decision.Act(action.RecreateStatefulSet{}, reason.Restoring, "Recreating the StatefulSet for new volumes.")
		}
		return nil
	}
	return returnToOldVolumes(c, record, fmt.Sprintf("EtcdRestore %q was deleted before the cluster had formed again", record.Name))
}

// returnToOldVolumes stops the pods on the volumes of the current epoch, and then ends the recorded restore on the former ones.
func returnToOldVolumes(c *state.Cluster, record *state.RestoreRecord, cause string) *decision.Decision {
	if c.StatefulSetReplicas > 0 && !c.StatefulSetEpochDiffers {
		return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: 0}, reason.RollingBackRestore,
			cause+". Returning to the volumes from before the restore.")
	}
	if d := awaitAllPodsStopped(c, record); d != nil {
		return d
	}
	if c.StatefulSetReplicas != state.NoStatefulSet && !c.StatefulSetEpochDiffers {
		return decision.Act(action.RecreateStatefulSet{}, reason.RollingBackRestore, "Recreating the StatefulSet for the volumes from before the restore.")
	}
	return decision.Act(action.RollBackRestore{To: record.FormerEpoch}, reason.RollingBackRestore, "Returning to the volumes from before the restore.")
}

// completeRestore completes a restore once every member serves. Until then, the later rules manage the cluster as usual.
func completeRestore(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	if c.IsRestoreDeleted(record) {
		return decision.Act(action.CompleteRestore{Name: record.Name}, reason.Formed,
			fmt.Sprintf("EtcdRestore %q was deleted after the cluster had formed again. The restored data stays.", record.Name))
	}
	if !c.HasQuorum() || !c.AreAllMembersServing() {
		return nil
	}
	return decision.Act(action.CompleteRestore{Name: record.Name}, reason.Formed,
		fmt.Sprintf("EtcdRestore %q is complete: all members serve the restored data.", record.Name))
}

// DeleteExpiredVolumes deletes PVCs of other epochs whose retention time has expired. A PVC without the expiry
// annotation is never deleted. A restore that is rolled back annotates its own PVCs explicitly.
func DeleteExpiredVolumes(c *state.Cluster) *decision.Decision {
	if !c.IsFormed() || c.Record.Restore.InProgress() || !c.HasQuorum() {
		return nil
	}
	expired := list.Filter(c.OtherEpochPVCs, func(pvc state.EpochPVC) bool { return pvc.Expired && !pvc.Deleting })
	if len(expired) == 0 {
		return nil
	}
	return decision.Act(action.DeleteOldVolumes{PVCs: epochPVCNames(expired)}, reason.DeletingOldVolumes,
		fmt.Sprintf("Deleting PVC %s from before a restore: the time to keep them is over.", list.JoinQuoted(epochPVCNames(expired))))
}

// UnusedPVCsNote lists the PVCs that are not in use and will not be deleted automatically. It is empty if there are none.
func UnusedPVCsNote(c *state.Cluster) (m message.Message) {
	unused := slices.Concat(
		epochPVCNames(list.Filter(c.OtherEpochPVCs, func(pvc state.EpochPVC) bool { return !pvc.HasExpiry && !pvc.Deleting })),
		state.PVCNames(list.Filter(c.Members, func(m state.Member) bool { return m.HasUnreadPVC() && !c.IsListed(m) })))
	if len(unused) == 0 || c.Record.Restore.InProgress() {
		return m
	}
	return m.Note("Not in use, and kept without a time limit: PVC " + list.JoinQuoted(unused)).
		Advise(advice.DeleteUnusedPVCs.With("pvcs", list.Join(unused)).Proven())
}

func epochPVCNames(pvcs []state.EpochPVC) []string {
	return list.Map(pvcs, func(pvc state.EpochPVC) string { return pvc.Name })
}
