package backups

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/drill"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/status"
)

// Status returns the status of the schedule: the fields and the condition of each part, and the conditions that summarize them.
func (p *Plan) Status(operator string, now metav1.Time) v1alpha1.EtcdBackupScheduleStatus {
	out, h := scope.NewStatus(p.Scope.Schedule, now), p.judgeHealth(now.Time)
	out.Operator = operator
	for _, part := range p.Parts() {
		part.WriteStatus(out)
	}
	// The inputs may have changed while a check or a drill ran.
	out.EtcdBackupScheduleStatus = p.Scope.ResultInputs.DropOutdated(out.EtcdBackupScheduleStatus, now.Time)

	printed := status.BackupHealthCondition(v1alpha1.ConditionHealthy, h, out.Printer)
	healthy := scope.Condition{Status: printed.Status, Reason: reason.Reason(printed.Reason), Message: h.Message}
	out.SetCondition(v1alpha1.ConditionHealthy, healthy)
	out.SetCondition(v1alpha1.ConditionScheduled, p.summarize(healthy))

	out.Conditions = status.WithKstatusCondition(out.Conditions, p.kstatusType(h, out.Conditions, now), v1alpha1.ConditionScheduled, now)
	out.Diagnoses = out.Printer.Diagnoses(out.Conditions)
	return out.EtcdBackupScheduleStatus
}

// judgeHealth returns the health of the schedule's backups, with what this reconcile knows and the status does not have yet.
func (p *Plan) judgeHealth(now time.Time) health.Health {
	sc, o, d := p.Scope, p.Schedule.Observation, p.Schedule.Decision
	source := summarizeSchedule(sc.Schedule, sc.Cluster, sc.Store)
	source.NextRun, source.Blocker = d.NextRun, message.Message{}
	source.DrillFailure, source.RetentionWarning = message.Message{}, message.Message{} // Each has its own condition.
	if schedule.BlocksBackups(d.Reason) {
		source.Blocker = d.Message
	}
	if !o.Cluster.Found {
		source.IdleCause, source.IdleAdvice = "has no cluster to back up", nil
	}

	if found := p.Check.Findings; found != nil {
		source.CheckFailure, source.CheckedAt, source.UnreadableCount = message.Message{}, found.StartedAt, found.UnreadableCount
		source.StoreChanged = false
		source.FormerLineages = scope.FindFormerLineages(sc.Schedule, sc.Cluster, found.StoredClusters)
		if !found.Failure.IsEmpty() {
			_, source.CheckFailure = found.Summary()
		}
	}
	return health.Of(o.ClusterBackups, []health.Source{source}, o.Cluster, now)
}

// NeedsAttention reports whether a change of the condition Scheduled is a warning.
func (p *Plan) NeedsAttention() bool {
	return p.Schedule.Decision.Warn || !p.Check.Decision.Warning.IsEmpty()
}

// summarize returns the condition Scheduled. It covers all parts, because `kubectl get` shows only its reason. It is True only if runs
// start on time, and backups, drills and the archive have no problem.
func (p *Plan) summarize(healthy scope.Condition) scope.Condition {
	d := p.Schedule.Decision
	var problem scope.Condition
	if d.Scheduled {
		problem = p.findProblem(healthy)
	}
	if blocked := p.Drill.Decision; d.Scheduled && blocked.Warn && blocked.Action == drill.None {
		problem.Reason, problem.Message = cmp.Or(problem.Reason, blocked.Reason), problem.Message.Join(blocked.Message.AsNote())
	}

	c := scope.Condition{
		Status: status.ConditionStatus(d.Scheduled && problem.Reason == ""), Reason: cmp.Or(problem.Reason, d.Reason),
		Message: problem.Message.Join(d.Message.AsNote()).Join(p.Check.Decision.Warning.AsNote()),
	}

	// A warning of retention is shown, but backups still work. Expired backups may be what fills a store or a quota.
	mayLackRoom := c.Reason == reason.BackupFailed || c.Reason == reason.BackupRefused
	switch r := p.Prune.Report; {
	case r.IsWarning() && c.Status == metav1.ConditionTrue:
		c.Reason, c.Message = r.Reason, r.Message.Join(c.Message.AsNote())
	case r.HasExpired && mayLackRoom:
		c.Message = c.Message.Join(r.Message.AsNote())
	}
	return c
}

// findProblem returns the first other condition that reports a problem, or the zero value.
func (p *Plan) findProblem(healthy scope.Condition) scope.Condition {
	switch drilled, archiving := p.Drill.Condition(), p.Archive.Decision.Condition; {
	case healthy.Status == metav1.ConditionFalse:
		return healthy
	case drilled.Status == metav1.ConditionFalse:
		return drilled
	case archiving.IsFault():
		return scope.Condition(archiving)
	case p.Prune.Report.Reason == reason.KeepWithinTooShort:
		return scope.Condition{Reason: p.Prune.Report.Reason, Message: p.Prune.Report.Message}
	}
	return scope.Condition{}
}

// kstatusType returns the condition type to pass to status.WithKstatusCondition. A schedule that is idle because of a
// suspension, a hibernation or a restore has none.
func (p *Plan) kstatusType(h health.Health, conds []metav1.Condition, now metav1.Time) string {
	switch d, cluster := p.Schedule.Decision, p.Schedule.Observation.Cluster; {
	case meta.IsStatusConditionTrue(conds, v1alpha1.ConditionScheduled), d.Reason == reason.Suspended:
		return ""
	case d.Reason == reason.ClusterNotReady && (cluster.Hibernated || cluster.Restored):
		return ""
	case d.Reason == reason.ClusterNotReady:
		return v1alpha1.ConditionReconciling
	case d.Reason == reason.ClusterNotFound, d.Reason == reason.StoreNotFound:
		return status.StalledAfterGracePeriod(conds, v1alpha1.ConditionScheduled, now)
	case h.State == health.Overdue && len(p.Schedule.Observation.RunningBackups()) > 0: // The schedule catches up, as after a hibernation.
		return status.StalledAfterGracePeriod(conds, v1alpha1.ConditionHealthy, now)
	default:
		return v1alpha1.ConditionStalled
	}
}
