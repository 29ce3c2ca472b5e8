package backups

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
)

// summarizeSchedule returns the facts about a schedule that backup health depends on. c and store may be nil.
func summarizeSchedule(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore) health.Source {
	slots, parseError := scope.ParseBackupSlots(s)
	source := health.Source{
		Name: s.Name, EffectiveSince: s.CreationTimestamp.Time, Store: storeref.URL(store), ChecksRecovery: resource.ChecksRecovery(s, c),
	}
	if store != nil {
		source.StoreName, source.EncryptionSecret = store.Name, storeref.EncryptionSecret(store)
	}

	if t := s.Status.Record.ObservedSchedule; t != nil && t.Since != nil && t.Since.After(source.EffectiveSince) {
		source.EffectiveSince = t.Since.Time
	}
	if c != nil && c.CreationTimestamp.After(source.EffectiveSince) {
		source.EffectiveSince = c.CreationTimestamp.Time
	}
	if c != nil && c.Status.Record.Restore != nil && c.Status.Record.Restore.CompletionTime != nil &&
		c.Status.Record.Restore.CompletionTime.After(source.EffectiveSince) {
		source.EffectiveSince = c.Status.Record.Restore.CompletionTime.Time // A restore creates a new etcd cluster, which earlier backups do not cover.
	}
	if t := s.Status.NextScheduleTime; t != nil {
		source.NextRun = t.Time
	}

	if drilled := scope.PublishedCondition(s, v1alpha1.ConditionDrillSucceeded); s.Spec.Drill != nil && drilled.Status == metav1.ConditionFalse {
		source.DrillFailure, source.DrilledAt = drilled.Message, ptr.Deref(s.Status.LastDrill, v1alpha1.BackupDrillEnd{}).CompletionTime.Time
	}
	if checked := scope.PublishedCondition(s, v1alpha1.ConditionStoreChecked); checked.Reason == reason.StoreCheckFailed {
		source.CheckFailure = checked.Message
	}
	source.RetentionWarning, source.StoreChanged = RetentionWarning(s), scope.HasStoreChanged(s)
	source.Blocker, source.UnreadableCount = ScheduleBlocker(s), int(s.Status.UnreadableBackups)
	source.CheckedAt = ptr.Deref(s.Status.LastStoreCheckTime, metav1.Time{}).Time
	source.FormerLineages = scope.FindFormerLineages(s, c, s.Status.StoredClusters)
	source.Acknowledged, source.Excluded = s.Spec.AcknowledgedClusterIDs, storeref.ListExcluded(c)

	switch {
	case !parseError.IsEmpty():
		source.IdleCause, source.IdleAdvice = "cannot be used. "+parseError.Explanation(), parseError.Advice
	case s.Spec.Suspend:
		source.IdleCause, source.IdleAdvice = "is suspended", []advice.Advice{advice.ResumeSchedule.With("schedule", s.Name)}
	default:
		source.Slots = slots
		source.Offset = timetable.Offset(string(s.UID), scope.TimingOf(s, slots).Jitter)
	}
	return source
}

// ScheduleBlocker returns the message with which a schedule reports that it cannot make backups, or an empty one.
func ScheduleBlocker(s *v1alpha1.EtcdBackupSchedule) message.Message {
	if c := scope.PublishedCondition(s, v1alpha1.ConditionScheduled); schedule.BlocksBackups(c.Reason) {
		return c.Message
	}
	return message.Message{}
}

// RetentionWarning returns the message with which a schedule warns of its retention, or an empty one.
func RetentionWarning(s *v1alpha1.EtcdBackupSchedule) message.Message {
	if c := scope.PublishedCondition(s, v1alpha1.ConditionRetentionApplied); c.Status == metav1.ConditionFalse {
		return c.Message
	}
	return message.Message{}
}
