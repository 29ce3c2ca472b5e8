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
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// HibernateOrWake stops the writes and then all pods for spec.hibernated, and keeps all other objects. Waking starts one pod for
// each volume, even if spec.replicas has changed, because the cluster needs its quorum before it can scale.
func HibernateOrWake(c *state.Cluster) *decision.Decision {
	if c.StatefulSetReplicas == state.NoStatefulSet {
		return nil
	}
	if !c.Hibernated {
		if c.StatefulSetReplicas > 0 {
			return nil
		}
		return decision.Act(action.ScaleStatefulSet{From: 0, To: podsToWake(c)}, reason.Waking, "Waking the cluster: starting its pods on their volumes.")
	}
	if c.IsHibernationDelayed() {
		return nil
	}

	archiveEnd := message.New(c.Hibernation().Archive.Message)
	if c.StatefulSetReplicas > 0 {
		if d := awaitLastWrite(c, reason.Hibernating); d != nil {
			return d
		}
		return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: 0}, reason.Hibernating,
			"spec.hibernated is true: stopping all pods. Volumes and certificates are kept.").Join(archiveEnd)
	}

	if d := stopWrites(c, reason.Hibernating); d != nil { // A kubelet may be slow to stop its pod.
		return d
	}
	if running := c.MembersWithPods(); len(running) > 0 {
		return decision.AwaitPodTermination(running, reason.Hibernating, fmt.Sprintf("Waiting for the pods of %s to stop.", list.Join(state.MemberNames(running))))
	}

	m := message.New("All pods are stopped, because spec.hibernated is true. Volumes and certificates are kept", advice.Wake).Join(archiveEnd)
	switch record := c.Record.Restore; {
	case isStoppedByMove(c) && !slices.ContainsFunc(c.Members, state.HasPVC):
		m = message.New(describeMoveAway(c)+" has stopped all pods. All PVCs were deleted", movedAwayAdvice(c)...)
	case isStoppedByMove(c):
		m = message.New(describeMoveAway(c)+" has stopped all pods. Volumes and certificates are kept", movedAwayAdvice(c)...)
	case c.WasFormed() && !slices.ContainsFunc(c.Members, state.HasPVC):
		m = message.New("All pods are stopped, and all PVCs were deleted. Unless you still have the volumes, the cluster needs a restore after it wakes",
			advice.ReturnVolume, advice.Wake)
	case c.WasFormed():
	case record.InProgress():
		m = message.Newf("No pod runs, and EtcdRestore %q is not complete. The former data is kept", record.Name).Advise(advice.Wake)
	default:
		m = message.New("No pod runs, and the cluster was never formed", advice.Wake)
	}
	return &decision.Decision{Outcome: decision.OutcomeSteady, Reason: reason.Hibernated, Message: m}
}

// DelayedHibernationNote explains why spec.hibernated has no effect yet.
func DelayedHibernationNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	if c.IsHibernationDelayed() {
		n.Message = n.Note("The cluster is not hibernated yet: the PVC of a member was deleted, and its data would end with its pod")
	}
	return n
}

// podsToWake returns the number of pods that is needed to mount every PVC that may store a member.
func podsToWake(c *state.Cluster) int {
	if !c.WasFormed() {
		return c.TargetSize()
	}
	for i, m := range slices.Backward(c.Members) {
		if m.PVC != nil {
			return i + 1
		}
	}
	return c.Replicas
}
