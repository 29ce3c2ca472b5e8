package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// staleClaims deletes claims that no member lives on: of members that were
// removed, and those that would give a new member an old disk.
func staleClaims(w *world) *Decision {
	if w.Pods == NoStatefulSet {
		return nil
	}
	if m, ok := w.deletedForeignClaim(); ok {
		return act(RecreatePods{[]etcd.MemberName{m.Name}}, ReasonDeletingStaleClaim, fmt.Sprintf("PVC %q is being deleted. Recreating the pod of %s with a new volume.", m.Claim.Name, m.Name))
	}
	for i, m := range w.Members {
		if !w.isLeftover(i, m) {
			continue
		}
		if w.misplaced(m) != nil {
			continue // the others are cared for, and staleClaimProgress or addMember tells it
		}
		if m.Claim.Deleting && (i >= w.Pods || m.Pod == PodAbsent || m.Pod == PodTerminating) {
			continue // it goes by itself; whoever needs its name waits
		}
		return act(DeleteStaleClaim{m.Name}, ReasonDeletingStaleClaim, fmt.Sprintf("%s is not a member. Deleting its old PVC, so that nothing starts on that data again.", m.Name))
	}
	return nil
}

// isLeftover reports whether the claim of an ordinal is one that no member lives on, and that may go.
func (w *world) isLeftover(ordinal int, m Member) bool {
	switch {
	case m.Claim == nil, w.listed(m), m.unread(), m.Claim.ByHand && !w.heldFormer(m):
		return false
	case m.Claim.Foreign, m.hasForeignVolume() && w.countedElsewhere(m):
		return false // addMember tells the way out
	}
	return ordinal >= w.Pods || ordinal < w.target() && w.used(m)
}

// unread reports whether neither an annotation nor an agent says what a claim holds that is older than the EtcdCluster.
func (m Member) unread() bool {
	return m.Claim != nil && m.Claim.Inherited && !m.Claim.Deleting && m.Agent == nil && m.Loss == ""
}

// heldFormer reports whether a volume says that it held a member of this very cluster. Where the
// list does not count that one, nobody needs it any more, whoever made the claim.
func (w *world) heldFormer(m Member) bool {
	return m.Agent != nil && !m.hasForeignVolume() && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.ClusterID == w.Record.ClusterID
}

// countedElsewhere reports whether a volume's data is a member's of another cluster, or of this one under
// another name.
func (w *world) countedElsewhere(m Member) bool {
	_, counted := w.foreignTo(m)
	a := m.Agent.Volume.Authorization
	return counted || a != nil && a.ClusterID != w.Record.ClusterID
}

// deletedForeignClaim finds a member to come whose pod holds another's volume, and whose claim a person now deletes.
func (w *world) deletedForeignClaim() (Member, bool) {
	return first(w.Members, func(m Member) bool { return m.onForeignClaim() && m.Claim.Deleting && !w.listed(m) })
}

// staleClaimProgress tells which claims should not be there: that wait to be deleted, or for a person.
func staleClaimProgress(w *world) *Decision {
	if d := w.undeletedClaim(); d != nil {
		return d
	}
	for _, m := range w.Members {
		if d := w.misplaced(m); d != nil {
			return d
		}
		if m.Claim != nil && m.Claim.Deleting && !w.listed(m) {
			return await([]Member{m}, ReasonDeletingStaleClaim, fmt.Sprintf("Waiting until PVC %q of a removed member is deleted.", m.Claim.Name))
		}
	}
	return nil
}

// undeletedClaim says that the API server does not let the claim of a removed member be deleted; nil where that is not so.
func (w *world) undeletedClaim() *Decision {
	for i, m := range w.Members {
		if w.isLeftover(i, m) && w.misplaced(m) == nil {
			return w.refusal(DeleteStaleClaim{}, fmt.Sprintf("%s is not a member, and its old PVC %q or its pod cannot be deleted", m.Name, m.Claim.Name))
		}
	}
	return nil
}

// misplaced says what to do about the claim of a pod that names a member which the list counts at another
// one: that one's data may be there.
func (w *world) misplaced(m Member) *Decision {
	id, counted := w.foreignTo(m)
	if m.Claim == nil || !counted || w.listed(m) || m.onForeignClaim() {
		return nil // of a copy that its agent knows, addMember tells
	}
	for _, s := range w.listedMembers() {
		if s.entry.ID == id && s.at != nil && w.holds(*s.at) && s.at.Agent.Volume.Authorization.MemberID == id {
			return blocked(ReasonVolumeMismatch, fmt.Sprintf("PVC %q has the annotations of the member with ID %s, which runs on PVC %q. Either its volume is a copy of that one, or somebody copied the annotations. Delete it if nobody needs it.", m.Claim.Name, id, s.at.Claim.Name))
		}
	}
	return blocked(ReasonVolumeMismatch, fmt.Sprintf("The volume of %s holds the data of the member with ID %s, which etcd lists at another pod. Quorate changes nothing. Give that pod its PVC back.", m.Name, id))
}

// used reports whether a claim within the size may hold an old disk, or is not
// one that a member may begin on.
func (w *world) used(m Member) bool {
	if m.Claim.Deleting || m.Claim.Formed != 0 || m.Claim.Member != 0 || w.wrongClass(m) {
		return true
	}
	if m.Agent == nil {
		return m.Loss != "" // bound where no pod can ever be
	}
	return m.Agent.Volume.Authorization != nil || m.dataGone() || m.Agent.State == memberapi.StateRemoved
}

// foreignTo is the ID that a claim names and that the list counts elsewhere.
func (w *world) foreignTo(m Member) (etcd.MemberID, bool) {
	for _, id := range []etcd.MemberID{claimMember(m), authorizedMember(m)} {
		if _, counted := w.Etcd.Members.ByID(id); id != 0 && counted {
			return id, true
		}
	}
	return 0, false
}
