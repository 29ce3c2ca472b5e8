package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// Explanation is a message clause about one member or PVC.
type Explanation struct{ Subject, Cause string }

// String returns "subject: cause".
func (e Explanation) String() string { return e.Subject + ": " + e.Cause }

// JoinCauses joins explanations as sentences, without the last period. Causes that differ at most in the name of their
// subject appear once: "demo-0 (also demo-1, demo-2): its pod is starting".
func JoinCauses(explanations []Explanation) string {
	var clauses []string
	for len(explanations) > 0 {
		first := explanations[0]
		var sameCause []string
		var remaining []Explanation
		for _, other := range explanations[1:] {
			if other.Cause == first.Cause || other.Cause == strings.ReplaceAll(first.Cause, first.Subject, other.Subject) {
				sameCause = append(sameCause, other.Subject)
			} else {
				remaining = append(remaining, other)
			}
		}
		if len(sameCause) > 0 {
			first.Subject += " (also " + list.Join(sameCause) + ")"
		}
		clauses, explanations = append(clauses, first.String()), remaining
	}
	return strings.Join(clauses, ". ")
}

// NotReadyMessages explains why these members are not ready, in the format of JoinCauses. See also AdviceFor.
func NotReadyMessages(members []Member) string {
	return JoinCauses(list.Map(members, Member.explainNotReady))
}

// NotReadyMessage returns "name: cause" with the most direct known cause for which the member is not ready.
func (m Member) NotReadyMessage() string { return m.explainNotReady().String() }

func (m Member) explainNotReady() Explanation { return Explanation{string(m.Name), m.NotReadyCause()} }

// NotReadyCause is NotReadyMessage without the name.
func (m Member) NotReadyCause() string {
	cause, _ := m.diagnose()
	return cause
}

// AdviceFor returns the advice for the causes of NotReadyMessages. Advice that several members need appears only for the
// first, because users repair one member at a time. A last resort appears for each.
func AdviceFor(members ...Member) (all []advice.Advice) {
	for _, m := range members {
		_, own := m.diagnose()
		for _, a := range own {
			if a.Name != "" && (a.IsLastResort || !slices.ContainsFunc(all, func(earlier advice.Advice) bool { return earlier.Name == a.Name })) {
				all = append(all, a)
			}
		}
	}
	return all
}

// Replicas returns the replicas of those entries of the member list that have one.
func Replicas(members []ListedMember) []Member {
	return list.Map(list.Filter(members, func(l ListedMember) bool { return l.Replica != nil }), func(l ListedMember) Member { return *l.Replica })
}

func (m Member) diagnose() (cause string, _ []advice.Advice) {
	switch {
	case m.Problem != nil:
		return m.Problem.Message, m.Problem.Advice
	case m.Pod == PodAbsent && m.PVC != nil && m.PVC.Deleting:
		return fmt.Sprintf("its old PVC %q must be deleted first", m.PVC.Name), nil
	case m.Pod == PodAbsent:
		return "its pod does not exist yet", nil
	case m.Pod == PodTerminating:
		return "its pod is being deleted", nil
	case m.Pod == PodPending:
		return "its pod is starting", nil
	case m.Agent == nil:
		return fmt.Sprintf("its pod does not answer the operator (%s)", m.AgentFailure.Message), nil
	case m.reportsDataLoss() && !m.IsDataLossConfirmed():
		return message.Clause(m.Agent.Message) + ". Its report is incomplete, and may be wrong", []advice.Advice{m.RestartAdvice()}
	case m.SeemsEmptied():
		return "its volume is empty, but held a member before. The disk may only be mounted late, so it is checked again after a minute", nil
	case m.IsDiskStalled():
		return "its disk does not answer, so etcd cannot write", []advice.Advice{advice.CheckDisk.With("pod", m.Name)}
	case m.Agent.Message != "":
		return message.Clause(m.Agent.Message), m.AgentAdvice(m.Agent.Advice)
	case m.Agent.State == memberapi.StateRunning && m.MakesNoProgress() && !m.Agent.Etcd.Defragmenting:
		return m.diagnoseNoProgress()
	}
	return m.describeAgentState(), nil
}

var withheldCauses = map[memberapi.Withheld]string{
	memberapi.WithheldAfterCrash: "it compares its keys with the other members after a crash, for at most 30 seconds",
	memberapi.WithheldOutvoted:   "it votes, but serves no client, because its keys differ from those of a majority",
}

// describeAgentState explains the state of an agent whose report has no message.
func (m Member) describeAgentState() string {
	switch m.Agent.State {
	case memberapi.StateWaiting:
		return "its volume is empty, and it waits to join"
	case memberapi.StateStarting:
		return "etcd has started, but has not joined its cluster yet"
	case memberapi.StateRunning:
		if m.Agent.Etcd != nil && m.Agent.Etcd.Defragmenting {
			return "its database is being defragmented"
		}
		if m.Agent.Etcd != nil && m.Agent.Etcd.Withheld != "" {
			return withheldCauses[m.Agent.Etcd.Withheld]
		}
		if m.AwaitsCheck() {
			return "etcd runs, and serves clients once its data is checked"
		}
		return "etcd runs, but is not Ready yet"
	case memberapi.StateStopping:
		return "it is stopping"
	case memberapi.StateHeld:
		return "etcd does not run, because its volume may not have the newest data"
	case memberapi.StateRemoved:
		return "the cluster has removed it"
	case memberapi.StateRefused:
		return fmt.Sprintf("it is %s (%s)", m.Agent.State, m.RefusalReason())
	default:
		return fmt.Sprintf("its agent reports the state %q", m.Agent.State)
	}
}

// ExplainOutOfQuorum explains why these members do not take part in the quorum, in the format of JoinCauses.
func (c *Cluster) ExplainOutOfQuorum(members []ListedMember) string {
	return JoinCauses(list.Map(members, c.explainAbsence))
}

// ExplainNotReady is like ExplainOutOfQuorum, but also covers members that are catching up with the leader.
func (c *Cluster) ExplainNotReady(members []ListedMember) string {
	return JoinCauses(list.Map(members, func(l ListedMember) Explanation {
		if c.IsInQuorum(l) && !c.IsCaughtUp(l) {
			return Explanation{l.String(), "it is catching up with the leader"}
		}
		return c.explainAbsence(l)
	}))
}

func (c *Cluster) explainAbsence(member ListedMember) Explanation {
	switch {
	case member.Replica == nil:
		return Explanation{member.String(), "it is no pod of this cluster"}
	case c.LossEvidence(member) != "":
		return Explanation{member.String(), c.LossEvidence(member)}
	default:
		return member.Replica.explainNotReady()
	}
}
