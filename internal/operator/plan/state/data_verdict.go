package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Verdict classifies a member's data. Only DataVerdict derives it, so that member replacement, recovery from a
// survivor and status messages always agree.
type Verdict int

const (
	// VerdictUnknown means that the member may have data, and may come back.
	VerdictUnknown Verdict = iota
	// VerdictHasData means that the agent answers and has data of this cluster.
	VerdictHasData
	// VerdictLost means that the member can never run on its remaining data again. That data may still include a
	// readable database; see IntactDatabase. The member must be deleted before the cluster is recovered from a survivor.
	VerdictLost
	// VerdictNew means that the volume was created after the loss, but no agent has confirmed yet that it is empty.
	VerdictNew
	// VerdictEmpty means that the replica has no data with which it could ever vote.
	VerdictEmpty
)

// DataVerdict classifies a member's data from its agent's report or, without one, from the state of Kubernetes.
// evidence is a message clause, and may be empty. An agent that does not answer proves nothing.
func (c *Cluster) DataVerdict(m Member) (verdict Verdict, evidence string) {
	if m.Agent != nil {
		return c.verdictFromAgent(m)
	}
	return c.verdictFromKubernetes(m)
}

// statesWithData are the states in which an agent has found its data intact.
var statesWithData = []memberapi.State{memberapi.StateStarting, memberapi.StateRunning, memberapi.StateHalted, memberapi.StateHeld}

func (c *Cluster) verdictFromAgent(m Member) (Verdict, string) {
	volume, auth := m.Agent.Volume, m.Agent.Volume.Authorization
	switch {
	case m.Agent.Member != m.Name || m.HasForeignVolume(): // The member's own volume may still exist elsewhere.
		return VerdictUnknown, ""
	case m.IsDataLossConfirmed():
		return VerdictLost, message.Clause(m.Agent.Message)
	case m.Agent.State == memberapi.StateRemoved:
		return VerdictEmpty, "the cluster has removed it"
	case c.PredatesRecovery(m):
		return VerdictEmpty, fmt.Sprintf("its volume holds timeline %s, which a recovery from a survivor has ended", auth.ClusterID)
	case auth != nil && auth.ClusterID != c.Record.ClusterID:
		return VerdictEmpty, fmt.Sprintf("its volume belongs to another bootstrap, %s", cmp.Or(auth.Token, auth.ClusterID.String()))
	case volume.Contents != memberapi.ContentsData && m.Agent.State == memberapi.StateWaiting && !m.SeemsEmptied():
		return VerdictEmpty, "its volume is empty"
	case auth != nil && volume.Contents == memberapi.ContentsData && slices.Contains(statesWithData, m.Agent.State):
		return VerdictHasData, ""
	default:
		return VerdictUnknown, "" // The agent is stopping, or refuses to start for a cause that can be fixed.
	}
}

// verdictFromKubernetes is DataVerdict for a member whose agent does not answer.
func (c *Cluster) verdictFromKubernetes(m Member) (Verdict, string) {
	switch evidence := m.VolumeLossMessage(); {
	case m.PVC == nil && m.Pod == PodAbsent && len(c.KnownIDs(m)) == 0:
		return VerdictEmpty, evidence
	case m.PVC != nil && m.PVC.Unused && (m.Pod == PodAbsent || m.Pod == PodPending):
		return VerdictEmpty, evidence
	case m.PVC != nil && m.PVC.Unused && m.Pod == PodRunning:
		return VerdictNew, evidence
	case evidence != "":
		return VerdictLost, evidence
	default:
		return VerdictUnknown, ""
	}
}

// VolumeLossMessage returns the evidence from Kubernetes that the volume of an unreachable member is lost, or "" if
// there is none.
func (m Member) VolumeLossMessage() string {
	if m.VolumeLossEvidence == "" && m.PVC == nil && m.Pod != PodRunning {
		return "its PVC is gone"
	}
	return m.VolumeLossEvidence
}

// VanishedMembers returns the members that their peers still list, but that have neither a pod nor a PVC. Their PVCs
// were deleted during hibernation, so waking starts no pod for them.
func (c *Cluster) VanishedMembers() []Member {
	var vanished []Member
	for i, m := range c.Members {
		if i >= c.StatefulSetReplicas && m.Pod == PodAbsent && m.PVC == nil && len(c.KnownIDs(m)) > 0 {
			m.Problem = &Problem{Reason: reason.MemberLost, Message: m.VolumeLossMessage()}
			vanished = append(vanished, m)
		}
	}
	return vanished
}

// HasNoUsableData reports whether a member is known to have no data with which it could ever vote again. For an
// unreachable member, that requires evidence from Kubernetes that its volume is lost. Otherwise, its next pod may
// still find data.
func (c *Cluster) HasNoUsableData(m Member) bool {
	verdict, _ := c.DataVerdict(m)
	return (verdict == VerdictLost || verdict == VerdictEmpty) && (m.Agent != nil || m.VolumeLossEvidence != "")
}
