package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// desiredPodCount returns the number of pods that covers both the desired size and every listed member.
func desiredPodCount(c *state.Cluster) int {
	want := sizeWithSurge(c)
	for _, member := range c.ListedMembers() {
		want = max(want, member.Ordinal+1)
	}
	return want
}

// ScaleStatefulSet scales the StatefulSet towards desiredPodCount. New pods start one at a time, before their member
// is added, and only if they would not mount an old volume. Pods stop only after their member is removed.
func ScaleStatefulSet(c *state.Cluster) *decision.Decision {
	want := desiredPodCount(c)
	switch {
	case c.StatefulSetReplicas == state.NoStatefulSet || c.StatefulSetReplicas == want || c.IsOverridden(state.KindStatefulSet):
		return nil
	case c.StatefulSetReplicas > want:
		return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: want}, reason.ScalingIn,
			fmt.Sprintf("Deleting the pods of %s, which are no longer members.", list.Join(memberNamesBetween(c, c.StatefulSetReplicas, want))))
	}
	want = min(want, allowedPodCount(c))
	if want <= c.StatefulSetReplicas {
		return nil
	}
	for i := c.StatefulSetReplicas; i < min(want, len(c.Members)); i++ {
		if m := c.Members[i]; m.PVC != nil && !m.PVC.UserCreated && !m.HasUnreadPVC() && !c.IsListed(m) {
			return nil // The PVC belongs to a removed member, and must be deleted first.
		}
	}
	names := list.Join(memberNamesBetween(c, c.StatefulSetReplicas, want))
	if names == "" {
		names = "one additional member, so that others can be replaced"
	}
	return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: want}, reason.ScalingOut, fmt.Sprintf("Starting %s.", names))
}

// allowedPodCount returns the number of pods that may run now: those of all listed members, and the first one that is
// not a voter yet. Starting many pods at once would take CPU and disk bandwidth from the serving members.
func allowedPodCount(c *state.Cluster) int {
	count, foundNonVoter := 0, false
	for i, m := range c.Members {
		entry, listed := c.Etcd.Members.ByPeerURL(m.PeerURL)
		if listed || !foundNonVoter {
			count = i + 1
		}
		foundNonVoter = foundNonVoter || !listed || entry.IsLearner
	}
	if !foundNonVoter {
		return len(c.Members) + 1
	}
	return count
}

// memberNamesBetween returns the names from the lower ordinal up to, but not including, the higher one.
func memberNamesBetween(c *state.Cluster, from, to int) []etcd.MemberName {
	var names []etcd.MemberName
	for i := min(from, to); i < max(from, to) && i < len(c.Members); i++ {
		names = append(names, c.Members[i].Name)
	}
	return names
}

// RevertManualScaleDown restarts the members that stopped because the StatefulSet was scaled down from outside, for
// example by a tool that saves costs at night. While there is a quorum, ScaleStatefulSet does this from the member list.
func RevertManualScaleDown(c *state.Cluster) *decision.Decision {
	if !c.IsFormed() || c.StatefulSetReplicas == state.NoStatefulSet || c.Etcd.QuorumReadOK {
		return nil
	}
	if withLeader := c.MembersReporting(func(m state.Member, r memberapi.Report) bool {
		return r.Etcd != nil && r.Etcd.Leader != 0 && !m.IsLearner()
	}); len(withLeader) > 0 {
		return nil // There is a quorum, but the operator cannot reach it.
	}
	want := c.StatefulSetReplicas
	for i := c.StatefulSetReplicas; i < len(c.Members); i++ {
		if mayStoreListedMember(c, i, c.Members[i]) {
			want = i + 1
		}
	}
	if want == c.StatefulSetReplicas {
		return nil
	}
	return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: want}, reason.Repairing, fmt.Sprintf(
		"Somebody scaled the StatefulSet to %d, which is too few for a quorum. Starting the pods of %s again. "+
			"Only spec.replicas changes the number of members, and only spec.hibernated stops them.",
		c.StatefulSetReplicas, list.Join(state.MemberNames(c.Members[c.StatefulSetReplicas:want]))))
}

// mayStoreListedMember reports whether a PVC may store a member that the running agents list. If no agent has data,
// and therefore none has a member list, the PVC's annotations are enough.
//
// A PVC without annotations may store the member that is listed with its pod's peer URL or, without a list, a member
// within spec.replicas. Starting its pod is safe, because the agent inspects the volume first.
func mayStoreListedMember(c *state.Cluster, ordinal int, m state.Member) bool {
	if m.PVC == nil || m.PVC.Deleting {
		return false
	}
	listed := c.MembersListedByAgents()
	if m.PVC.MemberID == 0 || m.PVC.ClusterID != c.Record.ClusterID {
		_, isListed := listed.ByPeerURL(m.PeerURL)
		return isListed || len(listed) == 0 && ordinal < c.Replicas
	}
	_, isListed := listed.ByID(m.PVC.MemberID)
	return isListed || len(listed) == 0
}
