package objects

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// UpdatePVCTemplate recreates the StatefulSet, without stopping its pods, if its immutable volume claim template
// differs from the spec. It does not run while the pod template is outdated, so that it cannot apply a spec change
// that was rejected.
func UpdatePVCTemplate(c *state.Cluster) *decision.Decision {
	if !c.IsFormed() || c.PVCTemplateDiff == "" || c.StatefulSetReplicas == state.NoStatefulSet || c.Template.Changes.Any() {
		return nil
	}
	if c.IsOverridden(state.KindStatefulSet) {
		return nil // The StatefulSet might not come back.
	}
	if isAnyVolumeExpanding(c) && !hasPVCOfOtherClass(c) {
		return nil // The default quota depends on the volume size, so the volumes must expand first.
	}
	if slices.ContainsFunc(c.Members, func(m state.Member) bool { return shouldExpandPVC(c, m) }) && !hasPVCOfOtherClass(c) {
		return nil // The larger size was rejected, so a new member would get no volume at all.
	}
	return decision.Act(action.RecreateStatefulSet{Optional: true}, reason.UpdatingObjects,
		fmt.Sprintf("Recreating the StatefulSet, without restarting its pods, so that new volumes follow the spec: %s.", c.PVCTemplateDiff))
}

// hasPVCOfOtherClass reports whether a PVC's StorageClass differs from the spec. Moving to another class is also the
// fix for volumes that fail to expand.
func hasPVCOfOtherClass(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.PVC != nil && !c.AcceptsStorageClass(m.PVC.StorageClass) })
}

// ReportOutdatedPVCTemplate reports that new volumes do not match the spec, because the API server rejects the
// recreation of the StatefulSet.
func ReportOutdatedPVCTemplate(c *state.Cluster) *decision.Decision {
	if c.PVCTemplateDiff == "" {
		return nil
	}
	return decision.ReportRejection(c, action.RecreateStatefulSet{},
		fmt.Sprintf("The StatefulSet cannot be recreated, so new volumes do not follow the spec (%s)", c.PVCTemplateDiff))
}
