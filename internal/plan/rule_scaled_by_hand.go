package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/memberapi"
)

// scaledByHand starts the pods of members again that ended because somebody scaled the
// StatefulSet, as tools do that save money at night. While a quorum answers, podCount does so by
// the member list.
func scaledByHand(w *world) *Decision {
	if !w.formed() || w.Pods == NoStatefulSet || w.Etcd.Reached {
		return nil
	}
	if led := w.reports(func(m Member, r memberapi.Report) bool { return r.Etcd != nil && r.Etcd.Leader != 0 && !m.isLearner() }); len(led) > 0 {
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
	return act(ScaleStatefulSet{w.Pods, want}, ReasonRepairing, fmt.Sprintf("Somebody scaled the StatefulSet to %d, which is too few for a quorum. Starting the pods of %s again. To change the number of members, set spec.replicas. To stop the cluster for a while, set spec.hibernated.", w.Pods, join(memberNames(w.Members[w.Pods:want]))))
}

// hasMember reports whether a claim may hold a member that the cluster counts, as those that are up list
// it; where none of them lists members, having no data, the claim's word is enough. One without its
// annotations may hold the member that is listed at its pod, or that the spec asks for: whoever starts on it looks first.
func (w *world) hasMember(ordinal int, m Member) bool {
	if m.Claim == nil || m.Claim.Deleting {
		return false
	}
	listed := w.everListed()
	if m.Claim.Member == 0 || m.Claim.Formed != w.Record.ClusterID {
		_, counted := listed.ByPeerURL(m.PeerURL)
		return counted || len(listed) == 0 && ordinal < w.Replicas
	}
	_, counted := listed.ByID(m.Claim.Member)
	return counted || len(listed) == 0
}
