package archiving

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
)

// Action is a change to the archiver's Job.
type Action string

// A Job is replaced by Stop, and then Start.
const (
	None  Action = ""
	Start Action = "StartArchiver"
	Stop  Action = "StopArchiver"
)

// Reason is the reason of the condition Archiving.
type Reason string

// Reasons of the condition Archiving.
const (
	// ReasonArchiving: new writes reach the store, and there is a backup to apply them to.
	ReasonArchiving Reason = "Archiving"
	// ReasonStarting: the archiver has not stored its first segment yet.
	// Next: Wait.
	ReasonStarting Reason = "ArchiverStarting"
	// ReasonAwaitingBase: writes are archived, and the backup to apply them to is being made.
	// Next: Wait.
	ReasonAwaitingBase Reason = "AwaitingBase"
	// ReasonNoBase: writes are archived, but the backup to apply them to has failed or is gone.
	// Next: Fix the cause that the condition Healthy names. The schedule tries again.
	ReasonNoBase Reason = "NoBase"
	// ReasonGap: etcd has compacted writes before they were archived. Later writes can be restored once there is a new backup.
	// Next: Wait. If it repeats, compact less: docs/troubleshooting.md#quoratearchivegaps.
	ReasonGap Reason = "ArchiveGap"
	// ReasonDown: the archiver does not run, or does not reach the members.
	// Next: Fix the cause that the message names.
	ReasonDown Reason = "ArchiverDown"
	// ReasonFailing: the archiver runs, but cannot read writes or store them.
	// Next: Read its log, with the command in the message.
	ReasonFailing Reason = "ArchiverFailing"
	// ReasonBlocked: no archiver runs, because of a problem with the schedule, the store or the cluster.
	// Next: Fix the cause that the message names.
	ReasonBlocked Reason = "ArchiveBlocked"
	// ReasonPaused: no archiver runs, because the schedule is suspended, or the cluster is hibernated or not formed.
	// Next: Wait, resume the schedule, or wake the cluster.
	ReasonPaused Reason = "ArchivePaused"
	// ReasonOtherSchedule: an older schedule of the cluster has spec.archive too.
	// Next: Remove spec.archive from one of them.
	ReasonOtherSchedule Reason = "OtherScheduleArchives"
	// ReasonJobChanged: (Event only) The Job of the archiver is created or deleted.
	ReasonJobChanged Reason = "ArchiverChanged"
)

// IsFault reports whether the condition Archiving says that writes are at risk.
func IsFault(c metav1.Condition) bool {
	return c.Status == metav1.ConditionFalse && c.Reason != string(ReasonPaused) && c.Reason != string(ReasonOtherSchedule)
}

// Decision is the next action for the archiver, and the status to report.
type Decision struct {
	Action Action
	// Condition is zero if the schedule has no spec.archive. It changes only when the state does.
	Condition metav1.Condition
	Status    v1alpha1.ArchiveStatus
	// Backups is an input of series.Next.
	Backups series.ArchiveNeeds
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

func newCondition(status metav1.ConditionStatus, reason Reason, message string) metav1.Condition {
	return metav1.Condition{Type: v1alpha1.ConditionArchiving, Status: status, Reason: string(reason), Message: message}
}
