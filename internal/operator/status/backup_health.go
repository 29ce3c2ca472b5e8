package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
)

// BackupHealthCondition converts the health of backups into a condition of the given type.
func BackupHealthCondition(conditionType string, h scheduleplan.Health, printer *diagnosis.Printer) metav1.Condition {
	c := metav1.Condition{Type: conditionType, Message: printer.Print(h.Message)}
	switch h.State {
	case scheduleplan.HealthRecent:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.BackupRecent)
	case scheduleplan.HealthFailed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupFailed)
	case scheduleplan.HealthBlocked:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupBlocked)
	case scheduleplan.HealthMissing:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupMissing)
	case scheduleplan.HealthDrillFailed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.DrillFailed)
	case scheduleplan.HealthFormerBackups:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.FormerBackupsFound)
	case scheduleplan.HealthDescendant:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.DescendantFound)
	case scheduleplan.HealthRecoveryBroken:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.RecoveryBroken)
	case scheduleplan.HealthCheckingRecovery:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.CheckingRecovery)
	case scheduleplan.HealthArchiveStarting:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.ArchiveStarting)
	case scheduleplan.HealthArchiveBroken:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.ArchiveBroken)
	case scheduleplan.HealthOverdue:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupOverdue)
	default:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.NoBackup)
	}
	return c
}
