package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AdvanceLearner starts the learner, waits until it has caught up, and promotes it. A learner that is no longer needed,
// or that must leave its node, is removed.
func AdvanceLearner(c *state.Cluster) *decision.Decision {
	for _, learner := range c.Learners() {
		if learner.Replica == nil {
			continue // See ReportUnknownMembers.
		}
		if learner.Ordinal >= sizeWithSurge(c) {
			return drainAndRemove(c, learner, reason.ScalingIn, "it is no longer needed")
		}
		if cause := replacementCause(c, *learner.Replica); cause != "" {
			return drainAndRemove(c, learner, reason.ReplacingMember, cause)
		}
		if isRelocationDue(c, *learner.Replica) {
			return drainAndRemove(c, learner, reason.ReplacingMember, relocationCause)
		}
		if learner.Replica.ClientState != state.ClientsServed && learner.Replica.Pod == state.PodRunning {
			return decision.Act(action.JoinService{Members: []etcd.MemberName{learner.Replica.Name}}, joinReason(c, learner.Ordinal),
				fmt.Sprintf("Sending clients to %s again.", learner))
		}
		return nextLearnerStep(c, learner)
	}
	return nil
}

// nextLearnerStep returns the next step in making a learner a voter.
func nextLearnerStep(c *state.Cluster, learner state.ListedMember) *decision.Decision {
	reasonCode := joinReason(c, learner.Ordinal)
	replica := learner.Replica
	switch {
	case replica.Agent != nil && replica.Agent.State == memberapi.StateWaiting:
		return decision.Act(action.AuthorizeLearner{Name: replica.Name, ID: learner.Entry.ID, VolumeID: replica.Agent.Volume.ID}, reasonCode,
			fmt.Sprintf("%s joins the cluster as a learner.", learner))
	case !learner.IsRunning() || !learner.Entry.Started():
		return decision.WithReplaceAdvice(c, []state.ListedMember{learner},
			decision.AwaitMembers([]state.Member{*replica}, reasonCode, fmt.Sprintf("Waiting for learner %s to start: %s.", learner, replica.NotReadyCause())))
	case !c.IsCaughtUp(learner):
		return decision.Wait(reasonCode, fmt.Sprintf("Learner %s is catching up with the leader.", learner))
	}
	voters, healthy := len(c.Voters()), len(c.VotersInQuorumExcept(0))
	if !etcd.HasQuorum(healthy+1, voters+1) {
		outOfQuorum := c.VotersOutOfQuorumExcept(0)
		return decision.WithReplaceAdvice(c, outOfQuorum, decision.AwaitListed(outOfQuorum, reasonCode, fmt.Sprintf(
			"Learner %s has caught up. It becomes a voter once %d of the %d voters are healthy. Waiting for %s.",
			learner, etcd.Quorum(voters+1)-1, voters, c.ExplainOutOfQuorum(outOfQuorum))))
	}
	return decision.Act(action.Promote{Name: replica.Name, ID: learner.Entry.ID}, reasonCode,
		fmt.Sprintf("Learner %s has caught up. Promoting it to voter.", learner))
}

// joinReason distinguishes a replacement from a scale-out. If a voter has a higher ordinal, this ordinal was a member
// before.
func joinReason(c *state.Cluster, ordinal int) reason.Reason {
	if slices.ContainsFunc(c.Voters(), func(l state.ListedMember) bool { return l.Ordinal > ordinal }) {
		return reason.ReplacingMember
	}
	return reason.ScalingOut
}
