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

// desiredPodCount returns the number of pods that covers both the desired size and every listed member.
func (p *planner) desiredPodCount() int {
	want := p.sizeWithSurge()
	for _, member := range p.ListedMembers() {
		want = max(want, member.Ordinal+1)
	}
	return want
}

// scaleStatefulSet scales the StatefulSet towards desiredPodCount. New pods start one at a time, before their member
// is added, and only if they would not mount an old volume. Pods stop only after their member is removed.
func scaleStatefulSet(p *planner) *Decision {
	want := p.desiredPodCount()
	switch {
	case p.StatefulSetReplicas == state.NoStatefulSet || p.StatefulSetReplicas == want || p.IsOverridden(state.KindStatefulSet):
		return nil
	case p.StatefulSetReplicas > want:
		return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: want}, reason.ScalingIn,
			fmt.Sprintf("Deleting the pods of %s, which are no longer members.", list.Join(p.memberNamesBetween(p.StatefulSetReplicas, want))))
	}
	want = min(want, p.allowedPodCount())
	if want <= p.StatefulSetReplicas {
		return nil
	}
	for i := p.StatefulSetReplicas; i < min(want, len(p.Members)); i++ {
		if m := p.Members[i]; m.PVC != nil && !m.PVC.UserCreated && !m.HasUnreadPVC() && !p.IsListed(m) {
			return nil // The PVC belongs to a removed member, and must be deleted first.
		}
	}
	names := list.Join(p.memberNamesBetween(p.StatefulSetReplicas, want))
	if names == "" {
		names = "one additional member, so that others can be replaced"
	}
	return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: want}, reason.ScalingOut, fmt.Sprintf("Starting %s.", names))
}

// allowedPodCount returns the number of pods that may run now: those of all listed members, and the first one that is
// not a voter yet. Starting many pods at once would take CPU and disk bandwidth from the serving members.
func (p *planner) allowedPodCount() int {
	count, foundNonVoter := 0, false
	for i, m := range p.Members {
		entry, listed := p.Etcd.Members.ByPeerURL(m.PeerURL)
		if listed || !foundNonVoter {
			count = i + 1
		}
		foundNonVoter = foundNonVoter || !listed || entry.IsLearner
	}
	if !foundNonVoter {
		return len(p.Members) + 1
	}
	return count
}

// memberNamesBetween returns the names from the lower ordinal up to, but not including, the higher one.
func (p *planner) memberNamesBetween(from, to int) []etcd.MemberName {
	var names []etcd.MemberName
	for i := min(from, to); i < max(from, to) && i < len(p.Members); i++ {
		names = append(names, p.Members[i].Name)
	}
	return names
}

// revertManualScaleDown restarts the members that stopped because the StatefulSet was scaled down from outside, for
// example by a tool that saves costs at night. While there is a quorum, scaleStatefulSet does this from the member list.
func revertManualScaleDown(p *planner) *Decision {
	if !p.IsFormed() || p.StatefulSetReplicas == state.NoStatefulSet || p.Etcd.QuorumReadOK {
		return nil
	}
	if withLeader := p.MembersReporting(func(m state.Member, r memberapi.Report) bool {
		return r.Etcd != nil && r.Etcd.Leader != 0 && !m.IsLearner()
	}); len(withLeader) > 0 {
		return nil // There is a quorum, but the operator cannot reach it.
	}
	want := p.StatefulSetReplicas
	for i := p.StatefulSetReplicas; i < len(p.Members); i++ {
		if p.mayStoreListedMember(i, p.Members[i]) {
			want = i + 1
		}
	}
	if want == p.StatefulSetReplicas {
		return nil
	}
	return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: want}, reason.Repairing, fmt.Sprintf(
		"Somebody scaled the StatefulSet to %d, which is too few for a quorum. Starting the pods of %s again. "+
			"To change the number of members, set spec.replicas. To stop the cluster for a while, set spec.hibernated.",
		p.StatefulSetReplicas, list.Join(state.MemberNames(p.Members[p.StatefulSetReplicas:want]))))
}

// mayStoreListedMember reports whether a PVC may store a member that the running agents list. If no agent has data,
// and therefore none has a member list, the PVC's annotations are enough.
//
// A PVC without annotations may store the member that is listed with its pod's peer URL or, without a list, a member
// within spec.replicas. Starting its pod is safe, because the agent inspects the volume first.
func (p *planner) mayStoreListedMember(ordinal int, m state.Member) bool {
	if m.PVC == nil || m.PVC.Deleting {
		return false
	}
	listed := p.MembersListedByAgents()
	if m.PVC.MemberID == 0 || m.PVC.ClusterID != p.Record.ClusterID {
		_, isListed := listed.ByPeerURL(m.PeerURL)
		return isListed || len(listed) == 0 && ordinal < p.Replicas
	}
	_, isListed := listed.ByID(m.PVC.MemberID)
	return isListed || len(listed) == 0
}
