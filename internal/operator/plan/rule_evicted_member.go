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

// replaceEvictedMember removes a voter whose local volume has stayed on a cordoned node for the grace period. The other
// membership rules then delete its PVC and add a new member. Until then the rule delays no other, and relocationNote
// explains the wait. See decision 0081.
func replaceEvictedMember(p *planner) *Decision {
	for _, voter := range p.Voters() {
		if voter.Replica == nil || !voter.Replica.IsPastGracePeriod() || p.relocationObstacle(voter) != "" || p.newPodProblem() != nil {
			continue
		}
		if d := p.compareRemainingVoters(voter); d != nil {
			return d
		}
		return p.drainAndRemove(voter, reason.ReplacingMember, "it was evicted, and its volume is still on a cordoned node after the grace period")
	}
	return nil
}

// relocationObstacle returns a message clause that explains why a member on a cordoned node is not replaced when its
// grace period ends, or "" if it is.
func (p *planner) relocationObstacle(member state.ListedMember) string {
	isUnscheduled := func(m state.Member) bool { return !p.IsListed(m) && !m.CanJoin() }
	switch notReady := p.NotReadyVotersExcept(member); {
	case p.KeepEvictedMembers:
		return "spec.maintenance.nodeDrain.policy is Wait"
	case member.Replica.Eviction == nil:
		return "it was not evicted from a running cluster"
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
		return member.Replica.Eviction.PlacementObstacle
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
	for _, member := range list.Filter(p.ListedMembers(), func(l state.ListedMember) bool { return l.Replica != nil && l.Replica.IsTiedToCordonedNode() }) {
		note, advice = note+p.describeRelocation(member), cmp.Or(advice, p.relocationAdvice(member))
	}
	return note + advice
}

func (p *planner) describeRelocation(member state.ListedMember) string {
	switch m, obstacle := member.Replica, p.relocationObstacle(member); {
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
