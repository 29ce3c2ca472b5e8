package controllers

import (
	"context"
	"errors"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/archiveplan"
	"github.com/quorate/quorate/internal/operator/backups/drillplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// EtcdBackupScheduleReconciler reconciles EtcdBackupSchedules.
type EtcdBackupScheduleReconciler struct{ Operator }

// schedulePlan holds the observations of a schedule, its drill and its archive, and the decision for each.
type schedulePlan struct {
	schedule        *v1alpha1.EtcdBackupSchedule
	observed        *backups.ScheduleResult
	decision        scheduleplan.Decision
	observedDrill   *backups.DrillResult
	drillDecision   drillplan.Decision
	observedArchive *backups.ArchiveResult
	archiveDecision archiveplan.Decision
}

// hasAction reports whether any decision has an action.
func (p *schedulePlan) hasAction() bool {
	return p.decision.Action != scheduleplan.None || p.drillDecision.Action != drillplan.None || p.archiveDecision.Action != archiveplan.None
}

// Reconcile observes one EtcdBackupSchedule, starts or stops its archiver, performs at most one other action, and updates the status.
func (r *EtcdBackupScheduleReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	schedule := &v1alpha1.EtcdBackupSchedule{}
	if err := r.Client.Get(ctx, req.NamespacedName, schedule); err != nil {
		if apierrors.IsNotFound(err) {
			deleteScheduleMetrics(req.NamespacedName)
		}
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	planned, err := r.observeAndPlan(ctx, r.backupObserver(), schedule)
	if err != nil {
		return ctrl.Result{}, err
	}
	if schedule.DeletionTimestamp != nil || !r.isResponsible(planned.observed.Cluster, schedule) {
		deleteScheduleMetrics(req.NamespacedName)
		return ctrl.Result{}, nil // Backups outlive their schedule, so no cleanup is needed.
	}
	if planned.hasAction() {
		if planned, err = r.confirmPlan(ctx, planned); err != nil {
			return ctrl.Result{}, err
		}
		if planned == nil {
			return ctrl.Result{RequeueAfter: conflictRetryDelay}, nil
		}
	}
	r.performArchiverAction(ctx, planned)
	actionErr := r.performOrReplan(ctx, planned)
	performed, performedDrill := planned.decision, planned.drillDecision
	if performed.Action != scheduleplan.None {
		performedDrill = drillplan.Decision{} // A reconcile performs at most one action.
	} else if actionErr == nil {
		actionErr = r.performDrillAction(ctx, planned)
		performedDrill = planned.drillDecision
	}
	switch {
	case apierrors.IsConflict(actionErr), errors.Is(actionErr, act.ErrNotYet):
		return ctrl.Result{RequeueAfter: transientRetryDelay}, nil
	case apierrors.HasStatusCause(actionErr, corev1.NamespaceTerminatingCause):
		return ctrl.Result{}, nil // No object can be created in a terminating namespace.
	case actionErr != nil:
		return ctrl.Result{}, actionErr
	}
	return r.publish(ctx, planned, performed, performedDrill)
}

// publish updates the status and returns the delay until the next reconcile. It first adds the effect of the action to the
// observation, so that a scheduled run needs only one status write.
func (r *EtcdBackupScheduleReconciler) publish(
	ctx context.Context, planned *schedulePlan, performed scheduleplan.Decision, performedDrill drillplan.Decision,
) (ctrl.Result, error) {
	now := r.Observer.Now()
	planned.observed.ApplyDecision(performed, now)
	if performed.Action == scheduleplan.Make {
		planned.archiveDecision.RecordBackup(now)
	}
	next := scheduleplan.Next(planned.observed.Observation, now)
	health := planned.observed.Health(next, now)
	drillView := r.buildDrillView(planned, performedDrill, now)
	if err := r.updateStatus(ctx, planned, performed, next, health, drillView); apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: conflictRetryDelay}, nil
	} else if err != nil {
		return ctrl.Result{}, err
	}
	if performed.Action == scheduleplan.Record && planned.observed.Checked.Record.LastStoreCheckScope != planned.observed.CheckScope {
		return ctrl.Result{RequeueAfter: transientRetryDelay}, nil // The inputs have changed during the check.
	}
	delay := minNonZero(scheduleRequeueAfter(planned.observed.Observation, next), drillRequeueAfter(drillView))
	if performed.Action == scheduleplan.Record && planned.observedArchive.Observation.StartedEmpty {
		delay = conflictRetryDelay // The archiver has waited for this check.
	}
	return ctrl.Result{RequeueAfter: minNonZero(delay, planned.archiveDecision.RequeueAfter)}, nil
}

