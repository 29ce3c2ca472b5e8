package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// drainAndRemove returns the next step in removing a member: move its clients, move leadership, then remove it from
// the member list. No step is taken unless the healthy voters that remain are a quorum of the smaller cluster.
func drainAndRemove(c *state.Cluster, member state.ListedMember, reasonCode reason.Reason, cause string) *decision.Decision {
	if d := checkHoldsNoLostWrites(c, member); d != nil {
		return d
	}
	if !c.CanRemove(member) {
		return reportUnsafeRemoval(c, member, reasonCode, cause)
	}
	if member.Entry.IsLearner {
		removal := action.RemoveMember{Name: member.Replica.Name, ID: member.Entry.ID, OnlyLearner: true}
		return decision.Act(removal, reasonCode, fmt.Sprintf("Removing learner %s: %s.", member, cause))
	}
	if d := DrainVoter(c, member, reasonCode, fmt.Sprintf("must be removed (%s)", cause)); d != nil {
		return d
	}
	removal := action.RemoveMember{Name: member.Replica.Name, ID: member.Entry.ID, BudgetOverridden: c.IsOverridden(state.KindBudget)}
	return decision.Act(removal, reasonCode, fmt.Sprintf("Removing %s: %s.", member, cause))
}

// DrainVoter returns the next step in moving first the clients and then leadership off a voter, or nil if it has
// neither. requirement follows the voter's name in messages, as in "must restart (...)".
func DrainVoter(c *state.Cluster, voter state.ListedMember, reasonCode reason.Reason, requirement string) *decision.Decision {
	if c.IsInQuorum(voter) {
		switch voter.Replica.ClientState {
		case state.ClientsServed:
			if !hasOtherServingVoter(c, voter) {
				return decision.AwaitListed(c.VotersOutOfQuorumExcept(voter.Entry.ID), reasonCode,
					fmt.Sprintf("%s %s, but no other voter serves clients yet", voter, requirement)).Note(waitingForNote(c, c.NotReadyVotersExcept(voter)))
			}
			return decision.Act(action.LeaveService{Members: []etcd.MemberName{voter.Replica.Name}}, reasonCode,
				fmt.Sprintf("%s %s. Removing it from the client Service first.", voter, requirement))
		case state.ClientsLeaving:
			return decision.Wait(reasonCode, fmt.Sprintf("%s %s. Waiting until no new clients are sent to it.", voter, requirement))
		case state.ClientsConnected:
			return decision.Act(action.DisconnectClients{Name: voter.Replica.Name}, reasonCode,
				fmt.Sprintf("%s %s. Moving its clients to other members.", voter, requirement))
		}
	}
	if c.Leader() != voter.Entry.ID {
		return nil
	}
	if !voter.IsRunning() {
		return decision.Wait(reasonCode, fmt.Sprintf("%s %s, but it is the leader, and only the operator cannot reach it. Quorate waits until another member leads",
			voter, requirement)).Advise(advice.CheckOperatorNetwork)
	}
	return transferLeadership(c, voter, reasonCode, requirement)
}

// waitingForNote returns a sentence that explains why these voters are not ready, or "" if there are none.
func waitingForNote(c *state.Cluster, voters []state.ListedMember) string {
	if len(voters) == 0 {
		return ""
	}
	return fmt.Sprintf("Waiting for %s", c.ExplainNotReady(voters))
}

// hasOtherServingVoter reports whether the client Service would still have a ready endpoint without this voter.
func hasOtherServingVoter(c *state.Cluster, voter state.ListedMember) bool {
	return slices.ContainsFunc(c.VotersInQuorumExcept(voter.Entry.ID), func(other state.ListedMember) bool {
		return other.Replica.ClientState == state.ClientsServed && other.Replica.Ready
	})
}

// reportUnsafeRemoval explains why a member cannot be removed yet. If the member is lost and another voter is out of
// the quorum, the outcome is Blocked, because that situation does not resolve itself.
func reportUnsafeRemoval(c *state.Cluster, member state.ListedMember, reasonCode reason.Reason, cause string) *decision.Decision {
	remaining := len(c.Voters()) - 1
	healthy := c.HealthyVotersExcept(member.Entry.ID)
	if remaining == 0 {
		return decision.Blocked(reason.MemberLost, fmt.Sprintf("%s: %s. It is the only voter, so it cannot be replaced", member, cause),
			c.RestoreAdvice().Proven())
	}
	if d := checkCorruptAlarmCount(c); d != nil {
		return d
	}
	unhealthy := slices.DeleteFunc(c.Voters(), func(other state.ListedMember) bool {
		return other.Entry.ID == member.Entry.ID || slices.ContainsFunc(healthy, func(l state.ListedMember) bool { return l.Entry.ID == other.Entry.ID })
	})
	text := fmt.Sprintf(
		"%s must be removed (%s). Quorate does that once it is safe. Other voters that are healthy: %d of %d, and %d are needed. Waiting for %s.",
		member, cause, len(healthy), remaining, etcd.Quorum(remaining), c.ExplainNotReady(unhealthy))
	if c.LossEvidence(member) != "" && len(c.VotersOutOfQuorumExcept(member.Entry.ID)) > 0 {
		return decision.WithReplaceAdvice(c, unhealthy, decision.Blocked(reason.MemberLost, text, state.AdviceFor(state.Replicas(unhealthy)...)...).
			OrAdvise(advice.BringMembersBack))
	}
	return decision.WithReplaceAdvice(c, unhealthy, decision.AwaitListed(unhealthy, reasonCode, text))
}
