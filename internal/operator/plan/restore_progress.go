package plan

import (
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreProgress is the step of an EtcdRestore, as its status.progress shows it.
type RestoreProgress struct {
	Step string
	// Percent is set for the step Starting, and Copy for the step Restoring.
	Percent int
	Copy    memberapi.Transfer
}

// RestoreProgressOf returns the progress of observation.RestoreRequest, which must not be complete.
func RestoreProgressOf(desired state.Desired, observation state.Observation) RestoreProgress {
	p := newPlanner(desired, observation)
	switch record := p.Record.Restore; {
	case !record.InProgress():
		return RestoreProgress{Step: "Checking"}
	case p.Record.Epoch < record.Epoch, record.FromSurvivor && record.ChosenSurvivor == 0:
		return RestoreProgress{Step: "Stopping"}
	case p.HasQuorum():
		return RestoreProgress{Step: "Starting", Percent: min(100, 100*p.CountHealthyVoters()/p.Replicas)}
	case !record.FromSurvivor && p.Record.Bootstrap != nil:
		return RestoreProgress{Step: "Starting"}
	default:
		return RestoreProgress{Step: "Restoring", Copy: p.SlowestUpload()}
	}
}
