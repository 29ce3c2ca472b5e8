package membership

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// minVotersForRelocation leaves two copies of the data, whose hashes can be compared.
const minVotersForRelocation = 3

const relocationCause = "it was evicted, and its volume is still on a cordoned node after the grace period"

// ReplaceEvictedMember removes a voter whose local volume has stayed on a cordoned node for the grace period. The other
// membership rules then delete its PVC and add a new member. Until then the rule delays no other, and RelocationNote
// explains the wait. See decision 0010.
func ReplaceEvictedMember(c *state.Cluster) *decision.Decision {
	for _, voter := range c.Voters() {
		if voter.Replica == nil || !isRelocationDue(c, *voter.Replica) {
			continue
		}
		if d := compareRemainingVoters(c, voter); d != nil {
			return d
		}
		return drainAndRemove(c, voter, reason.ReplacingMember, relocationCause)
	}
	return nil
}

// isRelocationDue reports whether an evicted replica gives up its volume now. The rule that acts on this depends on how far
// the replica has come: ReplaceEvictedMember removes a voter, AdvanceLearner a learner, and DeleteStalePVCs deletes the PVC
// once the member list lacks the replica.
func isRelocationDue(c *state.Cluster, m state.Member) bool {
	return m.IsPastGracePeriod() && relocationObstacle(c, m) == "" && objects.NewPodProblem(c) == nil
}

// relocationObstacle returns a message clause that explains why a replica on a cordoned node is not replaced when its
// grace period ends, or "" if it is. It needs a member list.
func relocationObstacle(c *state.Cluster, m state.Member) string {
	switch voter, isVoter := c.FindVoter(m.Name); {
	case c.KeepEvictedMembers:
		return "spec.maintenance.nodeDrain.policy is Wait"
	case m.Eviction == nil:
		return "it was not evicted from a running cluster"
	case isVoter:
		return cmp.Or(voterRelocationObstacle(c, voter), m.Eviction.PlacementObstacle)
	case mayHaveOtherData(c, m):
		return "its volume may have data from before it began to join"
	default:
		return m.Eviction.PlacementObstacle
	}
}

// mayHaveOtherData reports whether the PVC of a joining member is one that DeleteStalePVCs keeps until an agent has read it.
func mayHaveOtherData(c *state.Cluster, m state.Member) bool {
	return m.PVC != nil && m.PVC.UserCreated || m.HasUnreadPVC() || m.HasForeignPVC() || reportMisplacedPVC(c, m) != nil
}

// voterRelocationObstacle returns the obstacles that protect the quorum and the data. A joining member has none of
// them: it does not vote, and has at most a copy of the leader's data.
func voterRelocationObstacle(c *state.Cluster, member state.ListedMember) string {
	isUnscheduled := func(m state.Member) bool { return !c.IsListed(m) && !m.CanJoin() }
	switch notReady := c.NotReadyVotersExcept(member); {
	case len(c.Voters()) < minVotersForRelocation:
		return "the cluster has fewer than three voters"
	case len(notReady) > 0:
		return fmt.Sprintf("not all other voters are healthy (%s)", state.JoinListedNames(notReady))
	case len(c.Learners()) > 0, slices.ContainsFunc(c.FirstMembers(sizeWithSurge(c)), isUnscheduled): // Two pods must not count on one free node.
		return "a new member has yet to join"
	case mayNeedVolumeOf(c, member):
		return "its volume may have data that the cluster needs"
	case !state.CanCompareHashes(c.VotersInQuorumExcept(member.Entry.ID)):
		return "the data of the other voters cannot be compared while they run different versions"
	default:
		return ""
	}
}

// mayNeedVolumeOf reports whether the data of the other voters is in doubt or at risk. A member that was outvoted, but
// not proven corrupt, may be the one with the correct keys.
func mayNeedVolumeOf(c *state.Cluster, member state.ListedMember) bool {
	return c.HasHashMismatch() || slices.Contains(c.Record.OutvotedMembers, member.Entry.ID) || c.Record.Rewind != nil || c.HasDataOnDeletedPVCs()
}

// compareRemainingVoters returns nil once all other voters have recently reported the same hash. Unlike
// compareBeforeRemoval it never gives up, because no user has asked for this removal.
func compareRemainingVoters(c *state.Cluster, evicted state.ListedMember) *decision.Decision {
	remaining := c.VotersInQuorumExcept(evicted.Entry.ID)
	if c.AgreeInNewestHash(remaining) && !haveHashesOlderThan(remaining, maxComparisonAgeSeconds) {
		return nil
	}
	message := fmt.Sprintf("%s. Before it is replaced, the data of the other voters is compared.", evicted.Replica.NotReadyMessage())
	if d := compareKeysOf(remaining, reason.ReplacingMember, message); d != nil && haveHashesOlderThan(remaining, recompareDelaySeconds) {
		return d
	}
	return decision.Wait(reason.ReplacingMember, message)
}

// RelocationNote says for each member on a cordoned node whether and when it is replaced, and how to move it by hand.
// Without a quorum no member can be replaced, and the member's own message has the only remedy.
func RelocationNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	if !c.HasQuorum() || c.Paused || c.Hibernated {
		return n
	}
	for _, m := range list.Filter(c.Members, state.Member.IsTiedToCordonedNode) {
		obstacle, podProblem := relocationObstacle(c, m), objects.NewPodProblem(c)
		switch {
		case obstacle != "":
			n.Message = n.Note(fmt.Sprintf("%s is not replaced automatically, because %s", m.Name, obstacle))
		case podProblem != nil:
			n.Message = n.Note(fmt.Sprintf("%s is not replaced automatically, because %s", m.Name, podProblem.Message)).Advise(podProblem.Advice...)
		case m.IsInGracePeriod():
			n.Message = n.Note(fmt.Sprintf("If its node is still cordoned at %s, %s is replaced on another node", m.Eviction.Deadline, m.Name)).
				Advise(advice.KeepEvictedMember)
		}
		if voter, isVoter := c.FindVoter(m.Name); isVoter {
			n.Message = n.Advise(advice.MoveMemberByHand.If(podProblem == nil && c.CanRemove(voter) && !mayNeedVolumeOf(c, voter)))
		} else if obstacle != "" && podProblem == nil && !mayHaveOtherData(c, m) {
			n.Message = n.Note(fmt.Sprintf("%s is not a voter yet, and needs only a node with room", m.Name)).Advise(state.WithVolumesOf(advice.MoveNewMember, m))
		}
	}
	return n
}
