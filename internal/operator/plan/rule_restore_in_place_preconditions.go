package plan

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restoreBlocker is why a restore from a backup cannot begin, for a person; nil if it can.
func (w *planner) restoreBlocker(r *state.RestoreRequest) *state.Problem {
	switch {
	case w.Ephemeral:
		return &state.Problem{Reason: reason.RestoreFailed, Message: "The cluster has no volumes (spec.storage.ephemeral), so its old data could not be kept. Delete it and apply it again with spec.bootstrap.restore."}
	case w.Hibernated:
		return &state.Problem{Reason: reason.Hibernated, Message: "The cluster is hibernated. Set spec.hibernated to false: the restore then begins."}
	case !w.IsFormed() && len(w.SupersededPVCsWithData()) == 0:
		return &state.Problem{Reason: reason.Forming, Transient: true, Message: "The cluster was never formed, so it has no data to replace. The restore begins once it is formed. To start a new cluster from a backup, use spec.bootstrap.restore."}
	case w.latestUnread():
		return &state.Problem{Reason: reason.PodsStarting, Transient: true, Message: "The restore begins once the cluster's pods have reported what their volumes hold. The EtcdCluster's condition Ready says what it waits for."}
	case r.BackupSource.Missing != nil:
		return r.BackupSource.Missing
	case r.Shortage != "" && w.IsFormed():
		return &state.Problem{Reason: reason.QuotaExceeded, Message: fmt.Sprintf("The restore needs new volumes beside the old ones, and a Job beside the new members. There is no quota for that: %s. Raise the quota: the restore then begins.", r.Shortage)}
	case r.ClaimRefused != "" && w.IsFormed():
		return &state.Problem{Reason: reason.RestoreFailed, Message: fmt.Sprintf("The restore must annotate the old PVCs and create new ones. %s. Change the LimitRange: the restore then begins.", r.ClaimRefused)}
	case r.StatefulSetRejected != "":
		return &state.Problem{Reason: reason.RestoreFailed, Message: fmt.Sprintf("The restore must create the StatefulSet again. The API server refused that in a dry run: %s. Allow this StatefulSet: the restore then begins.", r.StatefulSetRejected)}
	}
	if d := cmp.Or(w.specCannotStart(), w.withoutCertificates(), w.oldDataAtRisk(), w.podsInDoubt(), incompatibleBackup(w, &state.BackupSource{Location: r.BackupSource.Location, Version: r.Verification.Version})); d != nil {
		return &state.Problem{Reason: d.Reason, Message: d.Message, Transient: d.Outcome == OutcomeWait}
	}
	return cmp.Or(w.quotaWouldShrink(r.Verification.Size), w.tooSmall(r.Verification.Size))
}

// specCannotStart says why members may not start with the spec. Those of a restore get it as it is, without a rollout.
func (w *planner) specCannotStart() *Decision {
	if _, ok := w.SupportedVersion(); !ok {
		return blocked(reason.VersionUnsupported, unsupportedVersion(w.Version))
	}
	if t := w.newPodTrouble(); t != nil {
		return awaitProblem(t, "The restore has not begun: it stops all members, and their new pods may not start, because "+t.Message)
	}
	classless := list.Filter(w.Members, func(m state.Member) bool {
		return m.Problem != nil && m.Problem.Reason == reason.NoStorageClass && m.Claim != nil && m.Claim.Class == w.StorageClass
	})
	if w.IsFormed() && len(classless) > 0 {
		return blocked(reason.NoStorageClass, fmt.Sprintf("The restore needs new volumes, and none can be made. %s.", state.NotReadyMessages(classless)))
	}
	switch {
	case !w.IsFormed() || !w.Template.Changes.Any():
		return nil
	case w.Template.Validation != "":
		return w.unvalidated()
	case !w.HasQuorum() || w.specRefused() != nil:
		return nil // a check that cannot be begun keeps no cluster down
	default:
		return cmp.Or(w.unvalidated(), wait(reason.RollingOut, "The restore begins once the changed spec of the EtcdCluster is checked."))
	}
}

// oldDataAtRisk says which data would end with its pod, and so be neither kept nor there to roll back to.
func (w *planner) oldDataAtRisk() *Decision {
	held := list.Filter(w.Members, func(m state.Member) bool {
		return state.LosesVolumeWithPod(m) && m.HasFormedVolume() && !m.IsDataLossConfirmed()
	})
	if len(held) == 0 {
		return nil
	}
	message := fmt.Sprintf("The PVCs of %s are being deleted. Their data would be lost when the pods stop, and the restore could not be rolled back.", list.Join(state.MemberNames(held)))
	const giveUp = "To give that data up, delete these pods: the restore then begins."
	if w.HasQuorum() {
		return wait(reason.ReplacingMember, message+" Waiting until the members have moved to new volumes. "+giveUp)
	}
	return blocked(reason.QuorumLost, message+" To save it first, make an EtcdBackup with spec.withoutQuorum. "+giveUp)
}

// podsInDoubt keeps a cluster serving whose restore would stop the healthy members and then wait: every old pod
// has to end, and every new one has to run. An answer shows that, and the absence of a trouble does not:
// Kubernetes tells of a failed node late. A pod that crashes has a node that works.
func (w *planner) podsInDoubt() *Decision {
	doubted := list.Filter(w.ExpectedMembers(), func(m state.Member) bool { return m.Pod != state.PodRunning || m.Agent == nil && !m.IsCrashLooping() })
	if len(doubted) == 0 || !w.HasQuorum() {
		return nil
	}
	return await(doubted, reason.MemberNotReady, fmt.Sprintf("The restore needs the pods of all members, and begins once they run and answer. Until then the cluster keeps serving. Waiting for %s. The conditions of the EtcdCluster say what else may help.", state.NotReadyMessages(doubted)))
}

// quotaWouldShrink says that the restore would lower the quota below the backup's size in bytes; nil if it would not.
// That happens after spec.storage.size was lowered: the old volumes keep their quota, and the new ones do not.
func (w *planner) quotaWouldShrink(size int64) *state.Problem {
	if w.NewVolumeQuota == 0 || w.NewVolumeQuota >= min(size, w.Template.Quota) {
		return nil
	}
	return &state.Problem{Reason: reason.RestoreFailed, Message: fmt.Sprintf("The backup's database has %s, but on new volumes of %s etcd would refuse writes above %s. "+
		"Set spec.storage.size of the EtcdCluster back to %s: the restore then begins.",
		state.FormatMiB(size), state.FormatQuantity(w.StorageSize), state.FormatMiB(w.NewVolumeQuota), state.FormatQuantity(w.smallestClaimSize()))}
}

// logRoom is what a member's log takes beside its database: two files of etcd, and as
// much again. A file system keeps up to a sixteenth of its volume to itself.
const logRoom = 256 << 20

// tooSmall says that new volumes cannot hold a database of that size and a log; nil if
// they may.
func (w *planner) tooSmall(size int64) *state.Problem {
	need := (size + logRoom) / 15 * 16
	if w.StorageSize == 0 || need <= w.StorageSize {
		return nil
	}
	const gibibyte = 1 << 30
	wanted := need/gibibyte + 1
	return &state.Problem{Reason: reason.RestoreFailed, Message: fmt.Sprintf("The backup's database has %d MiB. With etcd's log it does not fit on volumes of %s. Set spec.storage.size of the EtcdCluster to %dGi or more: the restore then begins.",
		size>>20, state.FormatQuantity(w.StorageSize), wanted)}
}