// observeAndPlan observes a schedule, its drill and its archive, and decides the next step for each.
func (r *EtcdBackupScheduleReconciler) observeAndPlan(
	ctx context.Context, observer backups.Observer, s *v1alpha1.EtcdBackupSchedule,
) (*schedulePlan, error) {
	observed, err := observer.ObserveSchedule(ctx, s)
	if err != nil {
		return nil, fmt.Errorf("observe: %w", err)
	}
	observedDrill, err := observer.ObserveDrill(ctx, s, observed)
	if err != nil {
		return nil, fmt.Errorf("observe drills: %w", err)
	}
	if run := observedDrill.Observation.TempCluster; run != nil {
		observed.Observation.BackupsInUse = append(observed.Observation.BackupsInUse, run.Backup)
	}
	observedArchive, err := observer.ObserveArchive(ctx, s, observed, resource.JobInputs{BackupImage: r.Actor.BackupImage, ProxyEnv: r.Actor.ProxyEnv})
	if err != nil {
		return nil, fmt.Errorf("observe the archive: %w", err)
	}
	now := observer.Now()
	planned := &schedulePlan{schedule: s, observed: observed, observedDrill: observedDrill, observedArchive: observedArchive}
	planned.drillDecision = drillplan.Next(observedDrill.Observation, now)
	planned.decideBackups(now)
	return planned, nil
}

// confirmPlan observes and plans again, reading from the API server instead of the cache, so that no backup is created
// or deleted because of stale data. It returns the new plan if that has the same step, and nil otherwise.
func (r *EtcdBackupScheduleReconciler) confirmPlan(ctx context.Context, cached *schedulePlan) (*schedulePlan, error) {
	liveObserver := r.liveBackupObserver()
	s := &v1alpha1.EtcdBackupSchedule{}
	if err := liveObserver.Live.Get(ctx, client.ObjectKeyFromObject(cached.schedule), s); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	live, err := r.observeAndPlan(ctx, liveObserver, s)
	if err != nil || !r.isResponsible(live.observed.Cluster, s) || s.UID != cached.schedule.UID ||
		live.decision.Action != cached.decision.Action || live.decision.Backup != cached.decision.Backup ||
		!isSameDrillStep(live.drillDecision, cached.drillDecision) {
		return nil, err
	}
	if err = r.confirmResponsibility(ctx, live.observed.Cluster, s, &s.Status.Operator); apierrors.IsConflict(err) || errors.Is(err, act.ErrNotYet) {
		return nil, nil
	}
	return live, err
}

// performOrReplan performs the planned action. If the API server rejects a new EtcdBackup or the Job of a store check,
// it records the rejection in the observation and plans again.
func (r *EtcdBackupScheduleReconciler) performOrReplan(ctx context.Context, planned *schedulePlan) error {
	err := r.performAction(ctx, planned)
	switch o := &planned.observed.Observation; {
	case isRejectedCreation(err) && planned.decision.Action == scheduleplan.Make:
		o.CreateError = describeRejection("the backup that is due", err)
	case isRejectedCreation(err) && planned.decision.Action == scheduleplan.CheckStore:
		o.StoreCheck.CreateError = describeRejection("the Job that checks the store", err)
	default:
		return err
	}
	planned.decision = scheduleplan.Next(planned.observed.Observation, r.Observer.Now())
	return r.performOrReplan(ctx, planned) // The recursion ends because a rejected action is not planned again.
}

// isRejectedCreation reports whether the API server rejected a new object, other than in a terminating namespace.
func isRejectedCreation(err error) bool {
	return isRejection(err) && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}

