package controllers

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/observe"
)

// schedulePollInterval is the longest time between two reconciles of a schedule. The Secrets, the ServiceAccount and
// the PVC of its store are not watched.
const schedulePollInterval = time.Minute

// EtcdBackupScheduleReconciler reconciles EtcdBackupSchedules.
type EtcdBackupScheduleReconciler struct{ Operator }

// Reconcile observes one EtcdBackupSchedule, lets each of its parts act once, and updates the status.
// A part that fails holds up neither the others nor the status.
func (r *EtcdBackupScheduleReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	planned, err := r.observeAndPlan(ctx, r.Observer, req.NamespacedName)
	if planned != nil && planned.HasAction() { // No backup is created or deleted because of a stale cache.
		planned, err = r.confirmPlan(ctx, req.NamespacedName)
	}
	if planned == nil {
		return retryScheduleAfter(err)
	}

	var partErr error
	for _, part := range planned.Parts() {
		partErr = errors.Join(partErr, r.runPart(ctx, planned, part))
	}

	statusErr := r.updateStatus(ctx, planned)
	switch {
	case partErr != nil:
		return retryScheduleAfter(partErr)
	case apierrors.IsConflict(statusErr):
		return ctrl.Result{RequeueAfter: conflictRetryDelay}, nil
	case statusErr != nil:
		return ctrl.Result{}, statusErr
	}
	return ctrl.Result{RequeueAfter: scheduleRequeueAfter(planned)}, nil
}

// observeAndPlan returns nil without an error if the schedule is gone, or belongs to another operator.
// Backups outlive their schedule, so no cleanup is needed.
func (r *EtcdBackupScheduleReconciler) observeAndPlan(ctx context.Context, o *observe.Observer, key client.ObjectKey) (*backups.Plan, error) {
	s := &v1alpha1.EtcdBackupSchedule{}
	found, err := observe.GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackupSchedule, key.Namespace, key.Name, s)
	if err != nil {
		return nil, err
	}

	if found && s.DeletionTimestamp == nil {
		planned, err := backups.ObserveSchedule(ctx, o, s, r.Actor.JobInputs(nil))
		if err != nil || r.isResponsible(planned.Scope.Cluster, s) {
			return planned, err
		}
	}
	deleteScheduleMetrics(key)
	return nil, nil
}

// confirmPlan is observeAndPlan with reads from the API server.
func (r *EtcdBackupScheduleReconciler) confirmPlan(ctx context.Context, key client.ObjectKey) (*backups.Plan, error) {
	live, err := r.observeAndPlan(ctx, r.Observer.WithLiveReads(), key)
	if live == nil || !live.HasAction() {
		return live, err
	}

	s := live.Scope.Schedule
	if err := r.confirmResponsibility(ctx, live.Scope.Cluster, s, &s.Status.Operator); err != nil {
		return nil, err
	}
	return live, nil
}

// runPart performs the action of a part, reports it, and decides again. If the API server rejects a new object, the part gets another turn.
func (r *EtcdBackupScheduleReconciler) runPart(ctx context.Context, planned *backups.Plan, part backups.Part) error {
	hasAction := part.HasAction()
	event, err := part.Act(ctx, r.Actor)
	if failed, ok := errors.AsType[*scope.CreateError](err); ok && isRejectedCreation(err) {
		part.Reject(describeRejection(failed.Object, err))
		planned.Decide(r.Observer.Now())
		return r.runPart(ctx, planned, part) // The recursion ends because a rejected action is not decided again.
	}
	if err != nil || !hasAction {
		return err
	}

	if s := planned.Scope.Schedule; event != nil {
		text := scope.NewPrinter(s).Print(event.Message)
		log.FromContext(ctx).Info(text, "action", event.Action, "reason", event.Reason)
		r.recordEvent(s, event.Related, event.Warn, string(event.Reason), event.Action, text)
	}
	planned.Decide(r.Observer.Now())
	return nil
}

// retryScheduleAfter returns the result of a reconcile that has ended early. err may be nil.
func retryScheduleAfter(err error) (ctrl.Result, error) {
	switch {
	case apierrors.IsConflict(err), errors.Is(err, act.ErrNotYet):
		return ctrl.Result{RequeueAfter: transientRetryDelay}, nil
	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return ctrl.Result{}, nil // No object can be created in a terminating namespace.
	}
	return ctrl.Result{}, err
}

// scheduleRequeueAfter returns the delay until the next reconcile. A write of the status triggers none.
func scheduleRequeueAfter(planned *backups.Plan) time.Duration {
	switch {
	case planned.Check.WasRecorded: // The archiver may have waited for the check, or its inputs may have changed meanwhile.
		return conflictRetryDelay
	case planned.HasAction():
		return transientRetryDelay
	case planned.Scope.Summary.TemplateProblem != nil && schedule.BlocksBackups(planned.Schedule.Decision.Reason):
		return planned.RequeueAfter(steadyPollInterval)
	}
	return planned.RequeueAfter(schedulePollInterval)
}

// updateStatus updates the metrics, and applies the status if it has changed.
func (r *EtcdBackupScheduleReconciler) updateStatus(ctx context.Context, planned *backups.Plan) error {
	s, desired := planned.Scope.Schedule, planned.Status(r.Observer.Self, r.now())
	setDrillMetrics(client.ObjectKeyFromObject(s), desired)
	setArchiveMetrics(client.ObjectKeyFromObject(s), planned.Archive.Decision, r.Observer.Now())
	if equality.Semantic.DeepEqual(planned.Scope.StoredStatus, desired) {
		return nil
	}

	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdBackupSchedule, s, desired); client.IgnoreNotFound(err) != nil {
		return err
	}
	r.reportConditionChanges(ctx, planned, desired.Conditions)
	return nil
}

// reportConditionChanges emits one Event for each condition whose status or reason has changed.
func (r *EtcdBackupScheduleReconciler) reportConditionChanges(ctx context.Context, planned *backups.Plan, conditions []metav1.Condition) {
	s, stored := planned.Scope.Schedule, planned.Scope.StoredStatus.Conditions
	for _, c := range conditions {
		isWarning := c.Status == metav1.ConditionFalse && c.Reason != string(reason.ArchivePaused)
		switch c.Type {
		case v1alpha1.ConditionStoreChecked, v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled:
			continue // A store check is reported when it is recorded. Reconciling and Stalled are derived from other conditions.
		case v1alpha1.ConditionRetentionApplied:
			if !isWarning {
				continue // Each action of retention has its own Event.
			}
		case v1alpha1.ConditionScheduled:
			if c.Reason != string(planned.Schedule.Decision.Reason) {
				continue // It repeats a problem that another condition reports.
			}
			isWarning = planned.NeedsAttention()
		}

		if previous := meta.FindStatusCondition(stored, c.Type); previous == nil || previous.Status != c.Status || previous.Reason != c.Reason {
			log.FromContext(ctx).Info(c.Message, "condition", c.Type, "status", c.Status, "reason", c.Reason)
			r.recordEvent(s, nil, isWarning, c.Reason, c.Type, c.Message)
		}
	}
}
