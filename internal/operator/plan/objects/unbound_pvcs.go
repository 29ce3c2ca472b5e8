package objects

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecreateUnboundPVCs applies a corrected spec.storage to a cluster that cannot form because it gets no volumes. It
// recreates the StatefulSet, and then the PVCs that are older than it. Comparing a PVC with the spec instead would
// delete it forever if an admission policy changes it.
func RecreateUnboundPVCs(c *state.Cluster) *decision.Decision {
	if c.WasFormed() || c.Record.Restore.InProgress() || c.StatefulSetReplicas == state.NoStatefulSet {
		return nil
	}
	stuck := list.Filter(c.InitialMembers(), func(m state.Member) bool {
		return m.Problem != nil && !m.Problem.Transient && (m.PVC == nil || m.PVC.NeverBound && !m.PVC.Deleting)
	})
	if len(stuck) > 0 && c.PVCTemplateDiff != "" {
		recreate := action.RecreateStatefulSet{Optional: true}
		switch failure := c.RejectedActions[action.Describe(recreate).Name]; {
		case !failure.Failed():
			return decision.Act(recreate, reason.Creating, fmt.Sprintf("Recreating the StatefulSet, so that new volumes follow the spec: %s.", c.PVCTemplateDiff))
		case failure.Cause != state.CauseOverridden: // An overridden template is as close to the spec as it can be.
			return ReportOutdatedPVCTemplate(c)
		}
	}
	m, found := list.First(stuck, func(m state.Member) bool { return m.PVC != nil && m.PVC.PredatesStatefulSet })
	if !found {
		return nil
	}
	return decision.Act(action.DeleteUnboundClaim{Name: m.Name}, reason.Creating,
		fmt.Sprintf("PVC %q never got a volume. Creating it again from the current spec.storage.", m.PVC.Name))
}
