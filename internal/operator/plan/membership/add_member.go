package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AddMember adds the next member as a learner. Its pod must already be waiting on an empty volume, so that the member
// list never includes a member that cannot start.
func AddMember(c *state.Cluster) *decision.Decision {
	missing := list.Filter(c.FirstMembers(sizeWithSurge(c)), func(m state.Member) bool { return !c.IsListed(m) })
	joinable := list.Filter(missing, state.Member.CanJoin)
	if len(missing) == 0 {
		return nil
	}
	reasonCode := joinReason(c, slices.IndexFunc(c.Members, func(m state.Member) bool { return m.Name == missing[0].Name }))
	voters, healthy := len(c.Voters()), len(c.VotersInQuorumExcept(0))
	if len(joinable) == 0 && len(c.NoSpaceAlarms()) > 0 && (voters == 1 || etcd.HasQuorum(healthy-1, voters)) {
		return nil // Clearing the NOSPACE alarm takes priority, provided that a voter can be spared for it.
	}
	if len(joinable) == 0 {
		for _, m := range missing {
			if d := reportMisplacedPVC(c, m); d != nil {
				return d
			}
		}
		hasUnfitPVC := func(m state.Member) bool { return m.PVC != nil && isPVCUnfitForNewMember(c, m) }
		if d := reportRejectedPVCDeletion(c); d != nil && slices.ContainsFunc(missing, hasUnfitPVC) {
			return d
		}
		return decision.AwaitMembers(missing, reasonCode, fmt.Sprintf(
			"A member is added once its pod runs with an empty volume. Waiting for %s.%s",
			state.NotReadyMessages(missing), wrongVolumeAdvice(c, missing)))
	}
	if voters > 1 && !etcd.HasQuorum(healthy, voters+1) || healthy == 0 {
		outOfQuorum := c.VotersOutOfQuorumExcept(0)
		return decision.WithReplaceAdvice(c, outOfQuorum, decision.AwaitListed(outOfQuorum, reasonCode, fmt.Sprintf(
			"%s cannot join yet: only %d of the %d voters are healthy, and etcd needs %d to add a member. The cluster keeps serving. Waiting for %s.",
			joinable[0].Name, healthy, voters, etcd.Quorum(voters+1), c.ExplainOutOfQuorum(outOfQuorum))))
	}
	m := joinable[0]
	return decision.Act(action.AddLearner{Name: m.Name, PeerURL: m.PeerURL, VolumeID: m.Agent.Volume.ID}, reasonCode,
		fmt.Sprintf("Adding %s as a learner.", m.Name))
}

// wrongVolumeAdvice returns advice for a PVC whose volume belongs to another pod, or cannot be reached by its own pod.
// It returns "" if there is none.
func wrongVolumeAdvice(c *state.Cluster, missing []state.Member) string {
	if m, found := list.First(missing, state.Member.HasForeignPVC); found {
		return fmt.Sprintf(" First check that no other pod or cluster needs that data. Delete PVC %q to give %s a new volume.", m.PVC.Name, m.Name)
	}
	if m, found := list.First(missing, func(m state.Member) bool { return m.HasUnreadPVC() && m.Pod == state.PodPending }); found {
		return fmt.Sprintf(" PVC %q is older than this EtcdCluster, and is kept until its pod has read it.", m.PVC.Name) +
			decision.LastResort(c, " If its volume is gone, delete the PVC.")
	}
	if m, found := list.First(missing, state.Member.IsPinnedToNewVolume); found {
		return fmt.Sprintf(" %s is not a member yet, and its volume is bound to one node.", m.Name) +
			decision.LastResort(c, fmt.Sprintf(" To start it on another node, delete PVC %q and the pod.", m.PVC.Name))
	}
	return ""
}
