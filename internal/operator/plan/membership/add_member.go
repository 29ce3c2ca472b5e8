package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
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
			"A member is added once its pod runs with an empty volume. Waiting for %s", state.NotReadyMessages(missing))).Join(wrongVolumeNote(missing))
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

// wrongVolumeNote is for a PVC whose volume belongs to another pod, or cannot be reached by its own pod. It is empty if there is none.
func wrongVolumeNote(missing []state.Member) (note message.Message) {
	if m, found := list.First(missing, state.Member.HasForeignPVC); found {
		return note.Advise(state.WithVolumesOf(advice.DiscardVolume, m).Proven())
	}
	if m, found := list.First(missing, func(m state.Member) bool { return m.HasUnreadPVC() && m.Pod == state.PodPending }); found {
		return note.Note(fmt.Sprintf("PVC %q is older than this EtcdCluster, and is kept until its pod has read it", m.PVC.Name)).
			Advise(state.WithVolumesOf(advice.DiscardVolume, m))
	}
	if m, found := list.First(missing, state.Member.IsPinnedToNewVolume); found {
		return note.Note(fmt.Sprintf("%s is not a member yet, and its volume is bound to one node", m.Name)).Advise(state.WithVolumesOf(advice.MoveNewMember, m))
	}
	return note
}
