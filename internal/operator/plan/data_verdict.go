package plan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// verdict is what is known of a member's data. It is judged here and nowhere else, whether the
// member is then replaced, survived by another one, or a person is told of it.
type verdict int

const (
	// verdictUnknown: there may be data, and it may come back.
	verdictUnknown verdict = iota
	// verdictHasData: its agent answers, and holds data of this cluster.
	verdictHasData
	// verdictLost: it never runs again on what is left. That may still be a whole database: see
	// wholeDatabase. It has to be out of reach before another member survives it.
	verdictLost
	// verdictNew: what is there came after the loss, and no agent has said yet that it is
	// empty.
	verdictNew
	// verdictEmpty: what is there holds nothing that could ever vote.
	verdictEmpty
)

// verdictOf takes an agent's word, or else Kubernetes' evidence, and says why as a clause for people.
// Silence proves nothing.
func (w *world) verdictOf(m Member) (found verdict, why string) {
	if m.Agent != nil {
		return w.verdictByAgent(m)
	}
	return w.verdictByEvidence(m)
}

func (w *world) verdictByAgent(m Member) (verdict, string) {
	v, a := m.Agent.Volume, m.Agent.Volume.Authorization
	switch {
	case m.Agent.Member != m.Name || m.hasForeignVolume(): // its own volume may be elsewhere
		return verdictUnknown, ""
	case m.dataGone():
		return verdictLost, strings.TrimSuffix(m.Agent.Message, ".")
	case m.Agent.State == memberapi.StateRemoved:
		return verdictEmpty, "the cluster has removed it"
	case a != nil && a.ClusterID != w.Record.ClusterID:
		return verdictEmpty, fmt.Sprintf("its volume belongs to another bootstrap, %s", cmp.Or(a.Token, a.ClusterID.String()))
	case v.Contents != memberapi.ContentsData && m.Agent.State == memberapi.StateWaiting && !m.seemsEmptied():
		return verdictEmpty, "its volume is empty"
	case a != nil && v.Contents == memberapi.ContentsData && (m.Agent.State == memberapi.StateHalted || m.Agent.State == memberapi.StateRunning || m.Agent.State == memberapi.StateStarting):
		return verdictHasData, ""
	default:
		return verdictUnknown, "" // it refuses for a cause that can be fixed, or is stopping
	}
}

// verdictByEvidence is for members that do not answer.
func (w *world) verdictByEvidence(m Member) (verdict, string) {
	switch why := m.volumeGone(); {
	case m.Claim == nil && m.Pod == PodAbsent && len(w.idsOf(m)) == 0:
		return verdictEmpty, why
	case w.Ephemeral && m.Pod == PodPending: // its volume is as new as the pod
		if reasonOf([]Member{m}) == ReasonUnschedulable {
			return verdictEmpty, why
		}
		return verdictNew, why
	case m.Claim != nil && m.Claim.Unused && (m.Pod == PodAbsent || m.Pod == PodPending):
		return verdictEmpty, why
	case m.Claim != nil && m.Claim.Unused && m.Pod == PodRunning:
		return verdictNew, why
	case why != "":
		return verdictLost, why
	default:
		return verdictUnknown, ""
	}
}

// volumeGone is Kubernetes' evidence that the volume is gone of a member that does not answer.
func (m Member) volumeGone() string {
	if m.Loss == "" && m.Claim == nil && m.Pod != PodRunning {
		return "its PVC is gone"
	}
	return m.Loss
}
