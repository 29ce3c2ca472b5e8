package prune

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/status"
)

// WriteStatus sets the record of retention, and the condition RetentionApplied.
func (p *Part) WriteStatus(out *scope.Status) {
	out.Record.Retention = p.record
	out.SetCondition(v1alpha1.ConditionRetentionApplied, scope.Condition{
		Status: status.ConditionStatus(!p.Report.IsWarning()), Reason: p.Report.Reason, Message: p.Report.Message,
	})
}
