package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// startWindowSeconds is the time within which all pods and PVCs of one start of the cluster are created.
const startWindowSeconds = 30

// FreeNodeForMember frees the node of a member with data, if a pod with a new, empty volume was scheduled there first.
//
// The empty PVC must be about as old as the unschedulable pod. An older PVC may only look empty because its disk is
// mounted late. A newer PVC replaced one whose deletion did not help, so the rule does not try again.
func FreeNodeForMember(c *state.Cluster) *decision.Decision {
	if !c.WasFormed() || c.Record.Restore.InProgress() {
		return nil
	}
	for _, displaced := range list.Filter(c.Members, state.Member.IsBlockedByTopologySpread) {
		for _, m := range list.Filter(c.Members, func(m state.Member) bool { return hasNeverJoined(c, m) }) {
			if ageDifference := m.PVC.Created - displaced.PodCreated; ageDifference >= -startWindowSeconds && ageDifference <= startWindowSeconds {
				return decision.Act(action.DeleteEmptyClaim{Name: m.Name, VolumeID: m.Agent.Volume.ID}, reason.Repairing, fmt.Sprintf(
					"%s cannot be scheduled, and %s may have taken its node. "+
						"Deleting the new, empty PVC %q and the pod of %s, so that it starts on another node.",
					displaced.Name, m.Name, m.PVC.Name, m.Name))
			}
		}
	}
	return nil
}

// hasNeverJoined reports whether the agent, the PVC and the status all show that a volume has no data and was never
// assigned to a member.
func hasNeverJoined(c *state.Cluster, m state.Member) bool {
	if !m.WaitsOnNewVolume() || m.PVC.ClusterID != 0 || m.PVC.AssignedToLearner || m.PVC.UserCreated || m.PVC.ForeignVolume {
		return false
	}
	if bootstrap := c.Record.Bootstrap; bootstrap != nil {
		if grantedID, _ := bootstrap.GrantedVolumeID(m.Name); grantedID == m.Agent.Volume.ID {
			return false
		}
	}
	return c.Record.JoiningLearner == nil || c.Record.JoiningLearner.VolumeID != m.Agent.Volume.ID
}

// DisplacementNote explains how to free the node by hand when FreeNodeForMember does not apply. Adding a node does not help,
// because the volume is bound to its node.
func DisplacementNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	displaced, empty := list.Filter(c.Members, state.Member.IsBlockedByTopologySpread), list.Filter(c.Members, state.Member.WaitsOnNewVolume)
	if len(displaced) > 0 && len(empty) > 0 {
		n.Message, n.Blocks = n.Note(fmt.Sprintf("A pod with a new, empty volume may have taken the node that the volume of %s is bound to", displaced[0].Name)).
			Advise(state.WithVolumesOf(advice.MoveNewMember, empty...)), true
	}
	return n
}
