package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// DeleteEmptyClaim deletes a claim whose volume never held a member, and its pod. It needs no quorum.
type DeleteEmptyClaim struct {
	Name     etcd.MemberName
	VolumeID string
}

func (DeleteEmptyClaim) action()                    {}
func (a DeleteEmptyClaim) about() []etcd.MemberName { return []etcd.MemberName{a.Name} }
func (a DeleteEmptyClaim) String() string           { return "DeleteEmptyClaim " + string(a.Name) }

// sameStartSeconds is within how many seconds the pods and the claims of one start of the cluster are made.
const sameStartSeconds = 30

// displacement frees a node for a member with data, where a pod with a new volume was scheduled first.
// The claim must be as old as the pod that waits. An older one may have a disk that is mounted late. A newer one
// came in place of one that was deleted in vain: that ends the attempts.
func displacement(w *world) *Decision {
	if !w.WasFormed() || w.Record.Restore.active() {
		return nil
	}
	for _, kept := range keep(w.Members, Member.keptOffBySpread) {
		for _, m := range keep(w.Members, w.neverJoined) {
			if apart := m.Claim.Created - kept.PodCreated; apart >= -sameStartSeconds && apart <= sameStartSeconds {
				return act(DeleteEmptyClaim{m.Name, m.Agent.Volume.ID}, ReasonRepairing, fmt.Sprintf("%s cannot be scheduled, and %s may have taken its node. Deleting the new, empty PVC %q and the pod of %s, so that it starts on another node.", kept.Name, m.Name, m.Claim.Name, m.Name))
			}
		}
	}
	return nil
}

// neverJoined reports whether agent, claim and record all say that a volume has no data, and was promised none.
func (w *world) neverJoined(m Member) bool {
	if !m.waitsOnNewVolume() || m.Claim.Formed != 0 || m.Claim.Joining || m.Claim.ByHand || m.Claim.Foreign {
		return false
	}
	if b := w.Record.Bootstrap; b != nil {
		if granted, _ := b.volume(m.Name); granted == m.Agent.Volume.ID {
			return false
		}
	}
	return w.Record.Joining == nil || w.Record.Joining.VolumeID != m.Agent.Volume.ID
}

// displacementAdvice tells the way out where the rule does not take it; empty where nobody is displaced.
// Another node does not help: the volume is bound to its own.
func (w *world) displacementAdvice() string {
	kept, empty := keep(w.Members, Member.keptOffBySpread), keep(w.Members, Member.waitsOnNewVolume)
	if len(kept) == 0 || len(empty) == 0 {
		return ""
	}
	names := join(memberNames(empty))
	return fmt.Sprintf(" A pod with a new, empty volume may have taken the node that the volume of %s is bound to. To free that node, delete PVC %s and pod %s.", kept[0].Name, Quoted(claimNames(empty)), names)
}

// waitsOnNewVolume reports whether a pod runs on an empty volume whose claim names no member. The claim
// may be deleted already: the pod keeps it, and its node.
func (m Member) waitsOnNewVolume() bool {
	return m.Pod == PodRunning && m.waitsEmpty() && m.Claim != nil && m.Claim.Member == 0
}

// keptOffBySpread reports whether the scheduler keeps a member that may have data off a node because another member runs there.
func (m Member) keptOffBySpread() bool {
	return m.Claim != nil && (m.Claim.Member != 0 || m.Claim.Inherited) && m.Trouble.unschedulable("topology spread")
}
