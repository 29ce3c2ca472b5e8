package state

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// NotReadyMessage says in one clause what is known of a member that is not as it should
// be, the nearest cause first.
func (m Member) NotReadyMessage() string { return m.explainNotReady().String() }

func (m Member) explainNotReady() Explanation { return Explanation{string(m.Name), m.notReadyCause()} }

func (m Member) notReadyCause() string {
	switch {
	case m.Problem != nil:
		return strings.TrimSuffix(m.Problem.Message, ".")
	case m.Pod == PodAbsent && m.Claim != nil && m.Claim.Deleting:
		return fmt.Sprintf("its old PVC %q must be deleted first", m.Claim.Name)
	case m.Pod == PodAbsent:
		return "its pod does not exist yet"
	case m.Pod == PodTerminating:
		return "its pod is being deleted"
	case m.Pod == PodPending:
		return "its pod is starting"
	case m.Agent == nil:
		return fmt.Sprintf("its pod does not answer the operator: %s", m.AgentFailure.Message)
	case m.saysGone() && !m.IsDataLossConfirmed():
		return strings.TrimSuffix(m.Agent.Message, ".") + ". Its report is incomplete, and may be wrong. Delete the pod to check again"
	case m.SeemsEmptied():
		return "its volume is empty, but held a member before. The disk may only be mounted late, so it is checked again after a minute"
	case m.IsDiskStalled():
		return fmt.Sprintf("its disk does not answer, so etcd cannot write. Check its volume%s, and the disks of its node", m.onClaim())
	case m.Agent.Message != "":
		return strings.TrimSuffix(m.Agent.Message, ".")
	}
	return m.stateClause()
}

// onClaim names the PVC of a member's volume, if there is one.
func (m Member) onClaim() string {
	if m.Claim == nil {
		return ""
	}
	return fmt.Sprintf(" (PVC %q)", m.Claim.Name)
}

// stateClause says what the state of an agent without a message means.
func (m Member) stateClause() string {
	switch m.Agent.State {
	case memberapi.StateWaiting:
		return "its volume is empty, and it waits to join"
	case memberapi.StateStarting:
		return "etcd has started, but has not joined its cluster yet"
	case memberapi.StateRunning:
		if m.Agent.Etcd != nil && m.Agent.Etcd.Defragmenting {
			return "its database is being defragmented"
		}
		return "etcd runs, but is not Ready yet"
	case memberapi.StateStopping:
		return "it is stopping"
	case memberapi.StateRemoved:
		return "the cluster has removed it"
	default:
		return fmt.Sprintf("it is %s (%s)", m.Agent.State, m.Agent.Reason)
	}
}
