package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// Explanation is a message clause about one member or PVC.
type Explanation struct{ Subject, Cause string }

// String returns "subject: cause".
func (e Explanation) String() string { return e.Subject + ": " + e.Cause }

// JoinCauses joins explanations as sentences, without the last period. Causes that differ at most in the name of their
// subject appear once: "demo-0 (also demo-1, demo-2): its pod is starting". So does the same advice after different causes.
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
		if cause, advice, found := strings.Cut(first.Cause, ". "); found &&
			slices.ContainsFunc(remaining, func(e Explanation) bool { return strings.HasSuffix(e.Cause, ". "+advice) }) {
			first.Cause = cause
		}
		clauses, explanations = append(clauses, first.String()), remaining
	}
	return strings.Join(clauses, ". ")
}

// NotReadyMessages explains why these members are not ready, in the format of JoinCauses.
func NotReadyMessages(members []Member) string {
	return JoinCauses(list.Map(members, Member.explainNotReady))
}

// NotReadyMessage returns "name: cause" with the most direct known cause for which the member is not ready.
func (m Member) NotReadyMessage() string { return m.explainNotReady().String() }

func (m Member) explainNotReady() Explanation { return Explanation{string(m.Name), m.NotReadyCause()} }

// NotReadyCause is NotReadyMessage without the name.
func (m Member) NotReadyCause() string {
	switch {
	case m.Problem != nil:
		return strings.TrimSuffix(m.Problem.Message, ".")
	case m.Pod == PodAbsent && m.PVC != nil && m.PVC.Deleting:
		return fmt.Sprintf("its old PVC %q must be deleted first", m.PVC.Name)
	case m.Pod == PodAbsent:
		return "its pod does not exist yet"
	case m.Pod == PodTerminating:
		return "its pod is being deleted"
	case m.Pod == PodPending:
		return "its pod is starting"
	case m.Agent == nil:
		return fmt.Sprintf("its pod does not answer the operator: %s", m.AgentFailure.Message)
	case m.reportsDataLoss() && !m.IsDataLossConfirmed():
		return strings.TrimSuffix(m.Agent.Message, ".") + ". Its report is incomplete, and may be wrong. Delete the pod to check again"
	case m.SeemsEmptied():
		return "its volume is empty, but held a member before. The disk may only be mounted late, so it is checked again after a minute"
	case m.IsDiskStalled():
		return fmt.Sprintf("its disk does not answer, so etcd cannot write. Check its volume%s, and the disks of its node", m.pvcSuffix())
	case m.Agent.Message != "":
		return strings.TrimSuffix(m.Agent.Message, ".")
	}
	return m.describeAgentState()
}

// pvcSuffix returns a message suffix that names the member's PVC, or "" if it has none.
func (m Member) pvcSuffix() string {
	if m.PVC == nil {
		return ""
	}
	return fmt.Sprintf(" (PVC %q)", m.PVC.Name)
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
		if m.MakesNoProgress() {
			return m.describeNoProgress()
		}
		return "etcd runs, but is not Ready yet"
	case memberapi.StateStopping:
		return "it is stopping"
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
