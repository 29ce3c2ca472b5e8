package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// minVotersForRelocation leaves two copies of the data, whose hashes can be compared.
const minVotersForRelocation = 3

const relocationCause = "it was evicted, and its volume is still on a cordoned node after the grace period"

// replaceEvictedMember removes a voter whose local volume has stayed on a cordoned node for the grace period. The other
// membership rules then delete its PVC and add a new member. Until then the rule delays no other, and relocationNote
// explains the wait. See decision 0081.
func replaceEvictedMember(p *planner) *Decision {
	for _, voter := range p.Voters() {
		if voter.Replica == nil || !p.isRelocationDue(*voter.Replica) {
			continue
		}
		if d := p.compareRemainingVoters(voter); d != nil {
			return d
		}
		return p.drainAndRemove(voter, reason.ReplacingMember, relocationCause)
	}
	return nil
}

// isRelocationDue reports whether an evicted replica gives up its volume now. The rule that acts on this depends on how far
// the replica has come: replaceEvictedMember removes a voter, advanceLearner a learner, and deleteStalePVCs deletes the PVC
// once the member list lacks the replica.
func (p *planner) isRelocationDue(m state.Member) bool {
	return m.IsPastGracePeriod() && p.relocationObstacle(m) == "" && p.newPodProblem() == nil
}

// relocationObstacle returns a message clause that explains why a replica on a cordoned node is not replaced when its
// grace period ends, or "" if it is. It needs a member list.
func (p *planner) relocationObstacle(m state.Member) string {
	switch voter, isVoter := p.findVoter(m.Name); {
	case p.KeepEvictedMembers:
		return "spec.maintenance.nodeDrain.policy is Wait"
	case m.Eviction == nil:
		return "it was not evicted from a running cluster"
	case isVoter:
		return cmp.Or(p.voterRelocationObstacle(voter), m.Eviction.PlacementObstacle)
	case p.mayHaveOtherData(m):
		return "its volume may have data from before it began to join"
	default:
		return m.Eviction.PlacementObstacle
	}
}

// mayHaveOtherData reports whether the PVC of a joining member is one that deleteStalePVCs keeps until an agent has read it.
func (p *planner) mayHaveOtherData(m state.Member) bool {
	return m.PVC != nil && m.PVC.UserCreated || m.HasUnreadPVC() || m.HasForeignPVC() || p.reportMisplacedPVC(m) != nil
}

// voterRelocationObstacle returns the obstacles that protect the quorum and the data. A joining member has none of
// them: it does not vote, and has at most a copy of the leader's data.
func (p *planner) voterRelocationObstacle(member state.ListedMember) string {
	isUnscheduled := func(m state.Member) bool { return !p.IsListed(m) && !m.CanJoin() }
	switch notReady := p.NotReadyVotersExcept(member); {
	case len(p.Voters()) < minVotersForRelocation:
		return "the cluster has fewer than three voters"
	case len(notReady) > 0:
		return fmt.Sprintf("not all other voters are healthy (%s)", state.JoinListedNames(notReady))
	case len(p.Learners()) > 0, slices.ContainsFunc(p.FirstMembers(p.sizeWithSurge()), isUnscheduled): // Two pods must not count on one free node.
		return "a new member has yet to join"
	case p.mayNeedVolumeOf(member):
		return "its volume may have data that the cluster needs"
	case !state.CanCompareHashes(p.VotersInQuorumExcept(member.Entry.ID)):
		return "the data of the other voters cannot be compared while they run different versions"
	default:
		return ""
	}
}

// mayNeedVolumeOf reports whether the data of the other voters is in doubt or at risk. A member that was outvoted, but
// not proven corrupt, may be the one with the correct keys.
func (p *planner) mayNeedVolumeOf(member state.ListedMember) bool {
	return p.HasHashMismatch() || slices.Contains(p.Record.OutvotedMembers, member.Entry.ID) || p.Record.Rewind != nil || p.HasDataOnDeletedPVCs()
}

// compareRemainingVoters returns nil once all other voters have recently reported the same hash. Unlike
// compareBeforeRemoval it never gives up, because no user has asked for this removal.
func (p *planner) compareRemainingVoters(evicted state.ListedMember) *Decision {
	remaining := p.VotersInQuorumExcept(evicted.Entry.ID)
	if p.AgreeInNewestHash(remaining) && !haveHashesOlderThan(remaining, maxComparisonAgeSeconds) {
		return nil
	}
	message := fmt.Sprintf("%s. Before it is replaced, the data of the other voters is compared.", evicted.Replica.NotReadyMessage())
	if d := compareKeysOf(remaining, reason.ReplacingMember, message); d != nil && haveHashesOlderThan(remaining, recompareDelaySeconds) {
		return d
	}
	return wait(reason.ReplacingMember, message)
}

// relocationNote says for each member on a cordoned node whether and when it is replaced, and how to move it by hand.
// Without a quorum no member can be replaced, and the member's own message has the only remedy.
func (p *planner) relocationNote() (note string) {
	if !slices.ContainsFunc(p.Members, state.Member.IsTiedToCordonedNode) || !p.HasQuorum() || p.Paused || p.Hibernated {
		return ""
	}
	advice := ""
	for _, m := range list.Filter(p.Members, state.Member.IsTiedToCordonedNode) {
		note += p.describeRelocation(m)
		if voter, isVoter := p.findVoter(m.Name); isVoter {
			advice = cmp.Or(advice, p.relocationAdvice(voter))
		} else {
			advice = cmp.Or(advice, p.lastResort(p.joiningRelocationAdvice(m)))
		}
	}
	return note + advice
}

// joiningRelocationAdvice says how to move a learner, or a pod that is no member yet, if Quorate does not.
func (p *planner) joiningRelocationAdvice(m state.Member) string {
	if m.PVC == nil || p.relocationObstacle(m) == "" || p.mayHaveOtherData(m) || p.newPodProblem() != nil {
		return ""
	}
	return fmt.Sprintf(" %s is not a voter yet. To move it, provide a node with room for it, and delete PVC %q and the pod.", m.Name, m.PVC.Name)
}

func (p *planner) describeRelocation(m state.Member) string {
	switch obstacle := p.relocationObstacle(m); {
	case obstacle != "":
		return fmt.Sprintf(" %s is not replaced automatically, because %s.", m.Name, obstacle)
	case p.newPodProblem() != nil:
		return fmt.Sprintf(" %s is not replaced automatically, because %s", m.Name, p.newPodProblem().Message)
	case m.IsInGracePeriod():
		return fmt.Sprintf(" If its node is still cordoned at %s, %s is replaced on another node, unless you set spec.maintenance.nodeDrain.policy to Wait.",
			m.Eviction.Deadline, m.Name)
	default:
		return ""
	}
}

func (p *planner) relocationAdvice(member state.ListedMember) string {
	switch {
	case p.mayNeedVolumeOf(member), !p.CanRemove(member):
		return " To move such a member, uncordon its node, wait until the cluster is Ready, and drain the node again."
	case p.newPodProblem() != nil:
		return ""
	default:
		return " To move a member by hand, see https://github.com/quorate/quorate/blob/main/docs/upgrade-nodes.md#move-a-member-manually."
	}
}
