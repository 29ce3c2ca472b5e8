package status

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
)

// Backup returns the status of an EtcdBackup after a decision. began is when its
// Job was created, zero when there is none.
func Backup(b *v1alpha1.EtcdBackup, o backupplan.Observation, d backupplan.Decision, operator string, began, now metav1.Time) v1alpha1.EtcdBackupStatus {
	s := *b.Status.DeepCopy()
	if !d.OfDeletion() {
		meta.RemoveStatusCondition(&s.Conditions, v1alpha1.ConditionDataDeleted)
	}
	if d.Reason == "" {
		return s // it has come to its end, or is none of ours any more
	}
	s.ObservedGeneration, s.Operator = b.Generation, operator
	if s.StartedAt == nil && !began.IsZero() {
		s.StartedAt = &began
	}
	set := func(kind string, is bool) {
		setCondition(&s.Conditions, metav1.Condition{Type: kind, Status: statusOf(is), Reason: string(d.Reason), Message: d.Message}, b.Generation, now)
	}
	if d.OfDeletion() {
		set(v1alpha1.ConditionDataDeleted, false)
	} else {
		set(v1alpha1.ConditionComplete, d.Outcome == backupplan.OutcomeComplete)
		set(v1alpha1.ConditionFailed, d.Outcome == backupplan.OutcomeFailed)
		s.Conditions = forWaiters(s.Conditions, waitFor(d), v1alpha1.ConditionComplete, now)
	}
	switch d.Outcome {
	case backupplan.OutcomeComplete:
		describe(&s, o, d, now)
	case backupplan.OutcomeFailed:
		s.CompletedAt = nil // it may have been complete once
	}
	return s
}

func waitFor(d backupplan.Decision) string {
	switch {
	case d.Outcome == backupplan.OutcomeComplete:
		return ""
	case d.Outcome == backupplan.OutcomeFailed, d.Reason == backupplan.ReasonMembersVolume: // only a person can fix it
		return v1alpha1.ConditionStalled
	default:
		return v1alpha1.ConditionReconciling
	}
}

// describe tells what is known of a backup that is complete.
func describe(s *v1alpha1.EtcdBackupStatus, o backupplan.Observation, d backupplan.Decision, now metav1.Time) {
	m := d.Manifest
	s.CompletedAt, s.Duration = &now, m.Duration().Round(1e6).String()
	s.SavedIn, s.ReadBackIn = phase(m.Saved()), phase(m.ReadBack())
	s.Location, s.Revision, s.SHA256 = o.Location, m.Revision, m.Plain.SHA256
	s.Size, s.StoredSize = size(m.Plain.Size), size(m.Stored.Size)
	s.Verified = v1alpha1.BackupVerification(m.Verification)
	s.ConfirmedBy = m.ConfirmedBy
	s.ClusterID, s.EtcdVersion = m.Cluster.ID, m.EtcdVersion
	s.HashKV = &v1alpha1.BackupHashKV{Revision: m.HashKV.Revision, CompactRevision: m.HashKV.CompactRevision, Hash: int64(m.HashKV.Hash)}
}

// phase is how long a part took; nothing where it is not known.
func phase(d time.Duration) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

// size is an amount of bytes that people can read, such as 1.5GiB.
func size(n int64) string {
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
