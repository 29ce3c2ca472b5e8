package scheduleplan

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// deletionGracePeriod is how long the deletion of a backup's data may take before it is reported and retention
// continues with the next backup.
const deletionGracePeriod = 10 * time.Minute

// MaxStartDelay is how long after the time in its name, apart from jitter, a scheduled backup may start.
const MaxStartDelay = time.Hour

// MaxNameLead is how far in the future the time in the name of a scheduled backup may be, if earlier names are taken.
const MaxNameLead = 5 * time.Minute

// Next returns the next action and the status of an EtcdBackupSchedule. It is a pure function. A due backup is created
// before expired ones are deleted. Without a running cluster, nothing is created or deleted, because the backups may
// be the only copy of its data.
func Next(o Observation, now time.Time) Decision {
	c := o.Cluster
	switch {
	case o.Deleting:
		return Decision{}
	case !o.SpecError.IsEmpty():
		return reportNotScheduled(reason.BadSchedule, o.SpecError.Note("No backup is made until that is fixed"))
	case o.Schedule.Suspended:
		return Decision{Reason: reason.Suspended,
			Message: message.New("spec.suspend is true, so no backup is made or deleted", advice.ResumeSchedule.With("schedule", o.Schedule.Schedule))}
	case !c.Found:
		return reportNotScheduled(reason.ClusterNotFound,
			message.Newf("There is no EtcdCluster %q in this namespace, so no backup is made or deleted", c.Name).
				Advise(advice.ApplyWithRightName.With("kind", "EtcdBackupSchedule", "field", "spec.clusterName"), advice.CreateSourceCluster))
	case !c.Formed:
		return reportNotScheduled(reason.ClusterNotReady, message.Newf("EtcdCluster %q is not formed yet. Backups are made once it is", c.Name))
	case c.HasFinding:
		return reportNotScheduled(reason.DataCheckFailed, message.Newf("EtcdCluster %q may not have its newest data, so no backup is made or deleted. "+
			"The schedule resumes once that is resolved", c.Name).Advise(advice.ShowStatus))
	case c.Fenced:
		return reportNotScheduled(reason.ClusterNotReady,
			message.Newf("A move has stopped the writes of EtcdCluster %q. Backups are made once it accepts writes", c.Name))
	case c.Hibernated:
		return o.planHibernated(now)
	case o.StoreProblem != nil:
		return reportNotScheduled(o.StoreProblem.Reason, o.StoreProblem.Message.Note("Backups are made once that is fixed"))
	}
	d := o.createIfDue(now)
	if d.Action == Make && !o.CreateError.IsEmpty() { // Retention continues, because it may free the exhausted quota.
		d = reportNotScheduled(reason.BackupRefused, o.CreateError.Note("Quorate tries again"))
		d.RequeueAfter = time.Minute
	}
	if p := o.TemplateProblem; p != nil { // A due backup is still created. It starts as soon as the problem is fixed.
		d.Scheduled, d.Warn, d.Reason, d.Message = false, true, p.Reason, p.Message.Note("Backups are made once that is fixed")
	}
	if d.Action == None {
		o.dropOutdated(&d)
	}
	if c.IsUnchecked { // An old backup may turn out to be the only one with the newest data.
		d.Message = d.Message.Note("Retention waits until the cluster's data is compared with its store")
	} else if d.Action == None {
		o.pruneExpired(&d, now)
	}
	if d.Action == None {
		o.checkStore(&d, now)
	}
	return d
}

// planHibernated makes and deletes no backup. It still checks the store and its keys, because a disaster would need them.
func (o Observation) planHibernated(now time.Time) Decision {
	if p := o.TemplateProblem; p != nil {
		return reportNotScheduled(p.Reason, p.Message.Note("Until that is fixed, the backups may be unusable"))
	}
	d := reportNotScheduled(reason.ClusterNotReady,
		message.Newf("EtcdCluster %q is hibernated. Backups are made once it wakes", o.Cluster.Name).Advise(advice.Wake))
	if o.StoreCheck.ChecksRecovery {
		o.checkStore(&d, now)
	}
	return d
}

