package archive

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// Action is a change to the archiver's Job.
type Action string

// A Job is replaced by Stop, and then Start.
const (
	None  Action = ""
	Start Action = "StartArchiver"
	Stop  Action = "StopArchiver"
)

// Condition is the condition Archiving. Its reason is empty if there is none.
type Condition struct {
	Status  metav1.ConditionStatus
	Reason  reason.Reason
	Message message.Message
}

// IsFault reports whether the condition says that writes are at risk.
func (c Condition) IsFault() bool {
	return c.Status == metav1.ConditionFalse && c.Reason != reason.ArchivePaused && c.Reason != reason.OtherScheduleArchives
}

// Decision is the next action for the archiver, and the status to report.
type Decision struct {
	Action Action
	// Condition is zero if the schedule has no spec.archive. It changes only when the state does.
	Condition Condition
	Status    v1alpha1.ArchiveStatus
	// Backups is an input of schedule.Next.
	Backups summary.ArchiveNeeds
	// StoredUntil is the end of the archive, or the time since which that is unknown. It is zero if no archiver should run.
	StoredUntil time.Time
	// RequeueAfter is the longest time until the next observation. Zero means that only a change needs one.
	RequeueAfter time.Duration
}

// RecordBackup notes in the status that the schedule has just created a backup.
func (d *Decision) RecordBackup(now time.Time) {
	if d.Backups.BaseDue {
		d.Status.LastBaseTime = statusTime(now)
		d.Status.BaseAttempts++
	}
}

func statusTime(t time.Time) *metav1.Time { return new(metav1.NewTime(t.Truncate(time.Second))) }
