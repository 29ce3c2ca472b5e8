package plan

import (
	"fmt"
	"slices"
)

// hibernation stops all pods together and keeps everything else; waking starts
// as many as there are volumes, whatever the spec says by then: the cluster
// needs its quorum before it can change.
func hibernation(w *world) *Decision {
	if w.Pods == NoStatefulSet {
		return nil
	}
	if !w.Hibernated {
		if w.Pods > 0 {
			return nil
		}
		return act(ScaleStatefulSet{0, w.podsToWake()}, ReasonWaking, "Waking the cluster: starting its pods on their volumes.")
	}
	if w.hibernatesLater() {
		return nil
	}
	if w.Pods > 0 {
		return act(ScaleStatefulSet{w.Pods, 0}, ReasonHibernating, "spec.hibernated is true: stopping all pods. Volumes and certificates are kept.")
	}
	if running := w.withPods(); len(running) > 0 {
		return awaitStop(running, ReasonHibernating, fmt.Sprintf("Waiting for the pods of %s to stop.", join(memberNames(running))))
	}
	message := "All pods are stopped. Volumes and certificates are kept. Set spec.hibernated to false to wake the cluster."
	switch rec := w.Record.Restore; {
	case w.WasFormed() && !w.Ephemeral && !slices.ContainsFunc(w.Members, hasClaim):
		message = "All pods are stopped, and all PVCs were deleted: the cluster has no data. If you still have the volumes, bind them again (docs/volumes.md#bind-a-volume-again). If not, set spec.hibernated to false and restore a backup (docs/restore.md)."
	case w.WasFormed():
	case rec.active():
		message = fmt.Sprintf("No pod runs, and EtcdRestore %q is not complete. The former data is kept. Set spec.hibernated to false to continue.", rec.Name)
	default:
		message = "No pod runs, and the cluster was never formed. Set spec.hibernated to false to form it."
	}
	return &Decision{Outcome: OutcomeSteady, Reason: ReasonHibernated, Message: message}
}

// hibernatesLater reports whether members have to move to new volumes first: somebody has deleted a claim,
// and nothing but its pod keeps the data.
func (w *world) hibernatesLater() bool {
	return w.Hibernated && w.Pods > 0 && w.KeepsDeletedClaims()
}

// KeepsDeletedClaims reports whether some member's data would be lost if all pods stopped.
func (w *Observation) KeepsDeletedClaims() bool {
	return slices.ContainsFunc(w.Members, Member.keepsDeletedClaim)
}

// podsToWake is how many pods wake: one for each claim that may hold a member.
func (w *world) podsToWake() int {
	if !w.WasFormed() {
		return w.size()
	}
	for i := len(w.Members) - 1; i >= 0; i-- {
		if w.Members[i].Claim != nil {
			return i + 1
		}
	}
	return w.Replicas
}
