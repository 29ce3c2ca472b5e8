package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// updateClaimTemplate makes the StatefulSet anew, around its running pods, when its claim
// template is not what the spec asks for: Kubernetes cannot change it. Not while
// the pods' template does not follow the spec: what was refused stays so.
func updateClaimTemplate(w *planner) *Decision {
	if !w.IsFormed() || w.ClaimTemplateDiff == "" || w.Pods == state.NoStatefulSet || w.Template.Changes.Any() {
		return nil
	}
	if w.growing() && !w.onOtherClass() {
		return nil // the default quota follows the volumes: the template comes after them
	}
	if slices.ContainsFunc(w.Members, w.expandable) && !w.onOtherClass() {
		return nil // larger volumes were refused: a new member would get none at all
	}
	return act(action.RecreateStatefulSet{Optional: true}, reason.ExpandingVolumes, fmt.Sprintf("Recreating the StatefulSet, without restarting its pods, so that new volumes follow the spec: %s.", w.ClaimTemplateDiff))
}

// onOtherClass reports whether a claim is of another StorageClass than the spec
// names: moving away is also the way out for volumes that fail to grow.
func (w *planner) onOtherClass() bool {
	return w.StorageClass != "" && slices.ContainsFunc(w.Members, func(m state.Member) bool { return m.Claim != nil && m.Claim.Class != w.StorageClass })
}

// reportOutdatedClaimTemplate says why new volumes do not follow the spec.
func reportOutdatedClaimTemplate(w *planner) *Decision {
	if w.ClaimTemplateDiff == "" {
		return nil
	}
	return w.refusal(action.RecreateStatefulSet{}, fmt.Sprintf("The StatefulSet cannot be recreated, so new volumes do not follow the spec (%s)", w.ClaimTemplateDiff))
}
