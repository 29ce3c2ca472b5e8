package state

import (
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// AgentAdvice returns the advice that the member's agent has named, with the operator's own values. A name that no agent
// has a reason to send gives none.
func (m Member) AgentAdvice(name string) []advice.Advice {
	switch name {
	case advice.CheckDisk.Name, advice.FixVolumePermission.Name, advice.UnlockVolume.Name, advice.ReturnVolume.Name, advice.ReinstallQuorate.Name,
		advice.RemoveV2Data.Name, advice.ChangeVersion.Name, advice.UseCopy.Name:
		return []advice.Advice{advice.Lookup(name).With("pod", m.Name)}
	case advice.CorrectSpec.Name:
		return []advice.Advice{advice.CorrectSpec.With("field", "spec.etcd")}
	case advice.RestartPod.Name:
		return []advice.Advice{advice.ShowMemberLog.With("pod", m.Name), m.RestartAdvice()}
	case advice.ExpandVolumes.Name:
		return m.FullVolumeAdvice()
	case advice.DiscardVolume.Name:
		return []advice.Advice{advice.UseCopy, WithVolumesOf(advice.DiscardVolume, m).Proven()}
	case advice.RenameCluster.Name:
		return []advice.Advice{advice.RenameCluster, WithVolumesOf(advice.DiscardVolume, m).Proven()}
	default:
		return nil
	}
}

// RestartAdvice advises deleting the pod, unless its data would be lost with it.
func (m Member) RestartAdvice() advice.Advice {
	return advice.RestartPod.With("pod", m.Name).If(!LosesVolumeWithPod(m))
}

// FullVolumeAdvice advises a volume of twice the size, if it can be expanded.
func (m Member) FullVolumeAdvice() []advice.Advice {
	if m.PVC == nil || !m.PVC.Expandable {
		return []advice.Advice{advice.FreeNodeDisk}
	}
	return []advice.Advice{advice.ExpandVolumes.With("size", FormatQuantity(2*m.PVC.SizeBytes)), advice.FreeNodeDisk}
}

// WithVolumesOf fills in the pods and the PVCs of members. It returns no advice if none has a PVC.
func WithVolumesOf(a advice.Advice, members ...Member) advice.Advice {
	members = list.Filter(members, HasPVC)
	return a.With("pods", list.Join(MemberNames(members)), "pvcs", list.Join(PVCNames(members))).If(len(members) > 0)
}
