package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// confirmation completes a formed cluster: claims are marked first, so that
// what was served is remembered even by a new object; then agents are told to
// serve, and late members of the grant are authorized.
func confirmation(w *world) *Decision {
	if !w.formed() {
		return nil
	}
	if d := markVolumes(w); d != nil {
		return d
	}
	if d := confirm(w); d != nil {
		return d
	}
	if late := w.lateMembers(); len(late) > 0 {
		return act(AuthorizeVolumes{memberNames(late)}, ReasonForming, fmt.Sprintf("Authorizing %s, which has not started since the bootstrap.", join(memberNames(late))))
	}
	return nil
}

// confirm lets agents serve once the claims of a quorum remember the cluster:
// no minority of lost volumes then makes it look as if it had never been.
func confirm(w *world) *Decision {
	unconfirmed := keep(w.Members, func(m Member) bool { return w.holds(m) && !m.Agent.Volume.Authorization.Formed })
	if len(unconfirmed) == 0 || !w.hasQuorum() {
		return nil
	}
	unmarked := keep(w.Members, func(m Member) bool {
		return w.listed(m) && (m.Claim == nil && !w.Ephemeral || m.Claim != nil && !m.Claim.Marked)
	})
	if n := len(w.voters()); !etcd.HasQuorum(n-len(unmarked), n) {
		if d := w.neverMarked(unmarked); d != nil && len(unconfirmed) == len(keep(w.Members, w.holds)) {
			return d
		}
		return wait(ReasonMarking, fmt.Sprintf("The cluster has formed. Before it serves clients, Quorate writes its ID on the PVCs, as an annotation. Waiting for %s.", whys(unmarked)))
	}
	names := memberNames(unconfirmed)
	return act(ConfirmFormed{w.Record.ClusterID, names}, ReasonFormed, fmt.Sprintf("Telling %s that the cluster is formed and may serve clients.", join(names)))
}

// neverMarked says that too few claims are left that can be marked; nil where that is not so.
func (w *world) neverMarked(unmarked []Member) *Decision {
	deleting := func(m Member) bool { return m.Claim != nil && m.Claim.Deleting }
	deleted, never := keep(unmarked, deleting), keep(unmarked, func(m Member) bool { return deleting(m) || w.emptied(m) })
	if n := len(w.voters()); len(deleted) == 0 || etcd.HasQuorum(n-len(never), n) {
		return nil
	}
	return blocked(ReasonQuorumLost, fmt.Sprintf("The cluster has formed, but the PVCs of %s are being deleted, so it does not begin to serve clients. Delete these pods: the status then says how to recover.", join(memberNames(deleted))))
}

// lateMembers are members of the bootstrap that have never started: their volume is the
// granted one, holds nothing, and the cluster itself has never seen them. Such
// a member has voted for nobody, so its empty disk contradicts nothing.
func (w *world) lateMembers() []Member {
	b := w.Record.Bootstrap
	if b == nil || b.Discarding || !w.hasQuorum() || !w.bootstrappedBy(b) {
		return nil
	}
	return keep(authorizable(b, w.Members), func(m Member) bool {
		entry, listed := w.Etcd.Members.ByPeerURL(m.PeerURL)
		return listed && !entry.Started()
	})
}

// bootstrappedBy reports whether the cluster is the one of that bootstrap, as a member says.
func (w *world) bootstrappedBy(b *Bootstrap) bool {
	return len(w.reports(func(_ Member, r memberapi.Report) bool {
		a := r.Volume.Authorization
		return a != nil && a.Token == b.Token && a.ClusterID == w.Record.ClusterID
	})) > 0
}

// markVolumes writes the cluster's ID on the claims of volumes that hold it,
// and the owner on those that already bear it.
func markVolumes(w *world) *Decision {
	claims := claimNames(keep(w.Members, w.markable))
	if len(claims) == 0 {
		return nil
	}
	return act(MarkVolumes{w.Record.ClusterID, claims}, ReasonMarking, fmt.Sprintf("Annotating the PVCs of cluster %s.", w.Record.ClusterID))
}

// markable reports whether a claim lacks its mark and can get it: what its
// volume holds is known from its agent, or from the mark itself where only the
// owner is missing. A mark of a member that is counted gives way to no other
// one, and a member that was removed needs none.
func (w *world) markable(m Member) bool {
	if m.Claim == nil || m.Claim.Marked || m.Claim.Deleting || w.hasQuorum() && !w.listed(m) {
		return false
	}
	if w.holds(m) {
		_, counted := w.Etcd.Members.ByID(m.Claim.Member)
		return m.Claim.Member == 0 || m.Claim.Member == m.Agent.Volume.Authorization.MemberID || w.listedAtOwnPod(m) && !counted
	}
	return m.Agent == nil && m.Claim.Formed == w.Record.ClusterID && m.Claim.Member != 0
}

// listedAtOwnPod reports whether the list shows at this pod the very member that
// lives on its volume.
func (w *world) listedAtOwnPod(m Member) bool {
	entry, listed := w.Etcd.Members.ByPeerURL(m.PeerURL)
	return w.hasQuorum() && listed && entry.ID == m.Agent.Volume.Authorization.MemberID
}
