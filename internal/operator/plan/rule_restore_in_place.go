package plan

import (
	"fmt"
	"slices"
)

// restoreInPlace puts other data in the place of a cluster's own, on new volumes:
// stop all members, go over to the next epoch, be bootstrapped there. Until the cluster has
// formed again all of it can be taken back, by deleting the EtcdRestore.
func restoreInPlace(w *world) *Decision {
	rec := w.Record.Restore
	switch {
	case rec.active() && rec.Survivor:
		return nil
	case rec.active() && w.Record.Epoch < rec.Epoch:
		return stopForRestore(w, rec)
	case !rec.active() && !w.formed() && len(w.Unlabelled.Claims) > 0:
		return unlabelled(w.Unlabelled)
	case w.formedUnrecorded():
		return nil
	case rec.active() && !w.formed():
		return switchVolumes(w, rec)
	case rec.active():
		return completeRestore(w, rec)
	case w.Record.Epoch < w.latestEpoch() && w.formed():
		return outdatedStatus(w)
	case w.Record.Epoch < w.latestEpoch():
		return useLatestVolumes(w)
	default:
		return beginRestore(w)
	}
}

// beginRestore begins with an EtcdRestore that may begin: its backup was read through
// first, so that no cluster is stopped for one that is no good. Until then the
// cluster is looked after as ever: see RestoreStatusOf for what the EtcdRestore waits for.
func beginRestore(w *world) *Decision {
	r := w.Request
	if d := interruptedRestore(w); d != nil && !w.readsFirst() {
		return d
	}
	if r == nil || r.Survivor || w.restoreDone(r) || w.restoreBlocker(r) != nil {
		return nil
	}
	if r.Verification.State == "" || r.Verification.State == JobSucceeded && r.Verification.Old {
		return act(VerifyBackup{r.Name}, ReasonVerifyingBackup, fmt.Sprintf("A Job verifies the backup %s before the cluster is stopped for it.", r.Origin.Where))
	}
	if r.Verification.State != JobSucceeded || w.awaitedBackup(r) != "" {
		return nil
	}
	return act(BeginRestore{r.Name, r.UID, w.nextEpoch(r)}, ReasonRestoring, fmt.Sprintf("EtcdRestore %q: replacing the cluster's data by the backup %s.", r.Name, r.Origin.Where))
}

// awaitedBackup is a backup that may be meant to save the data which the restore replaces. Without a quorum
// it may never end, and nobody waits for it.
func (w *world) awaitedBackup(r *Request) string {
	if !w.hasQuorum() {
		return ""
	}
	return r.RunningBackup
}

// restoreDone reports whether a restore was carried out: once is enough.
func (w *world) restoreDone(r *Request) bool {
	rec := w.Record.Restore
	return rec != nil && rec.UID == r.UID && rec.Completed
}

// nextEpoch is that of the volumes to come. A restore that has lost its record, with
// its EtcdCluster, goes on where it was.
func (w *world) nextEpoch(r *Request) int {
	goesOn := slices.ContainsFunc(w.Former, func(v Volume) bool { return v.SupersededBy == r.UID && v.Superseded == w.Record.Epoch })
	if goesOn || !w.formed() {
		return w.Record.Epoch
	}
	last := w.Record.Epoch
	for _, v := range w.otherEpochs() {
		last = max(last, v.Epoch, v.Superseded)
	}
	return last + 1
}

// otherEpochs are the claims of other epochs, with Quorate's labels or without.
func (w *Observation) otherEpochs() []Volume { return slices.Concat(w.Former, w.Unlabelled.Claims) }

// claimsExistAlready lets no restore go on with claims that it has not made: their data would be served as the backup's.
func claimsExistAlready(w *world, rec *RestoreRecord) *Decision {
	taken := keep(w.otherEpochs(), func(v Volume) bool { return v.Epoch == rec.Epoch && !v.Deleting })
	if len(taken) == 0 {
		return nil
	}
	return blocked(ReasonVolumeMismatch, fmt.Sprintf("EtcdRestore %q needs new volumes, but PVC %s exists already and may have data. Delete the EtcdRestore and apply it again: it then uses other names.", rec.Name, Quoted(claims(taken))))
}

