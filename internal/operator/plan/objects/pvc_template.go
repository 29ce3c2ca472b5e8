package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// updateClaimTemplate recreates the StatefulSet, without stopping its pods, if its immutable volume claim template
// differs from the spec. It does not run while the pod template is outdated, so that it cannot apply a spec change
// that was rejected.
func updateClaimTemplate(p *planner) *Decision {
	if !p.IsFormed() || p.ClaimTemplateDiff == "" || p.StatefulSetReplicas == state.NoStatefulSet || p.Template.Changes.Any() {
		return nil
	}
	if p.IsOverridden(state.KindStatefulSet) {
		return nil // The StatefulSet might not come back.
	}
	if p.isAnyVolumeExpanding() && !p.hasPVCOfOtherClass() {
		return nil // The default quota depends on the volume size, so the volumes must expand first.
	}
	if slices.ContainsFunc(p.Members, p.shouldExpandPVC) && !p.hasPVCOfOtherClass() {
		return nil // The larger size was rejected, so a new member would get no volume at all.
	}
	return act(action.RecreateStatefulSet{Optional: true}, reason.UpdatingObjects,
		fmt.Sprintf("Recreating the StatefulSet, without restarting its pods, so that new volumes follow the spec: %s.", p.ClaimTemplateDiff))
}

// hasPVCOfOtherClass reports whether a PVC's StorageClass differs from the spec. Moving to another class is also the
// fix for volumes that fail to expand.
func (p *planner) hasPVCOfOtherClass() bool {
	return slices.ContainsFunc(p.Members, func(m state.Member) bool { return m.PVC != nil && !p.AcceptsStorageClass(m.PVC.StorageClass) })
}

// reportOutdatedClaimTemplate reports that new volumes do not match the spec, because the API server rejects the
// recreation of the StatefulSet.
func reportOutdatedClaimTemplate(p *planner) *Decision {
	if p.ClaimTemplateDiff == "" {
		return nil
	}
	return p.reportRejection(action.RecreateStatefulSet{},
		fmt.Sprintf("The StatefulSet cannot be recreated, so new volumes do not follow the spec (%s)", p.ClaimTemplateDiff))
}
