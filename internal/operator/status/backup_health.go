package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/operator/backups/health"
)

// BackupHealthCondition converts the health of backups into a condition of the given type.
func BackupHealthCondition(conditionType string, h health.Health, printer *diagnosis.Printer) metav1.Condition {
	c := metav1.Condition{Type: conditionType, Message: printer.Print(h.Message)}
	switch h.State {
	case health.Recent:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.BackupRecent)
	case health.Failed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupFailed)
	case health.Blocked:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupBlocked)
	case health.Missing:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupMissing)
	case health.DrillFailed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.DrillFailed)
	case health.FormerBackups:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.FormerBackupsFound)
	case health.Descendant:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.DescendantFound)
	case health.RecoveryBroken:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.RecoveryBroken)
	case health.CheckingRecovery:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.CheckingRecovery)
	case health.ArchiveStarting:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.ArchiveStarting)
	case health.ArchiveBroken:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.ArchiveBroken)
	case health.Overdue:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupOverdue)
	default:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.NoBackup)
	}
	return c
}
