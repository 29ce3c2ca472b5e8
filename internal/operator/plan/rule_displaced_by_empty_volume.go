package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// sameStartSeconds is within how many seconds the pods and the claims of one start of the cluster are made.
const sameStartSeconds = 30

// freeNodeForMember frees a node for a member with data, where a pod with a new volume was scheduled first.
// The claim must be as old as the pod that waits. An older one may have a disk that is mounted late. A newer one
// came in place of one that was deleted in vain: that ends the attempts.
func freeNodeForMember(w *planner) *Decision {
	if !w.WasFormed() || w.Record.Restore.InProgress() {
		return nil
	}
	for _, kept := range list.Filter(w.Members, state.Member.IsBlockedByTopologySpread) {
		for _, m := range list.Filter(w.Members, w.neverJoined) {
			if apart := m.Claim.Created - kept.PodCreated; apart >= -sameStartSeconds && apart <= sameStartSeconds {
				return act(action.DeleteEmptyClaim{Name: m.Name, VolumeID: m.Agent.Volume.ID}, reason.Repairing, fmt.Sprintf("%s cannot be scheduled, and %s may have taken its node. Deleting the new, empty PVC %q and the pod of %s, so that it starts on another node.", kept.Name, m.Name, m.Claim.Name, m.Name))
			}
		}
	}
	return nil
}

// neverJoined reports whether agent, claim and record all say that a volume has no data, and was promised none.
func (w *planner) neverJoined(m state.Member) bool {
	if !m.WaitsOnNewVolume() || m.Claim.Formed != 0 || m.Claim.Joining || m.Claim.ByHand || m.Claim.Foreign {
		return false
	}
	if b := w.Record.Bootstrap; b != nil {
		if granted, _ := b.GrantedVolumeID(m.Name); granted == m.Agent.Volume.ID {
			return false
		}
	}
	return w.Record.Joining == nil || w.Record.Joining.VolumeID != m.Agent.Volume.ID
}

// displacementAdvice tells the way out where the rule does not take it; empty where nobody is displaced.
// Another node does not help: the volume is bound to its own.
func (w *planner) displacementAdvice() string {
	kept, empty := list.Filter(w.Members, state.Member.IsBlockedByTopologySpread), list.Filter(w.Members, state.Member.WaitsOnNewVolume)
	if len(kept) == 0 || len(empty) == 0 {
		return ""
	}
	names := list.Join(state.MemberNames(empty))
	return fmt.Sprintf(" A pod with a new, empty volume may have taken the node that the volume of %s is bound to. To free that node, delete PVC %s and pod %s.", kept[0].Name, list.JoinQuoted(state.PVCNames(empty)), names)
}
