package backups

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// ForBackup returns the status of an EtcdBackup after a decision. jobCreatedAt is zero if the backup has no Job.
func ForBackup(
	b *v1alpha1.EtcdBackup, o backupplan.Observation, d backupplan.Decision, operator string, jobCreatedAt, now metav1.Time,
) v1alpha1.EtcdBackupStatus {
	s, printer := *b.Status.DeepCopy(), scope.NewBackupPrinter(b)
	// Schedules and restores patch this condition. They leave status.diagnoses alone, because this controller could not remove their entries.
	if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAvailable); c != nil && c.Status == metav1.ConditionFalse {
		c.Message = printer.Print(storecheck.DescribeAvailability(b.Name, reason.Reason(c.Reason)))
	}
	if !d.IsAboutDeletion() {
		meta.RemoveStatusCondition(&s.Conditions, v1alpha1.ConditionDataDeleted)
	}
	if d.Reason == "" {
		if o.Outcome != "" && !o.Deleting {
			s.ObservedGeneration, s.Conditions = b.Generation, finishedBackupConditions(s.Conditions, o.Outcome, now)
		}
		s.Diagnoses = printer.Diagnoses(s.Conditions)
		return s
	}
	s.ObservedGeneration, s.Operator, s.Record.MaybePartlyDeleted = b.Generation, operator, o.MaybePartlyDeletedAfter(d)
	if s.StartTime == nil && !jobCreatedAt.IsZero() {
		s.StartTime = &jobCreatedAt
	}
	setFromDecision := func(conditionType string, isTrue bool) {
		status.SetCondition(&s.Conditions, metav1.Condition{
			Type: conditionType, Status: status.ConditionStatus(isTrue), Reason: string(d.Reason), Message: printer.Print(d.Message),
		}, b.Generation, now)
	}
	if d.IsAboutDeletion() {
		setFromDecision(v1alpha1.ConditionDataDeleted, false)
		s.Conditions = status.WithKstatusCondition(s.Conditions, backupKstatusType(d, s.Conditions, now), v1alpha1.ConditionDataDeleted, now)
	} else {
		setFromDecision(v1alpha1.ConditionComplete, d.Outcome == backupplan.OutcomeComplete)
		setFromDecision(v1alpha1.ConditionFailed, d.Outcome == backupplan.OutcomeFailed)
		s.Conditions = status.WithKstatusCondition(s.Conditions, backupKstatusType(d, s.Conditions, now), v1alpha1.ConditionComplete, now)
	}
	switch d.Outcome {
	case backupplan.OutcomeComplete:
		setBackupDetails(&s, o, d, now)
	case backupplan.OutcomeFailed:
		s.CompletionTime = nil // The backup may have been complete before.
	}
	s.Diagnoses = printer.Diagnoses(s.Conditions)
	return s
}

// backupKstatusType returns the condition type to pass to status.WithKstatusCondition.
func backupKstatusType(d backupplan.Decision, conds []metav1.Condition, now metav1.Time) string {
	switch {
	case d.Outcome == backupplan.OutcomeComplete:
		return ""
	case d.Outcome == backupplan.OutcomeFailed:
		return v1alpha1.ConditionStalled
	case !d.Warn, d.Reason == reason.ClusterNotReady, d.Reason == reason.WaitingForRestore: // The awaited object reports its own problems.
		return v1alpha1.ConditionReconciling
	case d.Reason == reason.ClusterNotFound, d.Reason == reason.QuorumLost, d.Reason == reason.PodNotStarting,
		d.Reason == reason.FindingData, d.Reason == reason.StoreNotFound:
		return status.StalledAfterGracePeriod(conds, v1alpha1.ConditionComplete, now)
	default:
		return v1alpha1.ConditionStalled
	}
}

// finishedBackupConditions returns the conditions of a finished backup, which is stalled if it failed or its data is
// missing. Complete stays True for missing data, because it records the outcome. Its reason changes, because `kubectl
// get` shows it.
func finishedBackupConditions(conds []metav1.Condition, outcome backupplan.Outcome, now metav1.Time) []metav1.Condition {
	complete := meta.FindStatusCondition(conds, v1alpha1.ConditionComplete)
	switch {
	case outcome == backupplan.OutcomeFailed:
		return status.WithKstatusCondition(conds, v1alpha1.ConditionStalled, v1alpha1.ConditionComplete, now)
	case meta.IsStatusConditionFalse(conds, v1alpha1.ConditionAvailable):
		complete.Reason = meta.FindStatusCondition(conds, v1alpha1.ConditionAvailable).Reason
		return status.WithKstatusCondition(conds, v1alpha1.ConditionStalled, v1alpha1.ConditionAvailable, now)
	default:
		if complete.Reason != string(reason.NameReused) {
			complete.Reason = string(reason.Complete)
		}
		return status.WithKstatusCondition(conds, "", v1alpha1.ConditionComplete, now)
	}
}

