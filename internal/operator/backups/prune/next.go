package prune

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

const (
	// maxWrites limits the EtcdBackups that one action changes, so that it holds up no backup for long.
	maxWrites = 500
	// gatherPeriod is how long a Job waits for more backups to become due. The marks of one change are spread over some seconds.
	gatherPeriod = time.Minute
)

// Action is the change that the controller makes for retention.
type Action string

// A Decision has at most one of these actions.
const (
	None Action = ""
	// Mark sets the deletion time of backups, and Unmark removes it.
	Mark   Action = "MarkExpired"
	Unmark Action = "UnmarkExpired"
	// StartJob creates the Job that deletes the data of backups, and StopJob deletes a Job.
	StartJob Action = "StartDeletion"
	StopJob  Action = "StopDeletion"
	// Forget deletes EtcdBackups whose data is gone.
	Forget Action = "Forget"
	// DeleteObjects deletes EtcdBackups, and leaves their data.
	DeleteObjects Action = "Delete"
	// Release removes the schedule's label from backups that the store exempts.
	Release Action = "Release"
)

// Decision is the next action of retention.
type Decision struct {
	Action Action
	// Backups names the EtcdBackups to act on. Store is the URL of the store of a Job.
	Backups []string
	Store   string
	// DeletionTime is set with Mark.
	DeletionTime time.Time
	// IsLate is set with Unmark if a Job may already have deleted one of the backups.
	IsLate bool
	// Message explains the action. It is empty for one that is not worth an Event.
	Message message.Message
}

// Next returns the next action of retention. It is a pure function. What keeps data comes before what deletes it.
func Next(o Observation, now time.Time) Decision {
	p := planner{o, o.judgeExpiry(now), now}
	for _, rule := range []func() Decision{p.applyResult, p.unmark, p.stopJob, p.mark, p.deleteObjects, p.startJob} {
		if d := rule(); d.Action != None {
			return d
		}
	}
	return Decision{}
}

type planner struct {
	Observation
	expiry
	now time.Time
}

// applyResult makes the EtcdBackups agree with what a Job has found and done. That is right even while retention is paused.
func (p planner) applyResult() Decision {
	for _, s := range p.Stores {
		switch {
		case s.Job == nil:
		case len(s.Job.Deleted) > 0:
			return newBatch(Forget, s.Job.Deleted, "Deleted %s from the store")
		case len(s.Job.Exempt) > 0:
			return newBatch(Release, s.Job.Exempt, "The store exempts %s from retention, so the schedule's label is removed")
		}
	}
	return Decision{}
}

func (p planner) unmark() Decision {
	d := newBatch(Unmark, append(namesOf(p.reprieved), p.Released...), "Retention keeps %s after all")
	hasJob := slices.ContainsFunc(p.Stores, func(s Store) bool { return s.Job != nil })
	d.IsLate = hasJob || slices.ContainsFunc(p.reprieved, func(b summary.Backup) bool { return !b.DeletionTime.After(p.now) })
	return d
}

// stopJob deletes a Job that would delete what is no longer due, or whose result was applied. A finished Job with a problem stays until
// Kubernetes removes it after a day, so that a store that refuses is not asked in a loop.
func (p planner) stopJob() Decision {
	isDue := map[string]bool{}
	for _, b := range p.due {
		isDue[b.Name] = !b.RetainData
	}
	isNotDue := func(name string) bool { return !isDue[name] }

	for _, s := range p.Stores {
		switch job := s.Job; {
		case job == nil:
		case !job.Finished && (job.HasOrphans || slices.ContainsFunc(job.Backups, isNotDue)):
			return Decision{Action: StopJob, Store: s.URL, Message: message.Newf("Stopping Job %q, because some of its backups must be kept now", job.Name)}
		case job.Finished && !slices.ContainsFunc(job.Backups, func(name string) bool { return isDue[name] }),
			job.Outdated && !job.Problem.IsEmpty():
			return Decision{Action: StopJob, Store: s.URL}
		}
	}
	return Decision{}
}

func (p planner) mark() Decision {
	at := p.now.Add(GracePeriod).Truncate(time.Second)
	d := newBatch(Mark, namesOf(p.unmarked), "No rule keeps %s. The deletion follows at "+summary.FormatTime(at))
	d.DeletionTime = at
	return d
}

func (p planner) deleteObjects() Decision {
	retained := filter(p.due, func(b summary.Backup) bool { return b.RetainData })
	return newBatch(DeleteObjects, namesOf(retained), "Deleted %s. Any data stays in the store")
}

func (p planner) startJob() Decision {
	// The user's order and a failed backup do not wait for others.
	hasWaited := func(b summary.Backup) bool {
		return b.DeletionTime.After(p.now) || p.now.Sub(b.DeletionTime) >= gatherPeriod
	}

	for _, s := range p.Stores {
		due := p.dueIn(s)
		mayStart := s.Job == nil && s.Problem.IsEmpty() && p.CreateError.IsEmpty()
		if mayStart && slices.ContainsFunc(due, hasWaited) {
			names := namesOf(due[:min(len(due), backupformat.MaxBatch)])
			return Decision{Action: StartJob, Store: s.URL, Backups: names, Message: message.Newf("A Job deletes the data of %s", describeBackups(names))}
		}
	}
	return Decision{}
}

// dueIn returns the backups whose data may be deleted from a store now.
func (e expiry) dueIn(s Store) []summary.Backup {
	return filter(e.due, func(b summary.Backup) bool { return b.Store == s.URL && !b.RetainData })
}

// newBatch returns the decision to act on the first of some backups, or none if there are none. format has a place for their description.
func newBatch(action Action, names []string, format string) Decision {
	if len(names) == 0 {
		return Decision{}
	}
	names = names[:min(len(names), maxWrites)]
	return Decision{Action: action, Backups: names, Message: message.Newf(format, describeBackups(names))}
}

// describeBackups names one backup, or the first and the last of several.
func describeBackups(names []string) string {
	if len(names) == 1 {
		return fmt.Sprintf("EtcdBackup %q", names[0])
	}
	return fmt.Sprintf("%d EtcdBackups (%q to %q)", len(names), names[0], names[len(names)-1])
}
