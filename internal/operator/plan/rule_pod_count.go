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

// wantedPods is how many pods there shall be: those of the target, and those
// of every member that the list still counts.
func (w *planner) wantedPods() int {
	want := w.target()
	for _, s := range w.ListedMembers() {
		want = max(want, s.Ordinal+1)
	}
	return want
}

// scaleStatefulSet brings the StatefulSet to the wanted number of pods. A new pod comes
// before its member is counted, one at a time, and only where no old disk waits
// for it; old ones go after they are not counted any more.
func scaleStatefulSet(w *planner) *Decision {
	want := w.wantedPods()
	switch {
	case w.Pods == state.NoStatefulSet || w.Pods == want:
		return nil
	case w.Pods > want:
		return act(action.ScaleStatefulSet{From: w.Pods, To: want}, reason.ScalingIn, fmt.Sprintf("Deleting the pods of %s, which are no longer members.", list.Join(w.between(w.Pods, want))))
	}
	want = min(want, w.nextPods())
	if want <= w.Pods {
		return nil
	}
	for i := w.Pods; i < min(want, len(w.Members)); i++ {
		if m := w.Members[i]; m.Claim != nil && !m.Claim.ByHand && !m.HasUnreadPVC() && !w.IsListed(m) {
			return nil // of a former member; it is being deleted
		}
	}
	names := list.Join(w.between(w.Pods, want))
	if names == "" {
		names = "one additional member, so that others can be replaced"
	}
	return act(action.ScaleStatefulSet{From: w.Pods, To: want}, reason.ScalingOut, fmt.Sprintf("Starting %s.", names))
}

// nextPods is up to where pods may run by now: those that are counted, and the
// first that is no voter yet. To start many at once would take the processor and
// the disk from those that serve.
func (w *planner) nextPods() int {
	next, coming := 0, false
	for i, m := range w.Members {
		entry, listed := w.Etcd.Members.ByPeerURL(m.PeerURL)
		if listed || !coming {
			next = i + 1
		}
		coming = coming || !listed || entry.IsLearner
	}
	if !coming {
		return len(w.Members) + 1
	}
	return next
}

// between names the members of the ordinals from one up to another.
func (w *planner) between(a, b int) []etcd.MemberName {
	var names []etcd.MemberName
	for i := min(a, b); i < max(a, b) && i < len(w.Members); i++ {
		names = append(names, w.Members[i].Name)
	}
	return names
}

// revertManualScaleDown starts the pods of members again that ended because somebody scaled the
// StatefulSet, as tools do that save money at night. While a quorum answers, scaleStatefulSet does so by
// the member list.
func revertManualScaleDown(w *planner) *Decision {
	if !w.IsFormed() || w.Pods == state.NoStatefulSet || w.Etcd.QuorumReadOK {
		return nil
	}
	if led := w.MembersReporting(func(m state.Member, r memberapi.Report) bool {
		return r.Etcd != nil && r.Etcd.Leader != 0 && !m.IsLearner()
	}); len(led) > 0 {
		return nil // there is a quorum, which only does not answer the operator
	}
	want := w.Pods
	for i := w.Pods; i < len(w.Members); i++ {
		if w.hasMember(i, w.Members[i]) {
			want = i + 1
		}
	}
	if want == w.Pods {
		return nil
	}
	return act(action.ScaleStatefulSet{From: w.Pods, To: want}, reason.Repairing, fmt.Sprintf("Somebody scaled the StatefulSet to %d, which is too few for a quorum. Starting the pods of %s again. To change the number of members, set spec.replicas. To stop the cluster for a while, set spec.hibernated.", w.Pods, list.Join(state.MemberNames(w.Members[w.Pods:want]))))
}

// hasMember reports whether a claim may hold a member that the cluster counts, as those that are up list
// it; where none of them lists members, having no data, the claim's word is enough. One without its
// annotations may hold the member that is listed at its pod, or that the spec asks for: whoever starts on it looks first.
func (w *planner) hasMember(ordinal int, m state.Member) bool {
	if m.Claim == nil || m.Claim.Deleting {
		return false
	}
	listed := w.MembersListedByAgents()
	if m.Claim.Member == 0 || m.Claim.Formed != w.Record.ClusterID {
		_, counted := listed.ByPeerURL(m.PeerURL)
		return counted || len(listed) == 0 && ordinal < w.Replicas
	}
	_, counted := listed.ByID(m.Claim.Member)
	return counted || len(listed) == 0
}
