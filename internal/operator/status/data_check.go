package status

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// summarizeDataCheck returns status.record.dataCheck, by which backups and schedules learn of a cold start.
func summarizeDataCheck(c *state.Cluster) v1alpha1.DataCheck {
	// A store that refuses the question may do so forever, and must not stop retention for that long.
	problem := c.StoreCheck.Problem
	mayAnswer := problem == nil || backupformat.Reason(problem.Reason).IsOutage()

	switch {
	case c.HasFinding():
		return v1alpha1.DataCheckFailed
	case c.IsCold():
		return v1alpha1.DataCheckPending
	case c.AwaitsStore() && mayAnswer:
		return v1alpha1.DataCheckStoreSilent
	}
	return ""
}
