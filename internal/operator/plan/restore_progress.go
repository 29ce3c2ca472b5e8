package plan

import "github.com/quorate/quorate/internal/operator/plan/state"

// RestoreProgress is the step of an EtcdRestore, as its status.progress shows it.
type RestoreProgress struct {
	Step    string
	Percent int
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
		percent, _ := CopyProgress(p.Members)
		return RestoreProgress{Step: "Restoring", Percent: percent}
	}
}

// CopyProgress returns how much of the snapshot the slowest member has received. size is zero if that is unknown.
func CopyProgress(members []state.Member) (percent int, size int64) {
	for _, m := range members {
		if m.Agent == nil || m.Agent.Snapshot == nil || m.Agent.Snapshot.Size <= 0 {
			continue
		}
		snapshot := m.Agent.Snapshot
		if received := int(min(100, max(0, snapshot.Received*100/snapshot.Size))); size == 0 || received < percent {
			percent, size = received, snapshot.Size
		}
	}
	return percent, size
}
