package plan

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// updateCommonMetadata writes spec.commonMetadata to the PVCs and Secrets. It comes before the rules that annotate
// PVCs, because a policy may reject every write to a PVC that lacks a label.
func updateCommonMetadata(p *planner) *Decision {
	if len(p.PVCsToLabel)+len(p.SecretsToLabel) == 0 {
		return nil
	}
	return act(action.UpdateMetadata{PVCs: slices.Sorted(slices.Values(p.PVCsToLabel)), Secrets: p.SecretsToLabel}, reason.UpdatingObjects,
		"Updating the labels and annotations of PVCs and Secrets to match spec.commonMetadata.")
}

// reportOutdatedMetadata reports that the API server rejects spec.commonMetadata on a PVC or Secret.
func reportOutdatedMetadata(p *planner) *Decision {
	if len(p.PVCsToLabel)+len(p.SecretsToLabel) == 0 {
		return nil
	}
	return p.reportRejection(action.UpdateMetadata{}, "Not all PVCs and Secrets can get spec.commonMetadata")
}
