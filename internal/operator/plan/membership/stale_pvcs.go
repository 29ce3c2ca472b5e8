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

// deleteStalePVCs deletes PVCs that no listed member uses: those of removed members, and those that would give a new
// member an old volume, or keep it on a drained node.
func deleteStalePVCs(p *planner) *Decision {
	if p.StatefulSetReplicas == state.NoStatefulSet {
		return nil
	}
	if m, ok := p.findDeletedForeignPVC(); ok {
		return act(action.RecreatePods{Members: []etcd.MemberName{m.Name}}, reason.DeletingStaleClaim,
			fmt.Sprintf("PVC %q is being deleted. Recreating the pod of %s with a new volume.", m.PVC.Name, m.Name))
	}
	for i, m := range p.Members {
		if !p.hasStalePVC(i, m) {
			continue
		}
		if p.reportMisplacedPVC(m) != nil {
			continue // reportStalePVCs or addMember reports this PVC. It must not delay the remaining ones.
		}
		if m.PVC.Deleting && (i >= p.StatefulSetReplicas || m.Pod == state.PodAbsent || m.Pod == state.PodTerminating) {
			continue // The deletion completes by itself, and rules that need the name wait for it.
		}
		if m.PVC.MemberID == 0 && p.isRelocationDue(m) {
			return act(action.DeleteStaleClaim{Name: m.Name}, reason.DeletingStaleClaim,
				fmt.Sprintf("%s is not a member, and its volume is on a cordoned node. Deleting its PVC, so that it starts on another node.", m.Name))
		}
		return act(action.DeleteStaleClaim{Name: m.Name}, reason.DeletingStaleClaim,
			fmt.Sprintf("%s is not a member. Deleting its old PVC, so that nothing starts on that data again.", m.Name))
	}
	return nil
}

// hasStalePVC reports whether a replica has a PVC that no listed member uses, and that may be deleted.
func (p *planner) hasStalePVC(ordinal int, m state.Member) bool {
	switch {
	case m.PVC == nil, p.IsListed(m), m.HasUnreadPVC(), m.PVC.UserCreated && !p.isAuthorizedForCluster(m):
		return false
	case m.PVC.ForeignVolume, m.HasForeignVolume() && p.isDataNeededElsewhere(m):
		return false // addMember advises the user.
	}
	return ordinal >= p.StatefulSetReplicas || ordinal < p.sizeWithSurge() && p.isPVCUnfitForNewMember(m)
}

// isAuthorizedForCluster reports whether the agent confirms that its volume stored a member of this cluster. If that
// member is no longer listed, the PVC is not needed, even if the user created it.
func (p *planner) isAuthorizedForCluster(m state.Member) bool {
	return p.PredatesRecovery(m) ||
		m.Agent != nil && !m.HasForeignVolume() && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.ClusterID == p.Record.ClusterID
}

// isDataNeededElsewhere reports whether a volume has the data of another cluster, or of a member that is listed at
// another pod.
func (p *planner) isDataNeededElsewhere(m state.Member) bool {
	_, isListed := p.listedIDOnVolume(m)
	auth := m.Agent.Volume.Authorization
	return isListed || auth != nil && auth.ClusterID != p.Record.ClusterID
}

// findDeletedForeignPVC returns an unlisted replica that mounts another pod's volume, and whose PVC the user has deleted.
func (p *planner) findDeletedForeignPVC() (state.Member, bool) {
	return list.First(p.Members, func(m state.Member) bool { return m.HasForeignPVC() && m.PVC.Deleting && !p.IsListed(m) })
}

// reportStalePVCs reports PVCs that should not exist, and that wait for their deletion or for the user.
func reportStalePVCs(p *planner) *Decision {
	if d := p.reportRejectedPVCDeletion(); d != nil {
		return d
	}
	for _, m := range p.Members {
		if d := p.reportMisplacedPVC(m); d != nil {
			return d
		}
		if m.PVC != nil && m.PVC.Deleting && !p.IsListed(m) {
			return awaitMembers([]state.Member{m}, reason.DeletingStaleClaim,
				fmt.Sprintf("Waiting until PVC %q of a removed member is deleted.", m.PVC.Name))
		}
	}
	return nil
}

// reportRejectedPVCDeletion reports that the API server rejects the deletion of a removed member's PVC.
func (p *planner) reportRejectedPVCDeletion() *Decision {
	for i, m := range p.Members {
		if p.hasStalePVC(i, m) && p.reportMisplacedPVC(m) == nil {
			return p.reportRejection(action.DeleteStaleClaim{}, fmt.Sprintf("%s is not a member, and its old PVC %q or its pod cannot be deleted", m.Name, m.PVC.Name))
		}
	}
	return nil
}

// reportMisplacedPVC reports a PVC that names a member that is listed at another pod. The PVC must be kept, because it
// may store that member's data.
func (p *planner) reportMisplacedPVC(m state.Member) *Decision {
	id, isListed := p.listedIDOnVolume(m)
	if m.PVC == nil || !isListed || p.IsListed(m) || m.HasForeignPVC() {
		return nil // addMember reports a copied volume that the agent has recognized.
	}
	for _, member := range p.ListedMembers() {
		if member.Entry.ID == id && member.Replica != nil && member.Replica.PVC != nil &&
			p.HasClusterData(*member.Replica) && member.Replica.Agent.Volume.Authorization.MemberID == id {
			return blocked(reason.VolumeMismatch, fmt.Sprintf(
				"PVC %q has the annotations of the member with ID %s, which runs on PVC %q. "+
					"Either its volume is a copy of that one, or somebody copied the annotations. Delete it if nobody needs it.",
				m.PVC.Name, id, member.Replica.PVC.Name))
		}
	}
	return blocked(reason.VolumeMismatch, fmt.Sprintf(
		"The volume of %s holds the data of the member with ID %s, which etcd lists at another pod. "+
			"Quorate changes nothing. Give that pod its PVC back.",
		m.Name, id))
}

// isPVCUnfitForNewMember reports whether a PVC may have old data, or is otherwise unsuitable for a new member to start on.
func (p *planner) isPVCUnfitForNewMember(m state.Member) bool {
	if m.PVC.Deleting || m.PVC.ClusterID != 0 || m.PVC.MemberID != 0 || p.hasWrongStorageClass(m) {
		return true
	}
	if m.Agent == nil {
		return m.VolumeLossEvidence != "" || p.isRelocationDue(m) // No pod can mount the volume: it is lost, or on a cordoned node.
	}
	return m.Agent.Volume.Authorization != nil || m.IsDataLossConfirmed() || m.Agent.State == memberapi.StateRemoved
}

// listedIDOnVolume returns the member ID on a replica's PVC or volume, if the member list has that ID. For an unlisted
// replica, that member belongs to another pod.
func (p *planner) listedIDOnVolume(m state.Member) (etcd.MemberID, bool) {
	for _, id := range []etcd.MemberID{state.PVCMemberID(m), state.AuthorizedMemberID(m)} {
		if _, isListed := p.Etcd.Members.ByID(id); id != 0 && isListed {
			return id, true
		}
	}
	return 0, false
}
