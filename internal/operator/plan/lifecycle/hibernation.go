package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// hibernateOrWake stops all pods at once for spec.hibernated, and keeps all other objects. Waking starts one pod for
// each volume, even if spec.replicas has changed, because the cluster needs its quorum before it can scale.
func hibernateOrWake(p *planner) *Decision {
	if p.StatefulSetReplicas == state.NoStatefulSet {
		return nil
	}
	if !p.Hibernated {
		if p.StatefulSetReplicas > 0 {
			return nil
		}
		return act(action.ScaleStatefulSet{From: 0, To: p.podsToWake()}, reason.Waking, "Waking the cluster: starting its pods on their volumes.")
	}
	if p.isHibernationDelayed() {
		return nil
	}
	if p.StatefulSetReplicas > 0 {
		return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: 0}, reason.Hibernating,
			"spec.hibernated is true: stopping all pods. Volumes and certificates are kept.")
	}
	if running := p.MembersWithPods(); len(running) > 0 {
		return awaitPodTermination(running, reason.Hibernating, fmt.Sprintf("Waiting for the pods of %s to stop.", list.Join(state.MemberNames(running))))
	}
	message := "All pods are stopped. Volumes and certificates are kept. Set spec.hibernated to false to wake the cluster."
	switch record := p.Record.Restore; {
	case p.WasFormed() && !slices.ContainsFunc(p.Members, state.HasPVC):
		message = allPVCsDeletedMessage
	case p.WasFormed() && p.Fence() != p.OwnFence() && p.Fence() != 0:
		message = "A move to another cluster has stopped all pods. Volumes and certificates are kept." + p.movedAwayAdvice()
	case p.WasFormed():
	case record.InProgress():
		message = fmt.Sprintf("No pod runs, and EtcdRestore %q is not complete. The former data is kept. Set spec.hibernated to false to continue.", record.Name)
	default:
		message = "No pod runs, and the cluster was never formed. Set spec.hibernated to false to form it."
	}
	return &Decision{Outcome: OutcomeSteady, Reason: reason.Hibernated, Message: message}
}

// isHibernationDelayed reports whether members must move to new volumes before the cluster hibernates, because a PVC
// was deleted and only its pod keeps the data.
func (p *planner) isHibernationDelayed() bool {
	return p.Hibernated && p.StatefulSetReplicas > 0 && p.HasDataOnDeletedPVCs()
}

// podsToWake returns the number of pods that is needed to mount every PVC that may store a member.
func (p *planner) podsToWake() int {
	if !p.WasFormed() {
		return p.TargetSize()
	}
	for i := len(p.Members) - 1; i >= 0; i-- {
		if p.Members[i].PVC != nil {
			return i + 1
		}
	}
	return p.Replicas
}

const allPVCsDeletedMessage = "All pods are stopped, and all PVCs were deleted: the cluster has no data. " +
	"If you still have the volumes, bind them again (https://github.com/quorate/quorate/blob/main/docs/volumes.md#bind-a-volume-again). " +
	"If not, set spec.hibernated to false and restore a backup."