// stopForRestore ends all members, and then the epoch. All of them: two halves of one cluster
// with different data would be worse than none.
func stopForRestore(w *world, rec *RestoreRecord) *Decision {
	if w.restoreDeleted(rec) {
		return act(RollBackRestore{w.Record.Epoch}, ReasonRollingBackRestore, fmt.Sprintf("EtcdRestore %q was deleted before it replaced anything. The cluster keeps its data.", rec.Name))
	}
	if d := claimsExistAlready(w, rec); d != nil {
		return d
	}
	if d := w.oldDataAtRisk(); d != nil && w.Pods > 0 {
		if w.hasQuorum() {
			return nil // the rules below move the members to new volumes
		}
		return d
	}
	if w.Pods > 0 {
		if w.podsInDoubt() != nil {
			return nil // a node has failed since the restore began: the rules below look after the cluster
		}
		return act(ScaleStatefulSet{w.Pods, 0}, ReasonStopping, fmt.Sprintf("EtcdRestore %q: stopping all members to replace their data. To roll back, delete the EtcdRestore.", rec.Name))
	}
	if d := awaitPodsGone(w, rec); d != nil {
		return d
	}
	unmarked := keep(w.Members, func(m Member) bool { return m.Claim != nil && m.Claim.Superseded != rec.Epoch })
	if len(unmarked) > 0 {
		names := claimNames(unmarked)
		return act(SupersedeVolumes{names, rec.Epoch, rec.UID}, ReasonStopping, fmt.Sprintf("The restored data goes onto new PVCs. Keeping the old data, for a rollback, in PVC %s.", Quoted(names)))
	}
	return act(SwitchEpoch{w.Record.Epoch, rec.Epoch}, ReasonRestoring, "All members have stopped. Forming the cluster again on new volumes.")
}

// awaitPodsGone waits for pods to end.
func awaitPodsGone(w *world, rec *RestoreRecord) *Decision {
	running := w.withPods()
	if len(running) == 0 {
		return nil
	}
	if d := orphanedPods(w); d != nil {
		return d
	}
	return awaitStop(running, ReasonStopping, fmt.Sprintf("EtcdRestore %q waits for the pods of %s to stop. No member serves meanwhile. To roll back, delete the EtcdRestore.", rec.Name, join(memberNames(running))))
}

// restoreDeleted reports whether the EtcdRestore that was begun with is gone.
func (w *world) restoreDeleted(rec *RestoreRecord) bool {
	return w.Request == nil || w.Request.UID != rec.UID
}

// switchVolumes makes way for the bootstrap on the new volumes, or goes back.
func switchVolumes(w *world, rec *RestoreRecord) *Decision {
	if !w.restoreDeleted(rec) {
		if w.StaleEpoch {
			return act(RecreateStatefulSet{}, ReasonRestoring, "Recreating the StatefulSet for new volumes.")
		}
		return nil
	}
	if w.Pods > 0 && !w.StaleEpoch {
		return act(ScaleStatefulSet{w.Pods, 0}, ReasonRollingBackRestore, fmt.Sprintf("EtcdRestore %q was deleted before the cluster had formed again. Returning to the volumes from before the restore.", rec.Name))
	}
	if d := awaitPodsGone(w, rec); d != nil {
		return d
	}
	if w.Pods != NoStatefulSet && !w.StaleEpoch {
		return act(RecreateStatefulSet{}, ReasonRollingBackRestore, "Recreating the StatefulSet for the volumes from before the restore.")
	}
	return act(RollBackRestore{rec.FormerEpoch}, ReasonRollingBackRestore, "Returning to the volumes from before the restore.")
}

// completeRestore ends a restore once every member serves. Until then the cluster is looked
// after as any.
func completeRestore(w *world, rec *RestoreRecord) *Decision {
	if w.restoreDeleted(rec) {
		return act(CompleteRestore{rec.Name}, ReasonFormed, fmt.Sprintf("EtcdRestore %q was deleted after the cluster had formed again. The restored data stays.", rec.Name))
	}
	if !w.hasQuorum() || !w.allServe() {
		return nil
	}
	return act(CompleteRestore{rec.Name}, ReasonFormed, fmt.Sprintf("EtcdRestore %q is complete: all members serve the restored data.", rec.Name))
}

// allServe reports whether the members are as many as the spec asks for or more, and all of them healthy voters.
func (w *world) allServe() bool {
	unhealthy := slices.ContainsFunc(w.voters(), func(s listedMember) bool { return s.at == nil || !s.at.Healthy() })
	return !unhealthy && len(w.learners()) == 0 && len(w.voters()) >= w.Replicas
}

// formerVolumes deletes claims of other epochs whose time has passed. A missing annotation proves nothing:
// a restore that is rolled back says so on its own claims.
func formerVolumes(w *world) *Decision {
	if !w.formed() || w.Record.Restore.active() || !w.hasQuorum() {
		return nil
	}
	past := keep(w.Former, func(v Volume) bool { return v.Due && !v.Deleting })
	if len(past) == 0 {
		return nil
	}
	return act(DeleteOldVolumes{claims(past)}, ReasonDeletingOldVolumes, fmt.Sprintf("Deleting PVC %s from before a restore: the time to keep them is over.", Quoted(claims(past))))
}

// unusedClaims names the claims that nothing uses and nothing will delete; empty where there are none.
func (w *world) unusedClaims() string {
	left := slices.Concat(
		claims(keep(w.Former, func(v Volume) bool { return !v.Kept && !v.Deleting })),
		claimNames(keep(w.Members, func(m Member) bool { return m.unread() && !w.listed(m) })))
	if len(left) == 0 || w.Record.Restore.active() {
		return ""
	}
	return fmt.Sprintf(" Not in use, and kept without a time limit: PVC %s. Delete what nobody needs.", Quoted(left))
}
