package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// deleteStalePVCs deletes claims that no member lives on: of members that were
// removed, and those that would give a new member an old disk.
func deleteStalePVCs(w *planner) *Decision {
	if w.Pods == state.NoStatefulSet {
		return nil
	}
	if m, ok := w.deletedForeignClaim(); ok {
		return act(action.RecreatePods{Members: []etcd.MemberName{m.Name}}, reason.DeletingStaleClaim, fmt.Sprintf("PVC %q is being deleted. Recreating the pod of %s with a new volume.", m.Claim.Name, m.Name))
	}
	for i, m := range w.Members {
		if !w.isLeftover(i, m) {
			continue
		}
		if w.misplaced(m) != nil {
			continue // the others are cared for, and reportStalePVCs or addMember tells it
		}
		if m.Claim.Deleting && (i >= w.Pods || m.Pod == state.PodAbsent || m.Pod == state.PodTerminating) {
			continue // it goes by itself; whoever needs its name waits
		}
		return act(action.DeleteStaleClaim{Name: m.Name}, reason.DeletingStaleClaim, fmt.Sprintf("%s is not a member. Deleting its old PVC, so that nothing starts on that data again.", m.Name))
	}
	return nil
}

// isLeftover reports whether the claim of an ordinal is one that no member lives on, and that may go.
func (w *planner) isLeftover(ordinal int, m state.Member) bool {
	switch {
	case m.Claim == nil, w.IsListed(m), m.HasUnreadPVC(), m.Claim.ByHand && !w.heldFormer(m):
		return false
	case m.Claim.Foreign, m.HasForeignVolume() && w.countedElsewhere(m):
		return false // addMember tells the way out
	}
	return ordinal >= w.Pods || ordinal < w.target() && w.used(m)
}

// heldFormer reports whether a volume says that it held a member of this very cluster. Where the
// list does not count that one, nobody needs it any more, whoever made the claim.
func (w *planner) heldFormer(m state.Member) bool {
	return m.Agent != nil && !m.HasForeignVolume() && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.ClusterID == w.Record.ClusterID
}

// countedElsewhere reports whether a volume's data is a member's of another cluster, or of this one under
// another name.
func (w *planner) countedElsewhere(m state.Member) bool {
	_, counted := w.foreignTo(m)
	a := m.Agent.Volume.Authorization
	return counted || a != nil && a.ClusterID != w.Record.ClusterID
}

// deletedForeignClaim finds a member to come whose pod holds another's volume, and whose claim a person now deletes.
func (w *planner) deletedForeignClaim() (state.Member, bool) {
	return list.First(w.Members, func(m state.Member) bool { return m.HasForeignPVC() && m.Claim.Deleting && !w.IsListed(m) })
}

// reportStalePVCs tells which claims should not be there: that wait to be deleted, or for a person.
func reportStalePVCs(w *planner) *Decision {
	if d := w.undeletedClaim(); d != nil {
		return d
	}
	for _, m := range w.Members {
		if d := w.misplaced(m); d != nil {
			return d
		}
		if m.Claim != nil && m.Claim.Deleting && !w.IsListed(m) {
			return await([]state.Member{m}, reason.DeletingStaleClaim, fmt.Sprintf("Waiting until PVC %q of a removed member is deleted.", m.Claim.Name))
		}
	}
	return nil
}

// undeletedClaim says that the API server does not let the claim of a removed member be deleted; nil where that is not so.
func (w *planner) undeletedClaim() *Decision {
	for i, m := range w.Members {
		if w.isLeftover(i, m) && w.misplaced(m) == nil {
			return w.refusal(action.DeleteStaleClaim{}, fmt.Sprintf("%s is not a member, and its old PVC %q or its pod cannot be deleted", m.Name, m.Claim.Name))
		}
	}
	return nil
}

// misplaced says what to do about the claim of a pod that names a member which the list counts at another
// one: that one's data may be there.
func (w *planner) misplaced(m state.Member) *Decision {
	id, counted := w.foreignTo(m)
	if m.Claim == nil || !counted || w.IsListed(m) || m.HasForeignPVC() {
		return nil // of a copy that its agent knows, addMember tells
	}
	for _, s := range w.ListedMembers() {
		if s.Entry.ID == id && s.Replica != nil && w.HasClusterData(*s.Replica) && s.Replica.Agent.Volume.Authorization.MemberID == id {
			return blocked(reason.VolumeMismatch, fmt.Sprintf("PVC %q has the annotations of the member with ID %s, which runs on PVC %q. Either its volume is a copy of that one, or somebody copied the annotations. Delete it if nobody needs it.", m.Claim.Name, id, s.Replica.Claim.Name))
		}
	}
	return blocked(reason.VolumeMismatch, fmt.Sprintf("The volume of %s holds the data of the member with ID %s, which etcd lists at another pod. Quorate changes nothing. Give that pod its PVC back.", m.Name, id))
}

// used reports whether a claim within the size may hold an old disk, or is not
// one that a member may begin on.
func (w *planner) used(m state.Member) bool {
	if m.Claim.Deleting || m.Claim.Formed != 0 || m.Claim.Member != 0 || w.wrongClass(m) {
		return true
	}
	if m.Agent == nil {
		return m.VolumeLossEvidence != "" // bound where no pod can ever be
	}
	return m.Agent.Volume.Authorization != nil || m.IsDataLossConfirmed() || m.Agent.State == memberapi.StateRemoved
}

// foreignTo is the ID that a claim names and that the list counts elsewhere.
func (w *planner) foreignTo(m state.Member) (etcd.MemberID, bool) {
	for _, id := range []etcd.MemberID{state.PVCMemberID(m), state.AuthorizedMemberID(m)} {
		if _, counted := w.Etcd.Members.ByID(id); id != 0 && counted {
			return id, true
		}
	}
	return 0, false
}
