package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// confirmBootstrap completes a formed cluster: claims are marked first, so that
// what was served is remembered even by a new object; then agents are told to
// serve, and late members of the grant are authorized.
func confirmBootstrap(w *planner) *Decision {
	if !w.IsFormed() {
		return nil
	}
	if d := markVolumes(w); d != nil {
		return d
	}
	if d := confirm(w); d != nil {
		return d
	}
	if late := w.lateMembers(); len(late) > 0 {
		return act(action.AuthorizeVolumes{Members: state.MemberNames(late)}, reason.Forming, fmt.Sprintf("Authorizing %s, which has not started since the bootstrap.", list.Join(state.MemberNames(late))))
	}
	return nil
}

// confirm lets agents serve once the claims of a quorum remember the cluster:
// no minority of lost volumes then makes it look as if it had never been.
func confirm(w *planner) *Decision {
	unconfirmed := list.Filter(w.Members, func(m state.Member) bool { return w.HasClusterData(m) && !m.Agent.Volume.Authorization.Formed })
	if len(unconfirmed) == 0 || !w.HasQuorum() {
		return nil
	}
	unmarked := list.Filter(w.Members, func(m state.Member) bool {
		return w.IsListed(m) && (m.Claim == nil && !w.Ephemeral || m.Claim != nil && !m.Claim.Marked)
	})
	if n := len(w.Voters()); !etcd.HasQuorum(n-len(unmarked), n) {
		if d := w.neverMarked(unmarked); d != nil && len(unconfirmed) == len(list.Filter(w.Members, w.HasClusterData)) {
			return d
		}
		return wait(reason.MarkingVolumes, fmt.Sprintf("The cluster has formed. Before it serves clients, Quorate writes its ID on the PVCs, as an annotation. Waiting for %s.", state.NotReadyMessages(unmarked)))
	}
	names := state.MemberNames(unconfirmed)
	return act(action.ConfirmFormed{ClusterID: w.Record.ClusterID, Members: names}, reason.Formed, fmt.Sprintf("Telling %s that the cluster is formed and may serve clients.", list.Join(names)))
}

// neverMarked says that too few claims are left that can be marked; nil where that is not so.
func (w *planner) neverMarked(unmarked []state.Member) *Decision {
	deleting := func(m state.Member) bool { return m.Claim != nil && m.Claim.Deleting }
	deleted, never := list.Filter(unmarked, deleting), list.Filter(unmarked, func(m state.Member) bool { return deleting(m) || w.emptied(m) })
	if n := len(w.Voters()); len(deleted) == 0 || etcd.HasQuorum(n-len(never), n) {
		return nil
	}
	return blocked(reason.QuorumLost, fmt.Sprintf("The cluster has formed, but the PVCs of %s are being deleted, so it does not begin to serve clients. Delete these pods: the status then says how to recover.", list.Join(state.MemberNames(deleted))))
}

// lateMembers are members of the bootstrap that have never started: their volume is the
// granted one, holds nothing, and the cluster itself has never seen them. Such
// a member has voted for nobody, so its empty disk contradicts nothing.
func (w *planner) lateMembers() []state.Member {
	b := w.Record.Bootstrap
	if b == nil || b.Discarding || !w.HasQuorum() || !w.WasBootstrappedBy(b) {
		return nil
	}
	return list.Filter(authorizable(b, w.Members), func(m state.Member) bool {
		entry, listed := w.Etcd.Members.ByPeerURL(m.PeerURL)
		return listed && !entry.Started()
	})
}

// markVolumes writes the cluster's ID on the claims of volumes that hold it,
// and the owner on those that already bear it.
func markVolumes(w *planner) *Decision {
	claims := state.PVCNames(list.Filter(w.Members, w.markable))
	if len(claims) == 0 {
		return nil
	}
	return act(action.MarkVolumes{ClusterID: w.Record.ClusterID, Claims: claims}, reason.MarkingVolumes, fmt.Sprintf("Annotating the PVCs of cluster %s.", w.Record.ClusterID))
}

// markable reports whether a claim lacks its mark and can get it: what its
// volume holds is known from its agent, or from the mark itself where only the
// owner is missing. A mark of a member that is counted gives way to no other
// one, and a member that was removed needs none.
func (w *planner) markable(m state.Member) bool {
	if m.Claim == nil || m.Claim.Marked || m.Claim.Deleting || w.HasQuorum() && !w.IsListed(m) {
		return false
	}
	if w.HasClusterData(m) {
		_, counted := w.Etcd.Members.ByID(m.Claim.Member)
		return m.Claim.Member == 0 || m.Claim.Member == m.Agent.Volume.Authorization.MemberID || w.listedAtOwnPod(m) && !counted
	}
	return m.Agent == nil && m.Claim.Formed == w.Record.ClusterID && m.Claim.Member != 0
}

// listedAtOwnPod reports whether the list shows at this pod the very member that
// lives on its volume.
func (w *planner) listedAtOwnPod(m state.Member) bool {
	entry, listed := w.Etcd.Members.ByPeerURL(m.PeerURL)
	return w.HasQuorum() && listed && entry.ID == m.Agent.Volume.Authorization.MemberID
}
