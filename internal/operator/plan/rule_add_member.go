package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// addMember adds the next member as a learner: one whose pod already waits on
// an empty volume, so that the member list never counts one that cannot come.
func addMember(w *planner) *Decision {
	missing := list.Filter(w.FirstMembers(w.target()), func(m state.Member) bool { return !w.IsListed(m) })
	ready := list.Filter(missing, state.Member.CanJoin)
	if len(missing) == 0 {
		return nil
	}
	reason := w.joinReason(slices.IndexFunc(w.Members, func(m state.Member) bool { return m.Name == missing[0].Name }))
	n, healthy := len(w.Voters()), len(w.VotersInQuorumExcept(0))
	if len(ready) == 0 && len(w.Full()) > 0 && (n == 1 || etcd.HasQuorum(healthy-1, n)) {
		return nil // nobody can write: that comes first, where one of the others can be done without
	}
	if len(ready) == 0 {
		for _, m := range missing {
			if d := w.misplaced(m); d != nil {
				return d
			}
		}
		if d := w.undeletedClaim(); d != nil && slices.ContainsFunc(missing, func(m state.Member) bool { return m.Claim != nil && w.used(m) }) {
			return d
		}
		return await(missing, reason, fmt.Sprintf("A member is added once its pod runs with an empty volume. Waiting for %s.%s", state.NotReadyMessages(missing), wrongVolumeAdvice(missing)))
	}
	if n > 1 && !etcd.HasQuorum(healthy, n+1) || healthy == 0 {
		return w.withReplaceAdvice(w.VotersOutOfQuorumExcept(0), awaitListed(w.VotersOutOfQuorumExcept(0), reason, fmt.Sprintf("%s cannot join yet: only %d of the %d voters are healthy, and etcd needs %d to add a member. The cluster keeps serving. Waiting for %s.",
			ready[0].Name, healthy, n, etcd.Quorum(n+1), w.ExplainOutOfQuorum(w.VotersOutOfQuorumExcept(0)))))
	}
	m := ready[0]
	return act(action.AddLearner{Name: m.Name, PeerURL: m.PeerURL, VolumeID: m.Agent.Volume.ID}, reason, fmt.Sprintf("Adding %s as a learner.", m.Name))
}

// wrongVolumeAdvice tells the way out where a claim has another's volume, or one that its pod cannot reach.
func wrongVolumeAdvice(missing []state.Member) string {
	if m, found := list.First(missing, state.Member.HasForeignPVC); found {
		return fmt.Sprintf(" First check that no other pod or cluster needs that data. Delete PVC %q to give %s a new volume.", m.Claim.Name, m.Name)
	}
	if m, found := list.First(missing, func(m state.Member) bool { return m.HasUnreadPVC() && m.Pod == state.PodPending }); found {
		return fmt.Sprintf(" PVC %q is older than this EtcdCluster, and is kept until its pod has read it. If its volume is gone, delete the PVC.", m.Claim.Name)
	}
	if m, found := list.First(missing, state.Member.IsPinnedToNewVolume); found {
		return fmt.Sprintf(" %s is not a member yet, and its volume is bound to one node. To start it on another node, delete PVC %q and the pod.", m.Name, m.Claim.Name)
	}
	return ""
}
