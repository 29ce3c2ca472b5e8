package archive

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// minBaseInterval limits the extra backups for gaps. It doubles with each failed base, at most maxDoublings times.
const minBaseInterval, maxDoublings = 10 * time.Minute, 5

// maxInspectionAge is how long the archiver may take to notice a new backup.
const maxInspectionAge = 2 * memberapi.ArchiveInspectInterval

// advancePeriod begins a new period if the backups of the current one do not lead to the end of the archive. isLost is true
// if they do by their EtcdBackups, but not in the store.
func (o Observation) advancePeriod(s *v1alpha1.ArchiveStatus) (isLost bool) {
	r, version := o.Report, cmp.Or(o.EtcdVersion, s.EtcdVersion)
	isNew := s.Scope != o.Scope || s.EtcdVersion != "" && s.EtcdVersion != version
	// CompleteAfter also rises without a gap, when an archiver starts after old segments have expired.
	isGap := !isNew && r.CompleteAfter > s.CompleteAfter && (r.FoundGap || !o.hasBase(s.Period, time.Time{}))
	isLost = !isNew && !isGap && o.isBaseLost(s.Period)
	s.Scope, s.EtcdVersion, s.CompleteAfter = o.Scope, version, r.CompleteAfter
	if !isNew && !isGap && !isLost {
		return false
	}
	if isGap {
		s.Gaps++
	}
	if isNew || isGap && !s.AfterGap || isLost && s.BaseAttempts <= 1 {
		s.LastBaseTime = nil
	}
	if !isLost { // A base that is lost again and again is repeated as rarely as one that fails.
		s.BaseAttempts = 0
	}
	// The ID is the same if the status cannot be written and this step is repeated, so that no second base is made.
	hash := sha256.Sum256(fmt.Appendln(nil, s.Period, s.Scope, s.EtcdVersion, s.CompleteAfter))
	s.Period, s.AfterGap = fmt.Sprintf("%x", hash[:8]), isGap
	return isLost
}

func (o Observation) isBaseLost(period string) bool {
	return o.Report.LacksBase && o.hasBase(period, time.Time{}) && !o.hasBase(period, o.Report.Received.Add(-maxInspectionAge))
}

func (o Observation) hasBase(period string, completedSince time.Time) bool {
	return slices.ContainsFunc(o.Schedule.Backups, func(b summary.Backup) bool {
		return isBase(b, period, o.Report.CompleteAfter, o.DrillFailedAt) && !b.Completed.Before(completedSince)
	})
}

// isBase reports whether the archive of a period continues a backup. The archive has no gap after the revision completeAfter.
func isBase(b summary.Backup, period string, completeAfter int64, drillFailedAt time.Time) bool {
	isUsable := b.IsVerified() && b.DeletingSince.IsZero() && !b.Created.Before(drillFailedAt)
	return isUsable && b.Period == period && b.Revision >= completeAfter
}

// planBase sets the condition for an archiver that works, and asks for a backup if the period has no base.
func (o Observation) planBase(d *Decision, now time.Time) {
	isLost := o.advancePeriod(&d.Status)
	s := d.Status
	if o.hasBase(s.Period, time.Time{}) {
		d.Condition = Condition{metav1.ConditionTrue, reason.Archiving, message.New("Every write is archived, and can be restored")}
		return
	}
	var due time.Time
	if last := s.LastBaseTime; last != nil {
		due = last.Add(minBaseInterval << min(max(s.BaseAttempts-1, 0), maxDoublings))
	}
	d.Backups.BaseDue = !now.Before(due)
	// The cache may not have a base that was just created.
	isOnItsWay := d.Backups.BaseDue || len(o.Schedule.RunningBackups()) > 0 || s.BaseAttempts > 0 && now.Sub(s.LastBaseTime.Time) < faultPollInterval
	next := "A new backup is being made."
	if !isOnItsWay {
		next = fmt.Sprintf("A new backup begins at %s at the latest.", due.UTC().Format(time.RFC3339))
	}
	switch {
	case s.AfterGap:
		d.Condition = Condition{metav1.ConditionFalse, reason.ArchiveGap, message.New("etcd has compacted writes before they were archived, or segments were lost, "+
			"so later writes cannot be restored yet. "+next, advice.KeepMoreHistory)}
	case isOnItsWay && !isLost && o.Condition.Reason != reason.NoBase:
		d.Condition = Condition{metav1.ConditionUnknown, reason.AwaitingBase, message.New("Writes are archived, and need a backup to be restored. " + next)}
	default:
		d.Condition = Condition{metav1.ConditionFalse, reason.NoBase,
			message.New("Writes are archived, but the backup that they need has failed or is gone. " + next)}
	}
}