// setBackupDetails copies the details of a complete backup from its manifest into s.
func setBackupDetails(s *v1alpha1.EtcdBackupStatus, o backupplan.Observation, d backupplan.Decision, now metav1.Time) {
	m := d.Manifest
	s.CompletionTime, s.Duration = &now, scope.DurationOrNil(m.Duration())
	if o.Inherited != nil || o.LateFindJob != nil {
		s.StartTime, s.CompletionTime = scope.TimeOrNil(m.CreatedAt), scope.TimeOrNil(m.CreatedAt.Add(m.Duration()))
	}
	if m.Timeline.ID != 0 {
		s.Timeline = resource.TimelineToAPI(m.Timeline)
	}
	s.SaveDuration, s.ReadBackDuration = scope.DurationOrNil(m.SaveDuration()), scope.DurationOrNil(m.ReadBackDuration())
	s.Location, s.Revision, s.SHA256 = o.Location, m.Revision, m.Plain.SHA256
	s.SizeBytes, s.StoredSizeBytes, s.DisplaySize = m.Plain.Size, m.Stored.Size, formatBytes(m.Plain.Size)
	s.Verified = v1alpha1.BackupVerification(m.Verification)
	s.ConfirmedBy = m.ConfirmedBy
	s.ClusterID, s.EtcdVersion = m.Cluster.ID, m.EtcdVersion
	s.HashKV = &v1alpha1.BackupHashKV{Revision: m.HashKV.Revision, CompactRevision: m.HashKV.CompactRevision, Hash: int64(m.HashKV.Hash)}
}

// manifestFromStatus is the inverse of setBackupDetails. It returns nil for a backup that is not complete.
func manifestFromStatus(b *v1alpha1.EtcdBackup) *backupformat.Manifest {
	s := b.Status
	if s.CompletionTime == nil || s.HashKV == nil {
		return nil
	}

	duration := func(d *metav1.Duration) time.Duration { return ptr.Deref(d, metav1.Duration{}).Duration }
	return &backupformat.Manifest{
		Name: resource.BackupName(b), Cluster: backupformat.Cluster{ID: s.ClusterID}, EtcdVersion: s.EtcdVersion,
		Timeline: resource.TimelineFromAPI(s.Timeline), Revision: s.Revision,
		HashKV: backupformat.HashKV{Revision: s.HashKV.Revision, CompactRevision: s.HashKV.CompactRevision, Hash: uint32(s.HashKV.Hash)},
		Plain:  backupformat.Content{Size: s.SizeBytes, SHA256: s.SHA256}, Stored: backupformat.Content{Size: s.StoredSizeBytes},
		ConfirmedBy: s.ConfirmedBy, Verification: backupformat.Verification(s.Verified),
		CreatedAt: s.CompletionTime.Add(-duration(s.Duration)), DurationMillis: duration(s.Duration).Milliseconds(),
		SavedMillis: duration(s.SaveDuration).Milliseconds(), ReadBackMillis: duration(s.ReadBackDuration).Milliseconds(),
	}
}

// formatBytes formats a byte count with a binary unit, for example 1.5GiB.
func formatBytes(n int64) string {
	const units = "KMGTPE"
	if n < 1024 {
		return fmt.Sprintf("%dB", n)
	}
	value, unit := float64(n)/1024, 0
	for ; value >= 1024 && unit < len(units)-1; unit++ {
		value /= 1024
	}
	return fmt.Sprintf("%.1f%ciB", value, units[unit])
}

// WithExemption returns the status of an EtcdBackup with the state of its exemption from retention.
func WithExemption(b *v1alpha1.EtcdBackup, s v1alpha1.EtcdBackupStatus, d backupplan.ExemptionDecision, now metav1.Time) v1alpha1.EtcdBackupStatus {
	printer := diagnosis.NewPrinter(b.Namespace, b.Spec.SourceName(), s.Diagnoses)
	if s.Record.Exempt = d.Stored; d.Reason == "" {
		meta.RemoveStatusCondition(&s.Conditions, v1alpha1.ConditionExempt)
	} else {
		status.SetCondition(&s.Conditions, metav1.Condition{
			Type: v1alpha1.ConditionExempt, Status: status.ConditionStatus(d.Reason == reason.ExemptInStore),
			Reason: string(d.Reason), Message: printer.Print(d.Message),
		}, b.Generation, now)
	}
	s.Diagnoses = printer.Diagnoses(s.Conditions)
	return s
}
