package schedule

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// Next returns the next action and the status of an EtcdBackupSchedule. It is a pure function.
func Next(o Observation, now time.Time) Decision {
	if o.Pause() != summary.NotPaused {
		return o.reportPause()
	}

	d := o.createIfDue(now)
	if d.Action == Make && !o.CreateError.IsEmpty() {
		d = reportNotScheduled(reason.BackupRefused, o.CreateError.Note("Quorate tries again"))
		d.RequeueAfter = time.Minute
	}
	if p := o.TemplateProblem; p != nil { // A due backup is still created. It starts as soon as the problem is fixed.
		d.Scheduled, d.Warn, d.Reason, d.Message = false, true, p.Reason, p.Message.Note("Backups are made once that is fixed")
	}

	if d.Action == None {
		o.dropOutdated(&d)
	}
	return d
}

// reportPause explains why no backup is made.
func (o Observation) reportPause() Decision {
	switch cluster := o.Cluster.Name; o.Pause() {
	case summary.InvalidSpec:
		return reportNotScheduled(reason.BadSchedule, o.SpecError.Note("No backup is made until that is fixed"))
	case summary.Suspended:
		return Decision{Reason: reason.Suspended,
			Message: message.New("spec.suspend is true, so no backup is made or deleted", advice.ResumeSchedule.With("schedule", o.Timing.Schedule))}
	case summary.NoCluster:
		intended := o.Cluster.IntendedName
		correct := advice.ApplyWithRightName.With("kind", "EtcdBackupSchedule", "name", o.Timing.Schedule, "store", "").Suggest("rightCluster", intended)
		return reportNotScheduled(reason.ClusterNotFound,
			message.New(message.Absence("EtcdCluster", cluster, intended), correct, advice.CreateSourceCluster).Note("No backup is made or deleted"))
	case summary.ClusterUnformed:
		return reportNotScheduled(reason.ClusterNotReady, message.Newf("EtcdCluster %q is not formed yet. Backups are made once it is", cluster))
	case summary.DataInDoubt:
		return reportNotScheduled(reason.DataCheckFailed, message.Newf("EtcdCluster %q may not have its newest data, so no backup is made or deleted. "+
			"The schedule resumes once that is resolved", cluster).Advise(advice.ShowStatus))
	case summary.ClusterFenced:
		return reportNotScheduled(reason.ClusterNotReady,
			message.Newf("A move has stopped the writes of EtcdCluster %q. Backups are made once it accepts writes", cluster))
	case summary.Hibernated:
		if p := o.TemplateProblem; p != nil { // A disaster would need the store and its keys.
			return reportNotScheduled(p.Reason, p.Message.Note("Until that is fixed, the backups may be unusable"))
		}
		if o.Cluster.MovedAway {
			return reportNotScheduled(reason.ClusterNotReady,
				message.Newf("A move to another cluster has stopped EtcdCluster %q", cluster).Advise(advice.ShowStatus))
		}
		return reportNotScheduled(reason.ClusterNotReady,
			message.Newf("EtcdCluster %q is hibernated. Backups are made once it wakes", cluster).Advise(advice.Wake))
	case summary.NoStore:
		return reportNotScheduled(o.StoreProblem.Reason, o.StoreProblem.Message.Note("Backups are made once that is fixed"))
	default:
		return Decision{}
	}
}

// createIfDue decides to create a backup if a slot is due, or if earlier backups no longer cover the cluster.
func (o Observation) createIfDue(now time.Time) Decision {
	state := timetable.State{Created: o.Created, EffectiveSince: o.EffectiveSince, StartedSlots: o.StartedSlots, Running: o.RunningBackups()}
	s := timetable.Next(o.Timing, state, now)
	d := Decision{
		Scheduled: true, Reason: s.Reason, Message: message.New(s.Message), NextRun: s.NextRun, RequeueAfter: s.RequeueAfter,
		Warn: s.Reason == reason.Missed,
	}
	// The jitter is subtracted so that no slot counts as started before it is due.
	current := now.Add(-timetable.Offset(o.Timing.UID, o.Timing.Jitter)).Truncate(time.Minute)
	var slots []time.Time
	switch {
	case o.Archive.Delay:
		return d
	case s.Outcome == timetable.Run:
		d.ActionReason, d.ActionMessage = d.Reason, d.Message
		if current.Sub(s.Slot) <= timetable.MaxStartDelay/2 { // The name of a late run states the current time.
			slots = append(slots, s.Slot)
		}
	case o.isUncovered() && len(state.Running) == 0:
		d.ActionReason, d.ActionMessage = reason.StoreOrTimelineChanged,
			message.New("A backup is made at once, because the cluster has a new timeline or its store has changed")
	case o.Archive.BaseDue && len(state.Running) == 0:
		d.ActionReason, d.ActionMessage = reason.ArchiveBase, message.New("A backup is made at once, because the archive needs a base")
	default:
		return d
	}
	for lead := time.Duration(0); lead <= timetable.MaxNameLead; lead += time.Minute {
		slots = append(slots, current.Add(lead))
	}
	for _, slot := range slots {
		if !slices.ContainsFunc(o.StartedSlots, slot.Equal) && !slices.ContainsFunc(o.TakenSlots, slot.Equal) {
			d.Action, d.Backup, d.Slot = Make, timetable.Name(o.Timing.Schedule, slot), slot
			return d
		}
	}
	d.Warn, d.RequeueAfter, d.ActionReason, d.ActionMessage = true, time.Minute, "", message.Message{}
	d.Message = message.New("A backup is due, but other EtcdBackups have its name and those of the next minutes. It is made once a name is free")
	return d
}

// dropOutdated deletes a backup that waits for an object that the template no longer names. Its store is immutable, so
// it would block all later backups. It is removed from the status first, so that its slot is due again.
func (o Observation) dropOutdated(d *Decision) {
	for _, b := range summary.ExcludeDeleting(o.Backups) {
		switch {
		case !b.Outdated:
		case b.Name == o.LastBackup:
			d.RequeueAfter = time.Second
		case b.State == retention.Failed:
			d.Action, d.Backup, d.ActionReason = Delete, b.Name, reason.Retention
			d.ActionMessage = message.Newf("EtcdBackup %q is deleted: it could not begin near the time in its name. It has no data.", b.Name)
		default:
			d.Action, d.Backup, d.ActionReason = Delete, b.Name, reason.TemplateChanged
			d.ActionMessage = message.Newf("EtcdBackup %q is deleted: it could not begin, and spec.template or the store has changed since. It has no data.", b.Name)
		}
	}
}

func reportNotScheduled(why reason.Reason, m message.Message) Decision {
	return Decision{Reason: why, Message: m, Warn: true}
}
