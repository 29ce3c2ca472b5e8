package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// confirmBootstrap completes the bootstrap of a formed cluster. It marks the PVCs first, so that even a recreated
// EtcdCluster knows that they may have client data. Then it allows the agents to serve clients, and authorizes late
// members of the bootstrap.
func confirmBootstrap(p *planner) *Decision {
	if !p.IsFormed() {
		return nil
	}
	if d := markVolumes(p); d != nil {
		return d
	}
	if d := confirmFormed(p); d != nil {
		return d
	}
	if late := p.lateMembers(); len(late) > 0 {
		return act(action.AuthorizeVolumes{Members: state.MemberNames(late)}, reason.Forming,
			fmt.Sprintf("Authorizing %s, which has not started since the bootstrap.", list.Join(state.MemberNames(late))))
	}
	return nil
}

// confirmFormed allows the agents to serve clients once the PVCs of a quorum are marked. After that, the loss of a
// minority of volumes cannot make the cluster look as if it had never formed.
func confirmFormed(p *planner) *Decision {
	unconfirmed := list.Filter(p.Members, func(m state.Member) bool { return p.HasClusterData(m) && !m.Agent.Volume.Authorization.Formed })
	if len(unconfirmed) == 0 || !p.HasQuorum() {
		return nil
	}
	unmarked := list.Filter(p.Members, func(m state.Member) bool {
		return p.IsListed(m) && (m.PVC == nil || !m.PVC.Marked)
	})
	if voters := len(p.Voters()); !etcd.HasQuorum(voters-len(unmarked), voters) {
		if d := p.checkEnoughMarkablePVCs(unmarked); d != nil && len(unconfirmed) == len(list.Filter(p.Members, p.HasClusterData)) {
			return d
		}
		return wait(reason.MarkingVolumes, fmt.Sprintf(
			"The cluster has formed. Before it serves clients, Quorate writes its ID on the PVCs, as an annotation. Waiting for %s.",
			state.NotReadyMessages(unmarked)))
	}
	if p.HasUncheckedUsers() && len(unconfirmed) == len(list.Filter(p.Members, p.HasClusterData)) {
		return p.holdClientsForUsers()
	}
	names := state.MemberNames(unconfirmed)
	return act(action.ConfirmFormed{ClusterID: p.Record.ClusterID, Members: names}, reason.Formed,
		fmt.Sprintf("Telling %s that the cluster is formed and may serve clients.", list.Join(names)))
}

// checkEnoughMarkablePVCs blocks if PVCs are being deleted, and those that can still be marked are fewer than a quorum.
func (p *planner) checkEnoughMarkablePVCs(unmarked []state.Member) *Decision {
	isDeleting := func(m state.Member) bool { return m.PVC != nil && m.PVC.Deleting }
	deleted, unmarkable := list.Filter(unmarked, isDeleting), list.Filter(unmarked, func(m state.Member) bool { return isDeleting(m) || p.hasNoUsableData(m) })
	if voters := len(p.Voters()); len(deleted) == 0 || etcd.HasQuorum(voters-len(unmarkable), voters) {
		return nil
	}
	return blocked(reason.MemberLost, fmt.Sprintf(
		"The cluster has formed, but the PVCs of %s are being deleted, so it does not begin to serve clients. "+
			"Delete these pods: the status then says how to recover.",
		list.Join(state.MemberNames(deleted))))
}

// lateMembers returns the members of the bootstrap that have never started: they wait on the granted volume, it is
// empty, and the member list shows them as not started. Such a member has never voted, so it is safe to start it on an
// empty volume.
func (p *planner) lateMembers() []state.Member {
	bootstrap := p.Record.Bootstrap
	if bootstrap == nil || bootstrap.Discarding || !p.HasQuorum() || !p.WasBootstrappedBy(bootstrap) {
		return nil
	}
	return list.Filter(membersToAuthorize(bootstrap, p.Members), func(m state.Member) bool {
		entry, listed := p.Etcd.Members.ByPeerURL(m.PeerURL)
		return listed && !entry.Started()
	})
}

// markVolumes annotates the PVCs that store the cluster's data with its ID, and sets the owner reference on PVCs that
// are already annotated.
func markVolumes(p *planner) *Decision {
	pvcs := state.PVCNames(list.Filter(p.Members, p.shouldMarkPVC))
	if len(pvcs) == 0 {
		return nil
	}
	return act(action.MarkVolumes{ClusterID: p.Record.ClusterID, PVCs: pvcs}, reason.MarkingVolumes,
		fmt.Sprintf("Annotating the PVCs of cluster %s.", p.Record.ClusterID))
}

// shouldMarkPVC reports whether a PVC is not marked yet, and its contents are known. They are known from the agent or,
// if only the owner reference is missing, from the existing annotations. An annotation that names a listed member is
// never overwritten with another ID, and the PVC of a removed member is not marked.
func (p *planner) shouldMarkPVC(m state.Member) bool {
	if m.PVC == nil || m.PVC.Marked || m.PVC.Deleting || p.HasQuorum() && !p.IsListed(m) {
		return false
	}
	if p.HasClusterData(m) {
		_, isListed := p.Etcd.Members.ByID(m.PVC.MemberID)
		return m.PVC.MemberID == 0 || m.PVC.MemberID == m.Agent.Volume.Authorization.MemberID || p.isListedAtOwnPod(m) && !isListed
	}
	return m.Agent == nil && m.PVC.ClusterID == p.Record.ClusterID && m.PVC.MemberID != 0
}

// isListedAtOwnPod reports whether the member that is listed with this pod's peer URL is the one whose data is on the
// pod's volume.
func (p *planner) isListedAtOwnPod(m state.Member) bool {
	entry, listed := p.Etcd.Members.ByPeerURL(m.PeerURL)
	return p.HasQuorum() && listed && entry.ID == m.Agent.Volume.Authorization.MemberID
}
