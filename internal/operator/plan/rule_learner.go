package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// learner sees the one learner through: joined, caught up, promoted. One that
// is not wanted any more leaves at once.
func learner(w *world) *Decision {
	for _, s := range w.learners() {
		if s.at == nil {
			continue // an unknown member's
		}
		if s.ordinal >= w.target() {
			return w.leave(s, ReasonScalingIn, "it is no longer needed")
		}
		if why := w.mustBeReplaced(*s.at); why != "" {
			return w.leave(s, ReasonReplacing, why)
		}
		if s.at.Clients != ClientsServed && s.at.Pod == PodRunning {
			return act(JoinService{[]etcd.MemberName{s.at.Name}}, w.joinReason(s.ordinal), fmt.Sprintf("Sending clients to %s again.", s))
		}
		return w.nextLearnerStep(s)
	}
	return nil
}

// nextLearnerStep does the next step of a learner that shall become a voter.
func (w *world) nextLearnerStep(s listedMember) *Decision {
	reason := w.joinReason(s.ordinal)
	m := s.at
	switch {
	case m.Agent != nil && m.Agent.State == memberapi.StateWaiting:
		return act(AuthorizeLearner{m.Name, s.entry.ID, m.Agent.Volume.ID}, reason, fmt.Sprintf("%s joins the cluster as a learner.", s))
	case !s.runs() || !s.entry.Started():
		return await([]Member{*m}, reason, fmt.Sprintf("Waiting for learner %s to start: %s.%s", s, m.Why(), w.replaceAdvice([]listedMember{s})))
	case !w.caughtUp(s):
		return wait(reason, fmt.Sprintf("Learner %s is catching up with the leader.", s))
	}
	n, healthy := len(w.voters()), len(w.inQuorumWithout(0))
	if !etcd.HasQuorum(healthy+1, n+1) {
		return awaitListed(w.outOfQuorum(0), reason, fmt.Sprintf("Learner %s has caught up. It becomes a voter once %d of the %d voters are healthy. Waiting for %s.%s",
			s, etcd.Quorum(n+1)-1, n, w.whyOutOfQuorum(w.outOfQuorum(0)), w.replaceAdvice(w.outOfQuorum(0))))
	}
	return act(Promote{m.Name, s.entry.ID}, reason, fmt.Sprintf("Learner %s has caught up. Promoting it to voter.", s))
}

// joinReason tells growth from replacement: a voter with a higher number
// means that this one was there before.
func (w *world) joinReason(ordinal int) Reason {
	if slices.ContainsFunc(w.voters(), func(s listedMember) bool { return s.ordinal > ordinal }) {
		return ReasonReplacing
	}
	return ReasonScalingOut
}
