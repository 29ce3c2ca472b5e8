package schedule

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// WriteStatus sets the fields about the last, the running and the next backup. Recorded times outlive the backups that they refer to.
func (p *Part) WriteStatus(out *scope.Status) {
	o := p.Observation
	out.Record.ObservedSchedule, out.NextScheduleTime = scope.RecordTiming(p.timing), scope.TimeOrNil(p.Decision.NextRun)

	out.Active = o.RunningBackups()
	slices.Sort(out.Active)
	out.Active = out.Active[:min(len(out.Active), maxActiveBackups)]

	p.syncLastBackup(out)
	hasMade := p.Made.Action == Make
	if hasMade {
		out.LastScheduleTime, out.LastBackup = scope.TimeOrNil(p.Made.Slot), p.Made.Backup
	}
	if isFirstRecord := o.LastInputs.Store == "" && !o.isUncovered(); hasMade || isFirstRecord {
		out.Record.LastBackupInputs = o.Inputs
	}

	for _, b := range p.Scope.Backups {
		if completedAt := b.Status.CompletionTime; completedAt != nil && (out.LastSuccessfulTime == nil || out.LastSuccessfulTime.Before(completedAt)) {
			out.LastSuccessfulTime = completedAt.DeepCopy()
		}
	}
}

// syncLastBackup sets the last backup in out from the existing EtcdBackups. The reconcile that created one may have
// been interrupted, or lost the response, before it could record it. Backups of an earlier schedule with the same name
// are ignored. An outdated backup is cleared, so that its run is repeated.
func (p *Part) syncLastBackup(out *scope.Status) {
	s := p.Scope.Schedule
	if p.Observation.IsOutdated(out.LastBackup) {
		out.LastScheduleTime, out.LastBackup = nil, ""
	}
	for _, b := range p.Scope.Backups {
		slot, ok := timetable.SlotOf(s.Name, b.Name)
		if !ok || b.Status.ScheduleName == "" || b.CreationTimestamp.Before(&s.CreationTimestamp) || p.Observation.IsOutdated(b.Name) {
			continue
		}
		if out.LastScheduleTime == nil || slot.After(out.LastScheduleTime.Time) {
			out.LastScheduleTime, out.LastBackup = scope.TimeOrNil(slot), b.Name
		}
	}
}

// maxActiveBackups is the API server's limit for status.active. Users can exceed it by giving more backups the
// schedule's label.
const maxActiveBackups = 16
