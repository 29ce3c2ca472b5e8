package drill

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// refuseRequest returns why the pending request cannot begin a drill. It is empty if it can, or if there is none.
func (o Observation) refuseRequest() (none message.Message) {
	switch schedule := o.Drill.Schedule; {
	case o.Request == "":
		return none
	case !v1alpha1.IsDrillRequest(o.Request):
		return message.Newf("The annotation %s of a schedule must have the form Drill@TIME, such as Drill@2026-01-31T12:00:00Z", v1alpha1.AnnotationRequest)
	case !o.Enabled:
		return message.New("The schedule has no spec.drill, which has the settings of a drill", advice.AddDrill.With("schedule", schedule))
	case !o.SpecError.IsEmpty():
		return o.SpecError
	case o.Drill.Suspended:
		return message.New("spec.suspend is true, so no drill is made", advice.ResumeSchedule.With("schedule", schedule))
	case !o.Cluster.Found:
		return o.describeMissingCluster()
	case !timetable.HasVerified(o.Backups):
		return message.New("The schedule's store has no verified backup of this cluster", advice.MakeNewBackup.With("store", o.StoreName))
	default:
		return o.CreateError
	}
}

// findExtraCause returns why a drill begins now although none is scheduled, or "". A repeated drill waits for the backup that
// follows a change of the store, because an earlier one may lack the new keys, or be on another server.
func (o Observation) findExtraCause() string {
	switch {
	case o.Request != "":
		return "A drill was requested."
	case o.LastOutdated && !o.AwaitsStore && !o.Drill.Suspended:
		return "The store, its keys, spec.bootstrap or the timeline has changed since the last drill."
	default:
		return ""
	}
}
