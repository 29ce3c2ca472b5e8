package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// DeleteStalePVCs deletes PVCs that no listed member uses: those of removed members, and those that would give a new
// member an old volume, or keep it on a drained node.
func DeleteStalePVCs(c *state.Cluster) *decision.Decision {
	if c.StatefulSetReplicas == state.NoStatefulSet {
		return nil
	}
	if m, ok := findDeletedForeignPVC(c); ok {
		return decision.Act(action.RecreatePods{Members: []etcd.MemberName{m.Name}}, reason.DeletingStaleClaim,
			fmt.Sprintf("PVC %q is being deleted. Recreating the pod of %s with a new volume.", m.PVC.Name, m.Name))
	}
	for i, m := range c.Members {
		if !hasStalePVC(c, i, m) {
			continue
		}
		if reportMisplacedPVC(c, m) != nil {
			continue // ReportStalePVCs or AddMember reports this PVC. It must not delay the remaining ones.
		}
		if m.PVC.Deleting && (i >= c.StatefulSetReplicas || m.Pod == state.PodAbsent || m.Pod == state.PodTerminating) {
			continue // The deletion completes by itself, and rules that need the name wait for it.
		}
		if m.PVC.MemberID == 0 && isRelocationDue(c, m) {
			return decision.Act(action.DeleteStaleClaim{Name: m.Name}, reason.DeletingStaleClaim,
				fmt.Sprintf("%s is not a member, and its volume is on a cordoned node. Deleting its PVC, so that it starts on another node.", m.Name))
		}
		return decision.Act(action.DeleteStaleClaim{Name: m.Name}, reason.DeletingStaleClaim,
			fmt.Sprintf("%s is not a member. Deleting its old PVC, so that nothing starts on that data again.", m.Name))
	}
	return nil
}

// hasStalePVC reports whether a replica has a PVC that no listed member uses, and that may be deleted.
func hasStalePVC(c *state.Cluster, ordinal int, m state.Member) bool {
	switch {
	case m.PVC == nil, c.IsListed(m), m.HasUnreadPVC(), m.PVC.UserCreated && !isAuthorizedForCluster(c, m):
		return false
	case m.PVC.ForeignVolume, m.HasForeignVolume() && isDataNeededElsewhere(c, m):
		return false // AddMember advises the user.
	}
	return ordinal >= c.StatefulSetReplicas || ordinal < sizeWithSurge(c) && isPVCUnfitForNewMember(c, m)
}

// isAuthorizedForCluster reports whether the agent confirms that its volume stored a member of this cluster. If that
// member is no longer listed, the PVC is not needed, even if the user created it.
func isAuthorizedForCluster(c *state.Cluster, m state.Member) bool {
	return c.PredatesRecovery(m) ||
		m.Agent != nil && !m.HasForeignVolume() && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.ClusterID == c.Record.ClusterID
}

// isDataNeededElsewhere reports whether a volume has the data of another cluster, or of a member that is listed at
// another pod.
func isDataNeededElsewhere(c *state.Cluster, m state.Member) bool {
	_, isListed := listedIDOnVolume(c, m)
	auth := m.Agent.Volume.Authorization
	return isListed || auth != nil && auth.ClusterID != c.Record.ClusterID
}

// findDeletedForeignPVC returns an unlisted replica that mounts another pod's volume, and whose PVC the user has deleted.
func findDeletedForeignPVC(c *state.Cluster) (state.Member, bool) {
	return list.First(c.Members, func(m state.Member) bool { return m.HasForeignPVC() && m.PVC.Deleting && !c.IsListed(m) })
}

// ReportStalePVCs reports PVCs that should not exist, and that wait for their deletion or for the user.
func ReportStalePVCs(c *state.Cluster) *decision.Decision {
	if d := reportRejectedPVCDeletion(c); d != nil {
		return d
	}
	for _, m := range c.Members {
		if d := reportMisplacedPVC(c, m); d != nil {
			return d
		}
		if m.PVC != nil && m.PVC.Deleting && !c.IsListed(m) {
			return decision.AwaitMembers([]state.Member{m}, reason.DeletingStaleClaim,
				fmt.Sprintf("Waiting until PVC %q of a removed member is deleted.", m.PVC.Name))
		}
	}
	return nil
}

// reportRejectedPVCDeletion reports that the API server rejects the deletion of a removed member's PVC.
func reportRejectedPVCDeletion(c *state.Cluster) *decision.Decision {
	for i, m := range c.Members {
		if hasStalePVC(c, i, m) && reportMisplacedPVC(c, m) == nil {
			return decision.ReportRejection(c, action.DeleteStaleClaim{},
				fmt.Sprintf("%s is not a member, and its old PVC %q or its pod cannot be deleted", m.Name, m.PVC.Name))
		}
	}
	return nil
}

// reportMisplacedPVC reports a PVC that names a member that is listed at another pod. The PVC must be kept, because it
// may store that member's data.
func reportMisplacedPVC(c *state.Cluster, m state.Member) *decision.Decision {
	id, isListed := listedIDOnVolume(c, m)
	if m.PVC == nil || !isListed || c.IsListed(m) || m.HasForeignPVC() {
		return nil // AddMember reports a copied volume that the agent has recognized.
	}
	for _, member := range c.ListedMembers() {
		if member.Entry.ID == id && member.Replica != nil && member.Replica.PVC != nil &&
			c.HasClusterData(*member.Replica) && member.Replica.Agent.Volume.Authorization.MemberID == id {
			return decision.Blocked(reason.VolumeMismatch, fmt.Sprintf(
				"PVC %q has the annotations of the member with ID %s, which runs on PVC %q. "+
					"Either its volume is a copy of that one, or somebody copied the annotations",
				m.PVC.Name, id, member.Replica.PVC.Name), advice.DeleteUnusedPVCs.With("pvcs", m.PVC.Name).Proven())
		}
	}
	return decision.Blocked(reason.VolumeMismatch, fmt.Sprintf(
		"The volume of %s holds the data of the member with ID %s, which etcd lists at another pod. "+
			"Quorate changes nothing",
		m.Name, id), advice.ReturnVolume)
}

// isPVCUnfitForNewMember reports whether a PVC may have old data, or is otherwise unsuitable for a new member to start on.
func isPVCUnfitForNewMember(c *state.Cluster, m state.Member) bool {
	if m.PVC.Deleting || m.PVC.ClusterID != 0 || m.PVC.MemberID != 0 || c.HasWrongStorageClass(m) {
		return true
	}
	if m.Agent == nil {
		return m.VolumeLossEvidence != "" || isRelocationDue(c, m) // No pod can mount the volume: it is lost, or on a cordoned node.
	}
	return m.Agent.Volume.Authorization != nil || m.IsDataLossConfirmed() || m.Agent.State == memberapi.StateRemoved
}

// listedIDOnVolume returns the member ID on a replica's PVC or volume, if the member list has that ID. For an unlisted
// replica, that member belongs to another pod.
func listedIDOnVolume(c *state.Cluster, m state.Member) (etcd.MemberID, bool) {
	for _, id := range []etcd.MemberID{state.PVCMemberID(m), state.AuthorizedMemberID(m)} {
		if _, isListed := c.Etcd.Members.ByID(id); id != 0 && isListed {
			return id, true
		}
	}
	return 0, false
}
