package plan

import (
	"cmp"
	"fmt"
)

// restoreBlocker is why a restore from a backup cannot begin, for a person; nil if it can.
func (w *world) restoreBlocker(r *Request) *Trouble {
	switch {
	case w.Ephemeral:
		return &Trouble{Reason: ReasonRestoreFailed, Message: "The cluster has no volumes (spec.storage.ephemeral), so its old data could not be kept. Delete it and apply it again with spec.bootstrap.restore."}
	case w.Hibernated:
		return &Trouble{Reason: ReasonHibernated, Message: "The cluster is hibernated. Set spec.hibernated to false: the restore then begins."}
	case !w.formed() && len(w.supersededData()) == 0:
		return &Trouble{Reason: ReasonForming, Passing: true, Message: "The cluster was never formed, so it has no data to replace. The restore begins once it is formed. To start a new cluster from a backup, use spec.bootstrap.restore."}
	case w.latestUnread():
		return &Trouble{Reason: ReasonPodsStarting, Passing: true, Message: "The restore begins once the cluster's pods have reported what their volumes hold. The EtcdCluster's condition Ready says what it waits for."}
	case r.Origin.Missing != nil:
		return r.Origin.Missing
	case r.Shortage != "" && w.formed():
		return &Trouble{Reason: ReasonQuotaExceeded, Message: fmt.Sprintf("The restore needs new volumes beside the old ones, and a Job beside the new members. There is no quota for that: %s. Raise the quota: the restore then begins.", r.Shortage)}
	case r.ClaimRefused != "" && w.formed():
		return &Trouble{Reason: ReasonRestoreFailed, Message: fmt.Sprintf("The restore must annotate the old PVCs and create new ones. %s. Change the LimitRange: the restore then begins.", r.ClaimRefused)}
	case r.StatefulSetRejected != "":
		return &Trouble{Reason: ReasonRestoreFailed, Message: fmt.Sprintf("The restore must create the StatefulSet again. The API server refused that in a dry run: %s. Allow this StatefulSet: the restore then begins.", r.StatefulSetRejected)}
	}
	if d := cmp.Or(w.specCannotStart(), w.withoutCertificates(), w.oldDataAtRisk(), w.podsInDoubt(), incompatibleBackup(w, &Origin{Where: r.Origin.Where, Version: r.Verification.Version})); d != nil {
		return &Trouble{Reason: d.Reason, Message: d.Message, Passing: d.Outcome == OutcomeWait}
	}
	return cmp.Or(w.quotaWouldShrink(r.Verification.Size), w.tooSmall(r.Verification.Size))
}

// specCannotStart says why members may not start with the spec. Those of a restore get it as it is, without a rollout.
func (w *world) specCannotStart() *Decision {
	if _, ok := w.supportedVersion(); !ok {
		return blocked(ReasonVersionUnsupported, unsupportedVersion(w.Version))
	}
	if t := w.newPodTrouble(); t != nil {
		return t.await("The restore has not begun: it stops all members, and their new pods may not start, because " + t.Message)
	}
	classless := keep(w.Members, func(m Member) bool {
		return m.Trouble != nil && m.Trouble.Reason == ReasonNoStorageClass && m.Claim != nil && m.Claim.Class == w.StorageClass
	})
	if w.formed() && len(classless) > 0 {
		return blocked(ReasonNoStorageClass, fmt.Sprintf("The restore needs new volumes, and none can be made. %s.", whys(classless)))
	}
	switch {
	case !w.formed() || w.Template.Changes == "":
		return nil
	case w.Template.Validation != "":
		return w.unvalidated()
	case !w.hasQuorum() || w.specRefused() != nil:
		return nil // a check that cannot be begun keeps no cluster down
	default:
		return cmp.Or(w.unvalidated(), wait(ReasonRollingOut, "The restore begins once the changed spec of the EtcdCluster is checked."))
	}
}

// oldDataAtRisk says which data would end with its pod, and so be neither kept nor there to roll back to.
func (w *world) oldDataAtRisk() *Decision {
	held := keep(w.Members, func(m Member) bool { return claimLeaves(m) && m.holdsFormedCluster() && !m.dataGone() })
	if len(held) == 0 {
		return nil
	}
	message := fmt.Sprintf("The PVCs of %s are being deleted. Their data would be lost when the pods stop, and the restore could not be rolled back.", join(memberNames(held)))
	const giveUp = "To give that data up, delete these pods: the restore then begins."
	if w.hasQuorum() {
		return wait(ReasonReplacing, message+" Waiting until the members have moved to new volumes. "+giveUp)
	}
	return blocked(ReasonQuorumLost, message+" To save it first, make an EtcdBackup with spec.withoutQuorum. "+giveUp)
}

// podsInDoubt keeps a cluster serving whose restore would stop the healthy members and then wait: every old pod
// has to end, and every new one has to run. An answer shows that, and the absence of a trouble does not:
// Kubernetes tells of a failed node late. A pod that crashes has a node that works.
func (w *world) podsInDoubt() *Decision {
	doubted := keep(w.present(), func(m Member) bool { return m.Pod != PodRunning || m.Agent == nil && !m.crashes() })
	if len(doubted) == 0 || !w.hasQuorum() {
		return nil
	}
	return await(doubted, ReasonMemberNotReady, fmt.Sprintf("The restore needs the pods of all members, and begins once they run and answer. Until then the cluster keeps serving. Waiting for %s. The conditions of the EtcdCluster say what else may help.", whys(doubted)))
}

// quotaWouldShrink says that the restore would lower the quota below the backup's size in bytes; nil if it would not.
// That happens after spec.storage.size was lowered: the old volumes keep their quota, and the new ones do not.
func (w *world) quotaWouldShrink(size int64) *Trouble {
	if w.NewVolumeQuota == 0 || w.NewVolumeQuota >= min(size, w.Template.Quota) {
		return nil
	}
	return &Trouble{Reason: ReasonRestoreFailed, Message: fmt.Sprintf("The backup's database has %s, but on new volumes of %s etcd would refuse writes above %s. "+
		"Set spec.storage.size of the EtcdCluster back to %s: the restore then begins.",
		mebibytes(size), bytes(w.StorageSize), mebibytes(w.NewVolumeQuota), bytes(w.smallestClaimSize()))}
}

// logRoom is what a member's log takes beside its database: two files of etcd, and as
// much again. A file system keeps up to a sixteenth of its volume to itself.
const logRoom = 256 << 20

// tooSmall says that new volumes cannot hold a database of that size and a log; nil if
// they may.
func (w *world) tooSmall(size int64) *Trouble {
	need := (size + logRoom) / 15 * 16
	if w.StorageSize == 0 || need <= w.StorageSize {
		return nil
	}
	const gibibyte = 1 << 30
	wanted := need/gibibyte + 1
	return &Trouble{Reason: ReasonRestoreFailed, Message: fmt.Sprintf("The backup's database has %d MiB. With etcd's log it does not fit on volumes of %s. Set spec.storage.size of the EtcdCluster to %dGi or more: the restore then begins.",
		size>>20, bytes(w.StorageSize), wanted)}
}
