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

// advanceLearner sees the one learner through: joined, caught up, promoted. One that
// is not wanted any more leaves at once.
func advanceLearner(w *planner) *Decision {
	for _, s := range w.Learners() {
		if s.Replica == nil {
			continue // an unknown member's
		}
		if s.Ordinal >= w.target() {
			return w.leave(s, reason.ScalingIn, "it is no longer needed")
		}
		if why := w.mustBeReplaced(*s.Replica); why != "" {
			return w.leave(s, reason.ReplacingMember, why)
		}
		if s.Replica.Clients != state.ClientsServed && s.Replica.Pod == state.PodRunning {
			return act(action.JoinService{Members: []etcd.MemberName{s.Replica.Name}}, w.joinReason(s.Ordinal), fmt.Sprintf("Sending clients to %s again.", s))
		}
		return w.nextLearnerStep(s)
	}
	return nil
}

// nextLearnerStep does the next step of a learner that shall become a voter.
func (w *planner) nextLearnerStep(s state.ListedMember) *Decision {
	reason := w.joinReason(s.Ordinal)
	m := s.Replica
	switch {
	case m.Agent != nil && m.Agent.State == memberapi.StateWaiting:
		return act(action.AuthorizeLearner{Name: m.Name, ID: s.Entry.ID, VolumeID: m.Agent.Volume.ID}, reason, fmt.Sprintf("%s joins the cluster as a learner.", s))
	case !s.IsRunning() || !s.Entry.Started():
		return w.withReplaceAdvice([]state.ListedMember{s}, await([]state.Member{*m}, reason, fmt.Sprintf("Waiting for learner %s to start: %s.", s, m.NotReadyMessage())))
	case !w.IsCaughtUp(s):
		return wait(reason, fmt.Sprintf("Learner %s is catching up with the leader.", s))
	}
	n, healthy := len(w.Voters()), len(w.VotersInQuorumExcept(0))
	if !etcd.HasQuorum(healthy+1, n+1) {
		return w.withReplaceAdvice(w.VotersOutOfQuorumExcept(0), awaitListed(w.VotersOutOfQuorumExcept(0), reason, fmt.Sprintf("Learner %s has caught up. It becomes a voter once %d of the %d voters are healthy. Waiting for %s.",
			s, etcd.Quorum(n+1)-1, n, w.ExplainOutOfQuorum(w.VotersOutOfQuorumExcept(0)))))
	}
	return act(action.Promote{Name: m.Name, ID: s.Entry.ID}, reason, fmt.Sprintf("Learner %s has caught up. Promoting it to voter.", s))
}

// joinReason tells growth from replacement: a voter with a higher number
// means that this one was there before.
func (w *planner) joinReason(ordinal int) reason.Reason {
	if slices.ContainsFunc(w.Voters(), func(s state.ListedMember) bool { return s.Ordinal > ordinal }) {
		return reason.ReplacingMember
	}
	return reason.ScalingOut
}
