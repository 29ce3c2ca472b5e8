package plan

import (
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreProgressOf returns the progress of observation.RestoreRequest, which must not be complete.
func RestoreProgressOf(desired state.Desired, observation state.Observation) decision.RestoreProgress {
	c := state.NewCluster(desired, observation)
	switch record := c.Record.Restore; {
	case !record.InProgress():
		return decision.RestoreProgress{Step: "Checking"}
	case c.Record.Epoch < record.Epoch, record.FromSurvivor && record.ChosenSurvivor == 0:
		return decision.RestoreProgress{Step: "Stopping"}
	case c.HasQuorumAs(c.FollowRecoveries(c.Record.ClusterID).ID), c.HasQuorum(): // The status may not have the survivor's ID yet.
		return decision.RestoreProgress{Step: "Starting", Percent: min(100, 100*c.CountHealthyVoters()/c.Replicas)}
	case !record.FromSurvivor && c.Record.Bootstrap != nil:
		return decision.RestoreProgress{Step: "Starting"}
	default:
		return decision.RestoreProgress{Step: "Restoring", Copy: c.SlowestUpload()}
	}
}
