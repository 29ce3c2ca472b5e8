package objects

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportNearlyFullVolumes asks for more space. The members reject and accept writes without the operator.
func ReportNearlyFullVolumes(c *state.Cluster) *decision.Decision {
	names := c.NamesOnNearlyFullVolumes()
	if len(names) == 0 {
		return nil
	}
	m, _ := list.First(c.Members, func(m state.Member) bool { return m.Name == names[0] })
	return decision.Blocked(reason.VolumeNearlyFull, fmt.Sprintf("etcd rejects large writes, because the volume of %s is nearly full. "+
		"It accepts them again as soon as there is space", list.Join(names)), adviseLargerVolumes(m)).Advise(m.FullVolumeAdvice()...)
}

// adviseLargerVolumes returns no advice if the volume can be expanded, or if its file system is much larger than its PVC. The volume is
// then a directory on a shared disk, and a larger PVC would get no more space.
func adviseLargerVolumes(m state.Member) advice.Advice {
	if m.PVC == nil || m.PVC.Expandable || m.Agent.Etcd.VolumeSize > 2*m.PVC.SizeBytes {
		return advice.Advice{}
	}
	return advice.MoveToLargerVolumes.With("size", state.FormatQuantity(2*m.PVC.SizeBytes), "quota", "", "memory", "")
}
