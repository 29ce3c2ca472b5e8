package prune

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// expiry divides the backups of a schedule at one time. Each list is sorted, oldest first.
type expiry struct {
	// expired are the backups that no rule keeps.
	expired []summary.Backup
	// unmarked are the expired backups without a deletion time. due are those that may be deleted now.
	unmarked, due []summary.Backup
	// reprieved are the backups that have a deletion time, but are kept.
	reprieved []summary.Backup
}

// judgeExpiry is the only place that decides whether a backup may be deleted.
func (o Observation) judgeExpiry(now time.Time) expiry {
	switch {
	case o.Pause() == summary.Suspended: // A user who is unsure suspends the schedule. Resuming it then starts a new GracePeriod.
		return expiry{reprieved: filter(o.Backups, isMarked)}
	case o.isPaused(): // Such a pause may recur every day, so the marks stay.
		return expiry{expired: o.divide(now).expired}
	}
	return o.divide(now)
}

func isMarked(b summary.Backup) bool { return !b.DeletionTime.IsZero() }

func (o Observation) divide(now time.Time) (e expiry) {
	isExpired, horizon := o.findExpired(o.Policy, now), o.horizon(now)
	backups := summary.ExcludeDeleting(o.Backups)
	slices.SortFunc(backups, func(a, b summary.Backup) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Name, b.Name))
	})
	for _, b := range backups {
		switch {
		case !isExpired[b.Name] && isMarked(b):
			e.reprieved = append(e.reprieved, b)
		case !isExpired[b.Name]:
		case b.State == retention.Failed: // Nothing can be restored from it, so it needs no grace.
			e.due = append(e.due, b)
		case !isMarked(b):
			e.expired, e.unmarked = append(e.expired, b), append(e.unmarked, b)
		case b.DeletionTime.After(horizon), slices.Contains(o.InUse, b.Name):
			e.expired = append(e.expired, b)
		default:
			e.expired, e.due = append(e.expired, b), append(e.due, b)
		}
	}
	return e
}

// findExpired returns the names of the backups that a policy does not keep.
func (o Observation) findExpired(policy retention.Policy, now time.Time) map[string]bool {
	if o.isKeepWithinTooShort(policy) {
		policy.KeepWithin = 0
	}
	if o.KeepBases {
		policy.ArchiveFor = math.MaxInt64
	}

	var counted []retention.Backup
	for _, b := range o.Backups {
		if b.DeletingSince.IsZero() && !b.IsExempt() {
			counted = append(counted, b.Backup)
		}
	}

	isExpired := map[string]bool{}
	for _, v := range retention.Evaluate(counted, policy, now) {
		if v.Delete {
			isExpired[v.Backup.Name] = true
		}
	}
	return isExpired
}

// isKeepWithinTooShort reports whether the only rule could never keep two scheduled backups. That is a typing error, as in 6m for six months.
func (o Observation) isKeepWithinTooShort(policy retention.Policy) bool {
	if !policy.HasOnlyKeepWithin() || o.Timing.Slots == nil {
		return false
	}

	const examinedSlots = 64 // more than the minutes of an hour, or the days of a month
	slot := o.Timing.Slots.Next(o.Created)
	for range examinedSlots {
		next := o.Timing.Slots.Next(slot)
		if next.Sub(slot) <= policy.KeepWithin {
			return false
		}
		slot = next
	}
	return true
}

func namesOf(backups []summary.Backup) (names []string) {
	for _, b := range backups {
		names = append(names, b.Name)
	}
	return names
}

func filter(backups []summary.Backup, matches func(summary.Backup) bool) []summary.Backup {
	return slices.DeleteFunc(slices.Clone(backups), func(b summary.Backup) bool { return !matches(b) })
}
