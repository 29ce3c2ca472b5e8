package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// advanceLearner starts the learner, waits until it has caught up, and promotes it. A learner that is no longer needed,
// or that must leave its node, is removed.
func advanceLearner(p *planner) *Decision {
	for _, learner := range p.Learners() {
		if learner.Replica == nil {
			continue // See reportUnknownMembers.
		}
		if learner.Ordinal >= p.sizeWithSurge() {
			return p.drainAndRemove(learner, reason.ScalingIn, "it is no longer needed")
		}
		if cause := p.replacementCause(*learner.Replica); cause != "" {
			return p.drainAndRemove(learner, reason.ReplacingMember, cause)
		}
		if p.isRelocationDue(*learner.Replica) {
			return p.drainAndRemove(learner, reason.ReplacingMember, relocationCause)
		}
		if learner.Replica.ClientState != state.ClientsServed && learner.Replica.Pod == state.PodRunning {
			return act(action.JoinService{Members: []etcd.MemberName{learner.Replica.Name}}, p.joinReason(learner.Ordinal),
				fmt.Sprintf("Sending clients to %s again.", learner))
		}
		return p.nextLearnerStep(learner)
	}
	return nil
}

// nextLearnerStep returns the next step in making a learner a voter.
func (p *planner) nextLearnerStep(learner state.ListedMember) *Decision {
	reasonCode := p.joinReason(learner.Ordinal)
	replica := learner.Replica
	switch {
	case replica.Agent != nil && replica.Agent.State == memberapi.StateWaiting:
		return act(action.AuthorizeLearner{Name: replica.Name, ID: learner.Entry.ID, VolumeID: replica.Agent.Volume.ID}, reasonCode,
			fmt.Sprintf("%s joins the cluster as a learner.", learner))
	case !learner.IsRunning() || !learner.Entry.Started():
		return p.withReplaceAdvice([]state.ListedMember{learner},
			awaitMembers([]state.Member{*replica}, reasonCode, fmt.Sprintf("Waiting for learner %s to start: %s.", learner, replica.NotReadyMessage())))
	case !p.IsCaughtUp(learner):
		return wait(reasonCode, fmt.Sprintf("Learner %s is catching up with the leader.", learner))
	}
	voters, healthy := len(p.Voters()), len(p.VotersInQuorumExcept(0))
	if !etcd.HasQuorum(healthy+1, voters+1) {
		outOfQuorum := p.VotersOutOfQuorumExcept(0)
		return p.withReplaceAdvice(outOfQuorum, awaitListed(outOfQuorum, reasonCode, fmt.Sprintf(
			"Learner %s has caught up. It becomes a voter once %d of the %d voters are healthy. Waiting for %s.",
			learner, etcd.Quorum(voters+1)-1, voters, p.ExplainOutOfQuorum(outOfQuorum))))
	}
	return act(action.Promote{Name: replica.Name, ID: learner.Entry.ID}, reasonCode,
		fmt.Sprintf("Learner %s has caught up. Promoting it to voter.", learner))
}

// joinReason distinguishes a replacement from a scale-out. If a voter has a higher ordinal, this ordinal was a member
// before.
func (p *planner) joinReason(ordinal int) reason.Reason {
	if slices.ContainsFunc(p.Voters(), func(l state.ListedMember) bool { return l.Ordinal > ordinal }) {
		return reason.ReplacingMember
	}
	return reason.ScalingOut
}
