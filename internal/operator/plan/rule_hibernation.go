package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// hibernateOrWake stops all pods together and keeps everything else; waking starts
// as many as there are volumes, whatever the spec says by then: the cluster
// needs its quorum before it can change.
func hibernateOrWake(w *planner) *Decision {
	if w.Pods == state.NoStatefulSet {
		return nil
	}
	if !w.Hibernated {
		if w.Pods > 0 {
			return nil
		}
		return act(action.ScaleStatefulSet{From: 0, To: w.podsToWake()}, reason.Waking, "Waking the cluster: starting its pods on their volumes.")
	}
	if w.hibernatesLater() {
		return nil
	}
	if w.Pods > 0 {
		return act(action.ScaleStatefulSet{From: w.Pods, To: 0}, reason.Hibernating, "spec.hibernated is true: stopping all pods. Volumes and certificates are kept.")
	}
	if running := w.MembersWithPods(); len(running) > 0 {
		return awaitStop(running, reason.Hibernating, fmt.Sprintf("Waiting for the pods of %s to stop.", list.Join(state.MemberNames(running))))
	}
	message := "All pods are stopped. Volumes and certificates are kept. Set spec.hibernated to false to wake the cluster."
	switch rec := w.Record.Restore; {
	case w.WasFormed() && !w.Ephemeral && !slices.ContainsFunc(w.Members, state.HasPVC):
		message = "All pods are stopped, and all PVCs were deleted: the cluster has no data. If you still have the volumes, bind them again (docs/volumes.md#bind-a-volume-again). If not, set spec.hibernated to false and restore a backup (docs/restore.md)."
	case w.WasFormed():
	case rec.InProgress():
		message = fmt.Sprintf("No pod runs, and EtcdRestore %q is not complete. The former data is kept. Set spec.hibernated to false to continue.", rec.Name)
	default:
		message = "No pod runs, and the cluster was never formed. Set spec.hibernated to false to form it."
	}
	return &Decision{Outcome: OutcomeSteady, Reason: reason.Hibernated, Message: message}
}

// hibernatesLater reports whether members have to move to new volumes first: somebody has deleted a claim,
// and nothing but its pod keeps the data.
func (w *planner) hibernatesLater() bool {
	return w.Hibernated && w.Pods > 0 && w.KeepsDeletedClaims()
}

// podsToWake is how many pods wake: one for each claim that may hold a member.
func (w *planner) podsToWake() int {
	if !w.WasFormed() {
		return w.TargetSize()
	}
	for i := len(w.Members) - 1; i >= 0; i-- {
		if w.Members[i].Claim != nil {
			return i + 1
		}
	}
	return w.Replicas
}
