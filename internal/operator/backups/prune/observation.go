package prune

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// GracePeriod is how long an expired backup stays. A restore elsewhere writes nothing that would show what it reads, so this is
// the longest time that a restore may take.
const GracePeriod = 24 * time.Hour

// Observation is what decides about the deletion of a schedule's backups.
type Observation struct {
	summary.Schedule
	// Policy has the rules of the spec. Change is nil unless they have changed within the GracePeriod.
	Policy retention.Policy
	Change *Change
	// KeepBases is true if no base of the archive may expire; see summary.ArchiveNeeds.
	KeepBases bool
	// ExpiresArchive is true if the segments of the archive are deleted too.
	ExpiresArchive bool

	// InUse names the backups that a restore, a drill or a disaster recovery needs.
	InUse []string
	// Released names the EtcdBackups that are still marked, but no longer belong to a schedule.
	Released []string
	// DeleteUntil is the annotation with which a user ends the GracePeriod early, or empty.
	DeleteUntil string

	// Stores has an entry for each store with backups of the schedule, sorted by URL.
	Stores []Store
	// CreateError is empty unless the API server just rejected a Job.
	CreateError message.Message
}

// Change is a recent change of the rules.
type Change struct {
	Former retention.Policy
	// Until is one GracePeriod after the change.
	Until time.Time
}

// Store is the state of the deletions in one store.
type Store struct {
	URL string
	// Problem explains why no Job can delete there. It is observed only while a deletion is due.
	Problem message.Message
	// Job is nil if there is none.
	Job *Job
}

// Job is the observed state of the Job that deletes data in one store. Its lists have only the backups whose EtcdBackup still exists.
type Job struct {
	Name     string
	Finished bool
	// Outdated is true if its store, its settings or the user's order have changed since it was created.
	Outdated bool
	// Backups are those that it was asked to delete. HasOrphans is true if it was asked for more, whose EtcdBackups have left the schedule.
	Backups    []string
	HasOrphans bool
	// Deleted are those whose data is gone, and Exempt those that the store exempts from retention.
	Deleted, Exempt []string
	// Problem explains why it does not run, has failed, or could not delete all.
	Problem message.Message
}

// isPaused reports whether nothing may expire. While the data is unchecked, an old backup may turn out to be the only one with the newest.
func (o Observation) isPaused() bool { return o.Pause() != summary.NotPaused || o.Cluster.IsUnchecked }

// parseDeleteUntil returns the time of the user's order, which is zero without one. A time beyond the GracePeriod is invalid,
// because it would cover backups that have not expired yet.
func (o Observation) parseDeleteUntil(now time.Time) (until time.Time, isValid bool) {
	until, err := time.Parse(time.RFC3339, o.DeleteUntil)
	if err != nil || until.After(now.Add(GracePeriod)) {
		return time.Time{}, o.DeleteUntil == ""
	}
	return until, true
}

// horizon returns the time up to which deletions are due: now, or later by the user's order.
func (o Observation) horizon(now time.Time) time.Time {
	until, _ := o.parseDeleteUntil(now)
	return summary.Later(now, until)
}

// recentChange returns the change of the rules, or nil if the former rules no longer protect anything.
func (o Observation) recentChange(now time.Time) *Change {
	if o.Change == nil || !o.Change.Until.After(o.horizon(now)) {
		return nil
	}
	return o.Change
}

// KeepArchiveFor returns the age up to which segments must stay, or zero if no archive needs any. Segments cannot be marked,
// so they stay if they were needed one GracePeriod ago.
func (o Observation) KeepArchiveFor(now time.Time) time.Duration {
	keepFor := o.Policy.ArchiveFor
	if change := o.recentChange(now); change != nil {
		keepFor = max(keepFor, change.Former.ArchiveFor)
	}
	if keepFor == 0 {
		return 0
	}
	return keepFor + now.Add(GracePeriod).Sub(o.horizon(now))
}

// AfterAction returns the observation as it will be after an action on EtcdBackups or on a Job.
func (o Observation) AfterAction(d Decision) Observation {
	isActedOn := map[string]bool{}
	for _, name := range d.Backups {
		isActedOn[name] = true
	}
	without := func(names []string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return isActedOn[name] })
	}

	o.Backups, o.Stores = slices.Clone(o.Backups), slices.Clone(o.Stores)
	switch d.Action {
	case Mark, Unmark:
		for i, b := range o.Backups {
			if isActedOn[b.Name] {
				o.Backups[i].DeletionTime = d.DeletionTime
			}
		}
		o.Released = without(o.Released)
	case Forget, DeleteObjects, Release:
		o.Backups = slices.DeleteFunc(o.Backups, func(b summary.Backup) bool { return isActedOn[b.Name] })
		for i, s := range o.Stores {
			if s.Job != nil {
				job := *s.Job
				job.Backups, job.Deleted, job.Exempt = without(job.Backups), without(job.Deleted), without(job.Exempt)
				o.Stores[i].Job = &job
			}
		}
	case StartJob:
		o.Stores[o.findStore(d.Store)].Job = &Job{Backups: d.Backups}
	case StopJob:
		o.Stores[o.findStore(d.Store)].Job = nil
	case None:
	}
	return o
}

func (o Observation) findStore(url string) int {
	return slices.IndexFunc(o.Stores, func(s Store) bool { return s.URL == url })
}
