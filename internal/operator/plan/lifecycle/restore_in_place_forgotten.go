package lifecycle

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// An EtcdCluster that is deleted and applied again has no record of its restores. The functions in this file use the
// annotations of the PVCs to find the epoch with the latest data.

// isFormedButUnrecorded reports whether a cluster has formed on the volumes of the current epoch, but the status does
// not show it yet. Recording it takes priority, because the cluster may have served clients.
func isFormedButUnrecorded(c *state.Cluster) bool {
	return !c.IsFormed() && c.Record.Epoch >= c.LatestEpoch() && len(c.FormedEvidence()) > 0
}

// mustReadPVCsFirst reports whether pods must start and report the contents of their PVCs before the planner reports a
// problem or records a bootstrap.
func mustReadPVCsFirst(c *state.Cluster) bool {
	return c.Record.Bootstrap == nil && slices.ContainsFunc(c.Members, state.HasPVC)
}

// mayHaveUnreadData reports whether a PVC that no agent has read yet may have the data of a completed restore. A
// restore that started now would mistake that data for its own.
func mayHaveUnreadData(c *state.Cluster) bool {
	return !c.IsFormed() && mustReadPVCsFirst(c) &&
		(slices.ContainsFunc(state.MembersWithoutReport(c.InitialMembers()), state.HasPVC) || checkNoUnreadPVCs(c) != nil)
}

// reportUnlabeledPVCs keeps all pods from starting while PVCs without Quorate's labels, which the operator normally
// does not see, may have newer data.
func reportUnlabeledPVCs(unlabeled state.UnlabeledPVCs) *decision.Decision {
	names := epochPVCNames(unlabeled.PVCs)
	return decision.Blocked(reason.VolumeMismatch,
		fmt.Sprintf("No member starts, because PVC %s may have this cluster's data, but lacks Quorate's labels", list.JoinQuoted(names)),
		advice.LabelPVCs.With("pvcs", list.Join(names), "labels", list.Join(unlabeled.MissingLabels)))
}

// useLatestVolumes switches to the latest epoch that the PVCs show. Pods on older volumes must stop first, because
// they would be mistaken for pods of the latest epoch.
func useLatestVolumes(c *state.Cluster) *decision.Decision {
	const cause = "A restore has replaced the volumes. "
	switch running := c.MembersWithPods(); {
	case c.StatefulSetReplicas == state.NoStatefulSet || c.StatefulSetEpochDiffers:
		return decision.Act(action.RecordEpoch{Epoch: c.LatestEpoch()}, reason.Restoring,
			fmt.Sprintf(cause+"Using the new ones (epoch %d).", c.LatestEpoch()))
	case c.StatefulSetReplicas > 0:
		return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: 0}, reason.Restoring, cause+"Stopping the pods that use the old ones.")
	case len(running) > 0:
		return cmp.Or(objects.DeleteOrphanedPods(c), decision.AwaitPodTermination(running, reason.Restoring,
			fmt.Sprintf(cause+"Waiting for the pods of %s to stop.", list.Join(state.MemberNames(running)))))
	default:
		return decision.Act(action.RecreateStatefulSet{}, reason.Restoring, cause+"Recreating the StatefulSet for the new ones.")
	}
}

// reportOutdatedStatus reports a status that refers to the volumes from before a restore. It blocks only if a later
// epoch has formed, because the PVCs may briefly look superseded after a rollback.
func reportOutdatedStatus(c *state.Cluster) *decision.Decision {
	cause := fmt.Sprintf("According to the EtcdCluster's status this is cluster %s on its volumes from before a restore (epoch %d). Quorate changes nothing",
		c.Record.ClusterID, c.Record.Epoch)
	if slices.ContainsFunc(c.OtherEpochPVCs, func(pvc state.EpochPVC) bool { return pvc.ClusterID != 0 && pvc.Epoch > c.Record.Epoch }) {
		return decision.Blocked(reason.VolumesSuperseded, cause, advice.ReapplyCluster.Proven())
	}
	return decision.Wait(reason.VolumesSuperseded, cause).Advise(advice.ReapplyCluster)
}

// checkNoAbandonedRestore blocks a bootstrap on the volumes of a restore whose EtcdRestore no longer exists.
func checkNoAbandonedRestore(c *state.Cluster) *decision.Decision {
	oldPVCs := c.SupersededPVCsWithData()
	if request := c.RestoreRequest; c.IsFormed() || len(oldPVCs) == 0 || request != nil && !request.FromSurvivor {
		return nil
	}
	format := "The restore of cluster %s was interrupted, because its EtcdRestore was deleted. The old volumes are still there"
	if oldPVCs[0].HasExpiry { // Only a completed restore sets an expiry on the old PVCs.
		format = "The volumes with this cluster's latest data are gone. Those from before its last restore are still there, with the older data of cluster %s"
	}
	return decision.Blocked(reason.VolumesSuperseded, fmt.Sprintf(format, oldPVCs[0].ClusterID),
		advice.ApplyRestoreAgain.With("id", c.TimelineToReplace()).Proven(),
		advice.ReturnToOldVolumes.With("pvcs", list.Join(epochPVCNames(c.SupersededPVCs())), "id", c.TimelineToReplace()).Proven())
}

// awaitRestoreResumption reserves the new volumes for a restore whose record was lost, until its EtcdRestore can
// resume. A cluster that formed on them earlier would be served instead of the real data.
func awaitRestoreResumption(c *state.Cluster) *decision.Decision {
	request, oldPVCs := c.RestoreRequest, c.SupersededPVCsWithData()
	if request == nil || request.FromSurvivor || c.Record.Restore.InProgress() || len(oldPVCs) == 0 || mayHaveUnreadData(c) {
		return nil
	}
	cause := fmt.Sprintf("The restore of cluster %s was interrupted. The old volumes are still there", oldPVCs[0].ClusterID)
	if oldPVCs[0].HasExpiry {
		cause = "No volume is known to have this cluster's latest data"
	}
	if CheckRestoreCanBegin(c, request) == nil && !VerificationStatus(c, request).Blocked {
		return decision.Wait(reason.VerifyingBackup, cause).Note(fmt.Sprintf("EtcdRestore %q continues once its backup is verified", request.Name))
	}
	return decision.Blocked(reason.VolumesSuperseded, cause, advice.ShowRestore.With("restore", request.Name),
		advice.DeleteRestore.With("restore", request.Name).Proven()).
		Note(fmt.Sprintf("EtcdRestore %q cannot continue. Without it, the old data is kept, and this message says how to return to it", request.Name))
}

// checkNoOlderEpochData blocks a bootstrap while volumes from before a restore exist. Regardless of their annotations,
// they may have the latest data.
func checkNoOlderEpochData(c *state.Cluster) *decision.Decision {
	oldPVCs := c.OlderPVCs()
	if len(oldPVCs) == 0 || c.Record.Restore.InProgress() {
		return nil
	}
	return decision.Blocked(reason.VolumeMismatch, fmt.Sprintf(
		"No new cluster is formed, because PVC %s from before a restore may have data, and no cluster has formed on the newer PVC %s",
		list.JoinQuoted(epochPVCNames(oldPVCs)), list.JoinQuoted(state.PVCNames(list.Filter(c.Members, state.HasPVC)))),
		advice.UseOlderPVCs.Proven(), advice.DeleteUnusedPVCs.With("pvcs", list.Join(epochPVCNames(oldPVCs))).Proven())
}
