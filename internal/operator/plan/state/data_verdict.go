package state

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Verdict is what is known of a member's data. It is judged here and nowhere else, whether the
// member is then replaced, survived by another one, or a person is told of it.
type Verdict int

const (
	// VerdictUnknown: there may be data, and it may come back.
	VerdictUnknown Verdict = iota
	// VerdictHasData: its agent answers, and holds data of this cluster.
	VerdictHasData
	// VerdictLost: it never runs again on what is left. That may still be a whole database: see
	// IntactDatabase. It has to be out of reach before another member survives it.
	VerdictLost
	// VerdictNew: what is there came after the loss, and no agent has said yet that it is
	// empty.
	VerdictNew
	// VerdictEmpty: what is there holds nothing that could ever vote.
	VerdictEmpty
)

// DataVerdict takes an agent's word, or else Kubernetes' evidence, and says why as a clause for people.
// Silence proves nothing.
func (w *Cluster) DataVerdict(m Member) (found Verdict, why string) {
	if m.Agent != nil {
		return w.verdictByAgent(m)
	}
	return w.verdictByEvidence(m)
}

func (w *Cluster) verdictByAgent(m Member) (Verdict, string) {
	v, a := m.Agent.Volume, m.Agent.Volume.Authorization
	switch {
	case m.Agent.Member != m.Name || m.HasForeignVolume(): // its own volume may be elsewhere
		return VerdictUnknown, ""
	case m.IsDataLossConfirmed():
		return VerdictLost, strings.TrimSuffix(m.Agent.Message, ".")
	case m.Agent.State == memberapi.StateRemoved:
		return VerdictEmpty, "the cluster has removed it"
	case a != nil && a.ClusterID != w.Record.ClusterID:
		return VerdictEmpty, fmt.Sprintf("its volume belongs to another bootstrap, %s", cmp.Or(a.Token, a.ClusterID.String()))
	case v.Contents != memberapi.ContentsData && m.Agent.State == memberapi.StateWaiting && !m.SeemsEmptied():
		return VerdictEmpty, "its volume is empty"
	case a != nil && v.Contents == memberapi.ContentsData && (m.Agent.State == memberapi.StateHalted || m.Agent.State == memberapi.StateRunning || m.Agent.State == memberapi.StateStarting):
		return VerdictHasData, ""
	default:
		return VerdictUnknown, "" // it refuses for a cause that can be fixed, or is stopping
	}
}

// verdictByEvidence is for members that do not answer.
func (w *Cluster) verdictByEvidence(m Member) (Verdict, string) {
	switch why := m.VolumeLossMessage(); {
	case m.Claim == nil && m.Pod == PodAbsent && len(w.KnownIDs(m)) == 0:
		return VerdictEmpty, why
	case w.Ephemeral && m.Pod == PodPending: // its volume is as new as the pod
		if FirstProblemReason([]Member{m}) == reason.Unschedulable {
			return VerdictEmpty, why
		}
		return VerdictNew, why
	case m.Claim != nil && m.Claim.Unused && (m.Pod == PodAbsent || m.Pod == PodPending):
		return VerdictEmpty, why
	case m.Claim != nil && m.Claim.Unused && m.Pod == PodRunning:
		return VerdictNew, why
	case why != "":
		return VerdictLost, why
	default:
		return VerdictUnknown, ""
	}
}

// VolumeLossMessage is Kubernetes' evidence that the volume is gone of a member that does not answer.
func (m Member) VolumeLossMessage() string {
	if m.VolumeLossEvidence == "" && m.Claim == nil && m.Pod != PodRunning {
		return "its PVC is gone"
	}
	return m.VolumeLossEvidence
}
