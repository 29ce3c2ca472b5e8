package prune

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// describeMassDeletion is empty unless more than half of the backups, or of the archive, is about to go at once.
func (p planner) describeMassDeletion() (m message.Message) {
	change := p.recentChange(p.now)
	lost, before := p.findLostByChange(change)
	if 2*len(lost) <= before {
		lost, before = p.findLargestBurst()
	}
	if 2*len(lost) > before {
		m = message.Newf("The rules now keep only %d of %d backups. Retention deletes %s", before-len(lost), before, describeBackups(namesOf(lost)))
		if marked := filter(lost, isMarked); len(marked) > 0 {
			m = m.Note("That begins at " + summary.FormatTime(findFirstDeletion(marked)))
		}
	}

	if keepFor := p.Policy.ArchiveFor; change != nil && p.ExpiresArchive && keepFor > 0 && 2*keepFor < p.measureArchive(change) {
		m = m.Join(message.Newf("The changed spec.archive.keepFor gives up more than half of the archive. From %s, no moment that is older than %s can be restored",
			summary.FormatTime(change.Until), retention.FormatDuration(keepFor)).AsNote())
	}

	if m.IsEmpty() {
		return m
	}
	return m.Advise(advice.RestoreRetention.With("schedule", p.Timing.Schedule), p.adviseDeletion())
}

// findLostByChange returns the expired backups that the former rules keep, and the number of all that those keep. change may be nil.
func (p planner) findLostByChange(change *Change) (lost []summary.Backup, before int) {
	if change == nil {
		return nil, 0
	}
	wasExpired := p.findExpired(change.Former, p.now)
	wasKept := func(b summary.Backup) bool { return isCounted(b) && !wasExpired[b.Name] }
	return filter(p.expired, wasKept), len(filter(p.Backups, wasKept))
}

// findLargestBurst returns the most backups that have expired at one moment, and their number together with the kept ones. It needs no former
// rules, which a schedule that was created again does not have.
func (p planner) findLargestBurst() (lost []summary.Backup, before int) {
	const (
		// burstPeriod is shorter than the time between two scheduled backups, and minBurst is more than can expire with two of them.
		burstPeriod = 30 * time.Second
		minBurst    = 3
	)
	horizon := p.horizon(p.now)
	pending := filter(p.expired, func(b summary.Backup) bool { return b.DeletionTime.After(horizon) })
	slices.SortStableFunc(pending, func(a, b summary.Backup) int { return a.DeletionTime.Compare(b.DeletionTime) })

	first := 0
	for last, b := range pending {
		for b.DeletionTime.Sub(pending[first].DeletionTime) > burstPeriod {
			first++
		}
		if size := last - first + 1; size >= minBurst && size > len(lost) {
			lost = pending[first : last+1]
		}
	}
	return lost, len(filter(p.Backups, isCounted)) - len(p.expired) + len(lost)
}

// isCounted reports whether the rules for complete backups apply to b.
func isCounted(b summary.Backup) bool {
	return b.State == retention.Complete && b.DeletingSince.IsZero() && !b.IsExempt()
}

// measureArchive returns how far back the archive reached when the rules changed.
func (p planner) measureArchive(change *Change) (span time.Duration) {
	changedAt := change.Until.Add(-GracePeriod)
	for _, b := range p.Backups {
		if b.Period != "" && b.IsVerified() {
			span = max(span, changedAt.Sub(b.Created))
		}
	}
	return min(span, change.Former.ArchiveFor)
}
