package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/backups/series"
)

// BackupHealthCondition converts the health of backups into a condition of the given type.
func BackupHealthCondition(conditionType string, h series.Health) metav1.Condition {
	c := metav1.Condition{Type: conditionType, Message: h.Message}
	switch h.State {
	case series.HealthRecent:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.BackupRecent)
	case series.HealthFailed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupFailed)
	case series.HealthBlocked:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupBlocked)
	case series.HealthMissing:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupMissing)
	case series.HealthDrillFailed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.DrillFailed)
	case series.HealthFormerBackups:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.FormerBackupsFound)
	case series.HealthDescendant:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.DescendantFound)
	case series.HealthRecoveryBroken:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.RecoveryBroken)
	case series.HealthCheckingRecovery:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.CheckingRecovery)
	case series.HealthArchiveStarting:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.ArchiveStarting)
	case series.HealthArchiveBroken:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.ArchiveBroken)
	case series.HealthOverdue:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupOverdue)
	default:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.NoBackup)
	}
	return c
}