// createIfDue decides to create a backup if a slot is due, or if earlier backups no longer cover the cluster.
func (o Observation) createIfDue(now time.Time) Decision {
	state := timetable.State{Created: o.Created, EffectiveSince: o.EffectiveSince, StartedSlots: o.StartedSlots, Running: o.RunningBackups()}
	s := timetable.Next(o.Schedule, state, now)
	d := Decision{
		Scheduled: true, Reason: s.Reason, Message: message.New(s.Message), NextRun: s.NextRun, RequeueAfter: s.RequeueAfter,
		Warn: s.Reason == reason.Missed,
	}
	// The jitter is subtracted so that no slot counts as started before it is due.
	current := now.Add(-timetable.Offset(o.Schedule.UID, o.Schedule.Jitter)).Truncate(time.Minute)
	var slots []time.Time
	switch {
	case o.Archive.Delay:
		return d
	case s.Outcome == timetable.Run:
		d.ActionReason, d.ActionMessage = d.Reason, d.Message
		if current.Sub(s.Slot) <= MaxStartDelay/2 { // The name of a late run states the current time.
			slots = append(slots, s.Slot)
		}
	case o.ScopeChanged && len(state.Running) == 0:
		d.ActionReason, d.ActionMessage = reason.StoreOrTimelineChanged,
			message.New("A backup is made at once, because the cluster has a new timeline or its store has changed")
	case o.Archive.BaseDue && len(state.Running) == 0:
		d.ActionReason, d.ActionMessage = reason.ArchiveBase, message.New("A backup is made at once, because the archive needs a base")
	default:
		return d
	}
	for lead := time.Duration(0); lead <= MaxNameLead; lead += time.Minute {
		slots = append(slots, current.Add(lead))
	}
	for _, slot := range slots {
		if !slices.ContainsFunc(o.StartedSlots, slot.Equal) && !slices.ContainsFunc(o.TakenSlots, slot.Equal) {
			d.Action, d.Backup, d.Slot = Make, timetable.Name(o.Schedule.Schedule, slot), slot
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
	for _, b := range excludeDeleting(o.Backups) {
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

// pruneExpired deletes the oldest backup that no rule keeps. Backups are deleted one at a time, because each deletion
// runs a Job. A stuck deletion delays the next one only for deletionGracePeriod.
func (o Observation) pruneExpired(d *Decision, now time.Time) {
	var stuck []Backup
	for _, b := range o.Backups {
		if b.IsDeletionActive(now) {
			d.RequeueAfter = min(d.RequeueAfter, max(b.DeletingSince.Add(deletionGracePeriod).Sub(now), time.Second))
			return
		}
		if !b.DeletingSince.IsZero() {
			stuck = append(stuck, b)
		}
	}
	if len(stuck) > 0 {
		first := slices.MinFunc(stuck, func(a, b Backup) int { return strings.Compare(a.Name, b.Name) })
		d.Warn = true
		d.Message = d.Message.Note(fmt.Sprintf("EtcdBackup %q is being deleted since %s, but its data is still there. See its condition DataDeleted",
			first.Name, formatTime(first.DeletingSince)))
	}
	if len(stuck) > 1 {
		d.Message = d.Message.Note(fmt.Sprintf("%d deletions are stuck in all", len(stuck)))
	}
	backups := o.excludeExempt(d)
	candidates := make([]retention.Backup, 0, len(backups))
	retainData := map[string]bool{}
	for _, b := range backups {
		candidates = append(candidates, b.Backup)
		retainData[b.Name] = b.RetainData
	}
	if o.Archive.KeepBases {
		o.Policy.ArchiveFor = math.MaxInt64
	}
	for _, v := range retention.Evaluate(candidates, o.Policy, now) {
		if !v.Delete || slices.Contains(o.BackupsInUse, v.Backup.Name) {
			continue
		}
		d.Action, d.Backup, d.ActionReason = Delete, v.Backup.Name, reason.Retention
		d.ActionMessage = message.Newf("EtcdBackup %q is deleted: %s.", v.Backup.Name, v.Reason)
		if retainData[v.Backup.Name] {
			d.ActionMessage = d.ActionMessage.Note("Its whenExpired is Retain: the data stays in the store")
		}
	}
}

// excludeExempt returns the backups to which retention applies, and mentions the exempt ones in the message.
func (o Observation) excludeExempt(d *Decision) []Backup {
	backups := excludeDeleting(o.Backups)
	total, canAdopt := len(backups), slices.ContainsFunc(backups, func(b Backup) bool { return b.isExempt() && !b.OtherLineage })
	backups = slices.DeleteFunc(backups, Backup.isExempt)
	if n := total - len(backups); n > 0 {
		d.Message = d.Message.Note(fmt.Sprintf("Retention skips backups that are inherited or of another cluster (%d)", n)).
			Advise(advice.AdoptBackups.Proven().If(canAdopt))
	}
	return backups
}

func reportNotScheduled(why reason.Reason, m message.Message) Decision {
	return Decision{Reason: why, Message: m, Warn: true}
}

func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }
