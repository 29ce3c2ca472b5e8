package prune

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// Report is the condition RetentionApplied. Its reason is empty if the schedule keeps everything. It changes only when the state does.
type Report struct {
	Reason  reason.Reason
	Message message.Message
	// HasExpired is true if there are backups that a user could delete at once.
	HasExpired bool
}

// IsWarning reports whether the state needs the user's attention.
func (r Report) IsWarning() bool { return r.Reason != "" && r.Reason != reason.RetentionApplied }

// Describe returns what retention is about to delete, or why it cannot. It is a pure function.
func Describe(o Observation, now time.Time) Report {
	p := planner{o, o.judgeExpiry(now), now}
	r := p.findWarning()
	if r.Reason == "" && !o.Policy.HasRules() {
		return r
	}

	r.Reason, r.HasExpired = cmp.Or(r.Reason, reason.RetentionApplied), len(p.expired) > 0
	if r.Reason != reason.MassDeletionPending {
		r.Message = r.Message.Join(p.describeExpired().AsNote())
	}
	r.Message = r.Message.Join(p.describeSkipped())
	return r
}

// findWarning returns the first problem, or the zero value. A loss that can still be prevented comes first.
func (p planner) findWarning() Report {
	if m := p.describeMassDeletion(); !m.IsEmpty() {
		return Report{Reason: reason.MassDeletionPending, Message: m}
	}

	if p.isKeepWithinTooShort(p.Policy) {
		return Report{Reason: reason.KeepWithinTooShort, Message: message.Newf("spec.retention.keepWithin is %s, which is shorter than the time between "+
			"two backups. It could keep only the newest one, so it is ignored, and all are kept. The unit m means minutes",
			retention.FormatDuration(p.Policy.KeepWithin)).Advise(advice.CorrectKeepWithin.With("schedule", p.Timing.Schedule))}
	}

	if _, isValid := p.parseDeleteUntil(p.now); !isValid {
		return Report{Reason: reason.BadDeletionTime, Message: message.New("The annotation etcd.quorate.dev/delete-expired-until is ignored, " +
			"because it is no time such as 2026-11-28T03:00:00Z, or is more than a day ahead")}
	}

	if m := p.describeBlockedDeletion(); !m.IsEmpty() {
		return Report{Reason: reason.DeletionBlocked, Message: m}
	}
	return Report{}
}

func findFirstDeletion(marked []summary.Backup) time.Time {
	return slices.MinFunc(marked, func(a, b summary.Backup) int { return a.DeletionTime.Compare(b.DeletionTime) }).DeletionTime
}

// describeBlockedDeletion explains why due backups stay in a store, or is empty.
func (p planner) describeBlockedDeletion() message.Message {
	for _, s := range p.Stores {
		due, cause := p.dueIn(s), s.Problem.Join(p.CreateError)
		if s.Job != nil {
			cause = s.Job.Problem
		}
		if len(due) > 0 && !cause.IsEmpty() {
			return message.Newf("Retention cannot delete %s from %s", describeBackups(namesOf(due)), s.URL).Join(cause)
		}
	}
	return message.Message{}
}

func (p planner) describeExpired() (m message.Message) {
	switch {
	case p.Pause() != summary.NotPaused:
		m = message.New("Retention is paused with the schedule")
	case p.Cluster.IsUnchecked:
		m = message.New("Retention waits until the cluster's data is compared with its store")
	}

	marked := filter(p.expired, isMarked)
	switch {
	case len(marked) == 0 && m.IsEmpty():
		return message.New("No backup has expired")
	case len(marked) == 0:
		return m
	}

	m = m.Note("No rule keeps "+describeBackups(namesOf(marked)), "The first deletion is due at "+summary.FormatTime(findFirstDeletion(marked)))
	if inUse := filter(marked, func(b summary.Backup) bool { return slices.Contains(p.InUse, b.Name) }); len(inUse) > 0 {
		m = m.Note(fmt.Sprintf("That of %s waits while a restore or a recovery needs the data", describeBackups(namesOf(inUse))))
	}
	return m.Advise(p.adviseDeletion())
}

// adviseDeletion returns the command that deletes what has expired by now, and nothing that expires later.
func (p planner) adviseDeletion() advice.Advice {
	var until time.Time
	if change := p.recentChange(p.now); change != nil {
		until = change.Until
	}
	for _, b := range p.expired {
		until = summary.Later(until, b.DeletionTime)
	}
	return advice.DeleteExpiredNow.With("schedule", p.Timing.Schedule, "time", summary.FormatTime(until)).Proven().
		If(until.After(p.horizon(p.now)) && !p.isPaused())
}

// describeSkipped mentions the backups that retention neither counts nor deletes.
func (p planner) describeSkipped() message.Message {
	skipped := filter(summary.ExcludeDeleting(p.Backups), summary.Backup.IsExempt)
	if len(skipped) == 0 || p.isPaused() {
		return message.Message{}
	}
	canAdopt := slices.ContainsFunc(skipped, func(b summary.Backup) bool { return !b.OtherLineage })
	return message.Message{}.Note(fmt.Sprintf("Retention skips backups that are inherited or of another cluster (%d)", len(skipped))).
		Advise(advice.AdoptBackups.Proven().If(canAdopt))
}
