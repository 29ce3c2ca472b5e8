package objects

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// UpdateCommonMetadata writes spec.commonMetadata to the PVCs and Secrets. It comes before the rules that annotate
// PVCs, because a policy may reject every write to a PVC that lacks a label.
func UpdateCommonMetadata(c *state.Cluster) *decision.Decision {
	if len(c.PVCsToLabel)+len(c.SecretsToLabel) == 0 {
		return nil
	}
	return decision.Act(action.UpdateMetadata{PVCs: slices.Sorted(slices.Values(c.PVCsToLabel)), Secrets: c.SecretsToLabel}, reason.UpdatingObjects,
		"Updating the labels and annotations of PVCs and Secrets to match spec.commonMetadata.")
}

// ReportOutdatedMetadata reports that the API server rejects spec.commonMetadata on a PVC or Secret.
func ReportOutdatedMetadata(c *state.Cluster) *decision.Decision {
	if len(c.PVCsToLabel)+len(c.SecretsToLabel) == 0 {
		return nil
	}
	return decision.ReportRejection(c, action.UpdateMetadata{}, "Not all PVCs and Secrets can get spec.commonMetadata")
}
