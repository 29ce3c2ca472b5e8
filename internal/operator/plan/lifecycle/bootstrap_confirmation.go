package lifecycle

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ConfirmBootstrap completes the bootstrap of a formed cluster. It marks the PVCs first, so that even a recreated
// EtcdCluster knows that they may have client data. Then it allows the agents to serve clients, and authorizes late
// members of the bootstrap.
func ConfirmBootstrap(c *state.Cluster) *decision.Decision {
	if !c.IsFormed() {
		return nil
	}
	if d := markVolumes(c); d != nil {
		return d
	}
	if d := confirmFormed(c); d != nil {
		return d
	}
	if late := lateMembers(c); len(late) > 0 {
		return decision.Act(action.AuthorizeVolumes{Members: state.MemberNames(late)}, reason.Forming,
			fmt.Sprintf("Authorizing %s, which has not started since the bootstrap.", list.Join(state.MemberNames(late))))
	}
	return nil
}

// confirmFormed allows the agents to serve clients once the PVCs of a quorum are marked. After that, the loss of a
// minority of volumes cannot make the cluster look as if it had never formed.
func confirmFormed(c *state.Cluster) *decision.Decision {
	unconfirmed := list.Filter(c.Members, func(m state.Member) bool { return c.HasClusterData(m) && !m.Agent.Volume.Authorization.Formed })
	if len(unconfirmed) == 0 || !c.HasQuorum() {
		return nil
	}
	unmarked := list.Filter(c.Members, func(m state.Member) bool {
		return c.IsListed(m) && (m.PVC == nil || !m.PVC.Marked)
	})
	if voters := len(c.Voters()); !etcd.HasQuorum(voters-len(unmarked), voters) {
		if d := checkEnoughMarkablePVCs(c, unmarked); d != nil && len(unconfirmed) == len(list.Filter(c.Members, c.HasClusterData)) {
			return d
		}
		return decision.Wait(reason.MarkingVolumes, fmt.Sprintf(
			"The cluster has formed. Before it serves clients, Quorate writes its ID on the PVCs, as an annotation. Waiting for %s.",
			state.NotReadyMessages(unmarked)))
	}
	if c.HasUncheckedUsers() && len(unconfirmed) == len(list.Filter(c.Members, c.HasClusterData)) {
		return certificates.HoldClientsForUsers(c)
	}
	names := state.MemberNames(unconfirmed)
	return decision.Act(action.ConfirmFormed{ClusterID: c.Record.ClusterID, Members: names}, reason.Formed,
		fmt.Sprintf("Telling %s that the cluster is formed and may serve clients.", list.Join(names)))
}

// checkEnoughMarkablePVCs blocks if PVCs are being deleted, and those that can still be marked are fewer than a quorum.
func checkEnoughMarkablePVCs(c *state.Cluster, unmarked []state.Member) *decision.Decision {
	isDeleting := func(m state.Member) bool { return m.PVC != nil && m.PVC.Deleting }
	deleted, unmarkable := list.Filter(unmarked, isDeleting), list.Filter(unmarked, func(m state.Member) bool { return isDeleting(m) || c.HasNoUsableData(m) })
	if voters := len(c.Voters()); len(deleted) == 0 || etcd.HasQuorum(voters-len(unmarkable), voters) {
		return nil
	}
	return decision.Blocked(reason.MemberLost, fmt.Sprintf(
		"The cluster has formed, but the PVCs of %s are being deleted, so it does not begin to serve clients. "+
			"Once they are gone, the status says how to recover",
		list.Join(state.MemberNames(deleted))), advice.ReleaseDeletedPVCs.With("pods", list.Join(state.MemberNames(deleted))).Proven())
}

// lateMembers returns the members of the bootstrap that have never started: they wait on the granted volume, it is
// empty, and the member list shows them as not started. Such a member has never voted, so it is safe to start it on an
// empty volume.
func lateMembers(c *state.Cluster) []state.Member {
	bootstrap := c.Record.Bootstrap
	if bootstrap == nil || bootstrap.Discarding || !c.HasQuorum() || !c.WasBootstrappedBy(bootstrap) {
		return nil
	}
	return list.Filter(membersToAuthorize(bootstrap, c.Members), func(m state.Member) bool {
		entry, listed := c.Etcd.Members.ByPeerURL(m.PeerURL)
		return listed && !entry.Started()
	})
}

// markVolumes annotates the PVCs that store the cluster's data with its ID, and sets the owner reference on PVCs that
// are already annotated.
func markVolumes(c *state.Cluster) *decision.Decision {
	pvcs := state.PVCNames(list.Filter(c.Members, func(m state.Member) bool { return shouldMarkPVC(c, m) }))
	if len(pvcs) == 0 {
		return nil
	}
	return decision.Act(action.MarkVolumes{ClusterID: c.Record.ClusterID, PVCs: pvcs}, reason.MarkingVolumes,
		fmt.Sprintf("Annotating the PVCs of cluster %s.", c.Record.ClusterID))
}

// shouldMarkPVC reports whether a PVC is not marked yet, and its contents are known. They are known from the agent or,
// if only the owner reference is missing, from the existing annotations. An annotation that names a listed member is
// never overwritten with another ID, and the PVC of a removed member is not marked.
func shouldMarkPVC(c *state.Cluster, m state.Member) bool {
	if m.PVC == nil || m.PVC.Marked || m.PVC.Deleting || c.HasQuorum() && !c.IsListed(m) {
		return false
	}
	if c.HasClusterData(m) {
		_, isListed := c.Etcd.Members.ByID(m.PVC.MemberID)
		return m.PVC.MemberID == 0 || m.PVC.MemberID == m.Agent.Volume.Authorization.MemberID || isListedAtOwnPod(c, m) && !isListed
	}
	return m.Agent == nil && m.PVC.ClusterID == c.Record.ClusterID && m.PVC.MemberID != 0
}

// isListedAtOwnPod reports whether the member that is listed with this pod's peer URL is the one whose data is on the
// pod's volume.
func isListedAtOwnPod(c *state.Cluster, m state.Member) bool {
	entry, listed := c.Etcd.Members.ByPeerURL(m.PeerURL)
	return c.HasQuorum() && listed && entry.ID == m.Agent.Volume.Authorization.MemberID
}