// describeRejection returns the message for an object that the API server rejected.
func describeRejection(object string, err error) message.Message {
	if statusErr, ok := errors.AsType[*apierrors.StatusError](err); ok {
		err = statusErr
	}
	m := message.Newf("Kubernetes refuses %s: %s", object, message.Clause(sanitizeError(err)))
	if classifyActionError(err).Cause == state.CauseQuotaExceeded {
		return m.Advise(advice.RaiseResourceQuota)
	}
	return m.Advise(advice.AllowRequest)
}

// performAction performs the planned action, if any, and reports it in the log and as an Event.
func (r *EtcdBackupScheduleReconciler) performAction(ctx context.Context, planned *schedulePlan) error {
	d := planned.decision
	if d.Action == scheduleplan.None {
		return nil
	}
	observed := planned.observed
	scope := &backups.ScheduleScope{
		Schedule: planned.schedule, Cluster: observed.Cluster, Backups: observed.Backups, StoreCheck: observed.StoreCheck,
		Store: observed.Store, CheckScope: observed.CheckScope, RecoveryScope: observed.RecoveryScope, ArchivePeriod: observed.Observation.Archive.Period,
	}
	if d.Action == scheduleplan.CheckStore {
		var err error
		if scope.ExpireArchive, err = r.liveBackupObserver().MayExpireArchive(ctx, planned.schedule, observed); err != nil {
			return err
		}
	}
	if err := r.backupActor().DoScheduleAction(ctx, scope, d); err != nil {
		return fmt.Errorf("%s: %w", d.Action, err)
	}
	text := backups.SchedulePrinter(planned.schedule).Print(d.ActionMessage)
	log.FromContext(ctx).Info(text, "action", d.Action, "backup", d.Backup, "reason", d.ActionReason)
	var related runtime.Object
	if d.Backup != "" {
		related = &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: planned.schedule.Namespace, Name: d.Backup}}
	}
	warn := d.ActionReason == reason.MissingInStore || d.ActionReason == reason.StoreCheckFailed
	r.recordEvent(planned.schedule, related, warn, string(d.ActionReason), string(d.Action), text)
	return nil
}

// updateStatus updates the metrics, and applies the status if it has changed.
func (r *EtcdBackupScheduleReconciler) updateStatus(
	ctx context.Context, planned *schedulePlan, performed, next scheduleplan.Decision, health scheduleplan.Health, drillView backups.DrillView,
) error {
	s := planned.schedule
	desired := backups.ForSchedule(s, backups.ScheduleView{
		Observation: planned.observed.Observation, Health: health, ObservedSpec: planned.observed.ObservedSpec,
		Decision: next, Performed: performed, Backups: planned.observed.Backups, Operator: r.Observer.Self, Drill: drillView,
		Checked: planned.observed.Checked, BackupInputs: planned.observed.BackupInputs, Archive: planned.archiveDecision,
		DefaultArchive: planned.observed.DefaultArchive,
	}, r.now())
	setDrillMetrics(client.ObjectKeyFromObject(s), desired)
	setArchiveMetrics(client.ObjectKeyFromObject(s), planned.archiveDecision, r.Observer.Now())
	if equality.Semantic.DeepEqual(s.Status, desired) {
		return nil
	}
	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdBackupSchedule, s, desired); client.IgnoreNotFound(err) != nil {
		return err
	}
	r.reportConditionChanges(ctx, s, desired, next)
	return nil
}

// reportConditionChanges emits one Event for each condition whose status or reason has changed. Events for actions
// come from performAction.
func (r *EtcdBackupScheduleReconciler) reportConditionChanges(
	ctx context.Context, s *v1alpha1.EtcdBackupSchedule, desired v1alpha1.EtcdBackupScheduleStatus, d scheduleplan.Decision,
) {
	for _, c := range desired.Conditions {
		if c.Type == v1alpha1.ConditionStoreChecked || c.Type == v1alpha1.ConditionReconciling || c.Type == v1alpha1.ConditionStalled {
			continue // A store check is reported when it is recorded. Reconciling and Stalled are derived from other conditions.
		}
		if c.Type == v1alpha1.ConditionScheduled && c.Reason != string(d.Reason) {
			continue // Scheduled repeats a problem that another condition reports.
		}
		previous := meta.FindStatusCondition(s.Status.Conditions, c.Type)
		if previous != nil && previous.Status == c.Status && previous.Reason == c.Reason {
			continue
		}
		isWarning := c.Type == v1alpha1.ConditionScheduled && d.Warn || c.Type != v1alpha1.ConditionScheduled && c.Status == metav1.ConditionFalse
		isWarning = isWarning && c.Reason != string(reason.ArchivePaused)
		log.FromContext(ctx).Info(c.Message, "condition", c.Type, "status", c.Status, "reason", c.Reason)
		r.recordEvent(s, nil, isWarning, c.Reason, c.Type, c.Message)
	}
}

// schedulePollInterval is the longest time between two reconciles of a schedule. The Secrets, the ServiceAccount and
// the PVC of its store are not watched.
const schedulePollInterval = time.Minute

// scheduleRequeueAfter returns the delay until the next reconcile.
func scheduleRequeueAfter(o scheduleplan.Observation, next scheduleplan.Decision) time.Duration {
	if o.TemplateProblem != nil && scheduleplan.BlocksBackups(next.Reason) {
		return minNonZero(next.RequeueAfter, steadyPollInterval)
	}
	return minNonZero(next.RequeueAfter, schedulePollInterval)
}

// mapToSchedules maps a complete backup to all schedules of its source, because each checks the recovery after every backup.
func (r *EtcdBackupScheduleReconciler) mapToSchedules(ctx context.Context, o client.Object) []reconcile.Request {
	b := o.(*v1alpha1.EtcdBackup)
	if b.Status.CompletionTime == nil {
		return nil
	}
	return r.requestSchedulesOf(ctx, b, b.Spec.SourceName())
}

// mapToSiblings returns requests for all schedules of a schedule's source. Only one of them archives, and another must take over at once.
func (r *EtcdBackupScheduleReconciler) mapToSiblings(ctx context.Context, o client.Object) []reconcile.Request {
	return r.requestSchedulesOf(ctx, o, o.(*v1alpha1.EtcdBackupSchedule).Spec.SourceName())
}

// requestSchedulesOf returns requests for the schedules that back up a source in the namespace of o.
func (r *EtcdBackupScheduleReconciler) requestSchedulesOf(ctx context.Context, o client.Object, source string) (requests []reconcile.Request) {
	list := &v1alpha1.EtcdBackupScheduleList{}
	if err := r.Client.List(ctx, list, client.InNamespace(o.GetNamespace()), objectcache.OfSource(source), client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "list the schedules of a source", "source", source)
	}
	for i := range list.Items {
		requests = append(requests, requestsForName(o, list.Items[i].Name)...)
	}
	return requests
}

// SetupWithManager registers the reconciler and its watches.
func (r *EtcdBackupScheduleReconciler) SetupWithManager(mgr ctrl.Manager) error {
	if err := (&externalEtcdReconciler{r.Operator}).setupWithManager(mgr); err != nil {
		return err
	}
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdBackupSchedule{}, builder.WithPredicates(predicate.Or(specChanged(), predicate.AnnotationChangedPredicate{}))).
		Owns(&batchv1.Job{}).
		Watches(&v1alpha1.EtcdBackupSchedule{}, handler.EnqueueRequestsFromMapFunc(r.mapToSiblings), builder.WithPredicates(specChanged())).
		Watches(&corev1.Pod{}, enqueueByLabel(v1alpha1.LabelSchedule)).
		Watches(&v1alpha1.EtcdBackup{}, enqueueByLabel(v1alpha1.LabelSchedule)).
		Watches(&v1alpha1.EtcdBackup{}, handler.EnqueueRequestsFromMapFunc(r.mapToSchedules), builder.WithPredicates(backupHealthChanged())).
		Watches(&v1alpha1.EtcdBackupStore{}, r.enqueueStoreUsers(v1alpha1.KindEtcdBackupSchedule)).
		Watches(&v1alpha1.EtcdCluster{}, enqueueByLabel(v1alpha1.LabelDrill), builder.WithPredicates(drillProgressChanged())).
		Watches(&v1alpha1.EtcdCluster{}, r.enqueueDependents(&v1alpha1.EtcdBackupScheduleList{}, "schedules", nil),
			builder.WithPredicates(predicate.Or(clusterAvailabilityChanged(), archiveInputsChanged()))).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}
