package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// EtcdBackupReconciler reconciles EtcdBackups.
type EtcdBackupReconciler struct{ Operator }

// Reconcile observes one EtcdBackup, performs at most one action, and updates the status.
func (r *EtcdBackupReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	backup := &v1alpha1.EtcdBackup{}
	if err := r.Client.Get(ctx, req.NamespacedName, backup); err != nil {
		r.BackupSlots.Release(req.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	observed, err := r.backupObserver().ObserveBackup(ctx, backup)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("observe: %w", err)
	}
	if !r.isResponsible(observed.Cluster, backup) {
		r.BackupSlots.Release(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	decision, err := r.planWithinLimit(ctx, backup, observed)
	if err != nil {
		return ctrl.Result{}, err
	}
	exemption, exemptionErr := r.reconcileExemption(ctx, backup, observed)
	actionErr := cmp.Or(exemptionErr, r.performAction(ctx, backup, observed, decision))
	switch rejection := explainJobRejection(observed.Observation, decision.Action, actionErr); {
	case apierrors.IsConflict(actionErr), errors.Is(actionErr, act.ErrNotYet):
		return ctrl.Result{RequeueAfter: transientRetryDelay}, nil
	case apierrors.HasStatusCause(actionErr, corev1.NamespaceTerminatingCause):
		return ctrl.Result{}, nil // No Job can be created in a terminating namespace. The data stays in the store.
	case rejection.Reason != "":
		r.BackupSlots.Vacate(req.NamespacedName)
		decision = rejection
	case actionErr != nil:
		return ctrl.Result{}, fmt.Errorf("%s: %w", decision.Action, actionErr)
	case decision.Action == backupplan.Remove:
		return ctrl.Result{}, nil // If the object still exists, a watch event triggers the next reconcile.
	}
	if err := r.updateStatus(ctx, backup, observed, decision, exemption); err != nil {
		return ctrl.Result{}, err
	}
	if exemption.Reason == reason.ExemptionPending {
		return ctrl.Result{RequeueAfter: steadyPollInterval}, nil
	}
	return ctrl.Result{RequeueAfter: r.requeueAfter(decision)}, nil
}

// reconcileExemption brings the store in line with the backup's label, and returns the status to report.
func (r *EtcdBackupReconciler) reconcileExemption(ctx context.Context, b *v1alpha1.EtcdBackup, s *backups.BackupResult) (backupplan.ExemptionDecision, error) {
	d := backupplan.NextExemption(s.Exemption)
	if !d.CreateJob && !d.DeleteJob {
		return d, nil
	}
	if err := r.confirmResponsibility(ctx, s.Cluster, b, &b.Status.Operator); err != nil {
		return d, err
	}

	err := r.backupActor().ChangeExemption(ctx, b, s, d)
	if d.CreateJob && isRejectedCreation(err) {
		s.Exemption.Problem = describeRejection("the Job", err)
		return backupplan.NextExemption(s.Exemption), nil
	}
	return d, err
}

// explainJobRejection returns the status to report if the API server rejected the action's Job, and otherwise the zero value.
func explainJobRejection(o backupplan.Observation, action backupplan.Action, err error) backupplan.Decision {
	switch {
	case action == backupplan.Start && (apierrors.IsInvalid(err) || apierrors.IsForbidden(err)):
		return o.SaveJobRejected(describeRejection("the Job", err), apierrors.IsInvalid(err))
	case (action == backupplan.Find || action == backupplan.Confirm) && isRejection(err):
		return backupplan.FindJobRejected(describeRejection("the Job that looks for the backup", err))
	case action == backupplan.Erase && isRejection(err):
		return o.DeletionBlocked(describeRejection("the Job", err))
	}
	return backupplan.Decision{}
}

// performAction performs the planned action, if any, and reports it in the log and as an Event.
func (r *EtcdBackupReconciler) performAction(ctx context.Context, b *v1alpha1.EtcdBackup, s *backups.BackupResult, d backupplan.Decision) error {
	if d.Action == backupplan.None {
		return nil
	}
	if err := r.confirmResponsibility(ctx, s.Cluster, b, &b.Status.Operator); err != nil {
		return err
	}
	objects := &backups.BackupScope{Backup: b, Cluster: s.Cluster, SaveJob: s.SaveJob, Store: s.Store, ConfirmJob: s.ConfirmJob, Claims: s.Claims}
	if d.Action == backupplan.Start {
		objects.MemberImage = r.Observer.Renderer.VerifyingImage(b, s.Cluster)
	}
	err := r.backupActor().DoBackupAction(ctx, objects, d.Action)
	if err != nil {
		return err
	}
	text := scope.NewBackupPrinter(b).Print(d.Message)
	log.FromContext(ctx).Info(text, "action", d.Action, "reason", d.Reason)
	r.recordEvent(b, nil, d.Warn, string(d.Reason), string(d.Action), text)
	return nil
}

// updateStatus applies the status if it has changed, and emits an Event when the backup completes or fails.
// Otherwise it updates the annotation that is derived from the status.
func (r *EtcdBackupReconciler) updateStatus(
	ctx context.Context, b *v1alpha1.EtcdBackup, s *backups.BackupResult, d backupplan.Decision, exemption backupplan.ExemptionDecision,
) error {
	var startTime metav1.Time
	if s.SaveJob != nil {
		startTime = s.SaveJob.CreationTimestamp
	}
	desired := backups.WithExemption(b, backups.ForBackup(b, s.Observation, d, r.Observer.Self, startTime, r.now()), exemption, r.now())
	if desired.Operator != "" {
		desired.Operator = r.Observer.Self // A finished backup is handed over too, so that only one operator deletes its data.
	}
	desired.Progress = status.ProgressOf(s.Copy, b.Status.Progress)
	if d.Reason == reason.Running && s.SaveJob != nil {
		desired.Progress = status.WithJobProgress(desired.Progress, r.Observer.ReadJobProgress(ctx, b.Namespace, s.SaveJob.Name))
	}
	if s.SaveJob != nil && desired.Record.JobUID == "" {
		desired.Record.JobUID = string(s.SaveJob.UID)
	}
	if s.Store != nil && desired.StoreURL == "" && desired.StartTime != nil { // An inherited backup was found.
		desired.StoreName, desired.StoreURL = s.Store.Name, storeref.URL(s.Store)
	}
	if s.Cluster != nil && d.Reason != "" {
		desired.Record.JobDefaults = resource.JobDefaultsToRecord(s.Cluster)
	}
	if equality.Semantic.DeepEqual(b.Status, desired) {
		return r.backupActor().AnnotateStoredAs(ctx, b, s.SavedManifest())
	}
	desired.DeletionTime = nil // The schedule owns this field. A value from a stale cache must not bring a mark back.
	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdBackup, b, desired); client.IgnoreNotFound(err) != nil {
		return err
	}
	isOneOfMany := d.Outcome == backupplan.OutcomeComplete && s.ConfirmJob != nil
	if d.Outcome != "" && s.Observation.Outcome != d.Outcome && !isOneOfMany {
		text := scope.NewBackupPrinter(b).Print(d.Message)
		log.FromContext(ctx).Info(text, "reason", d.Reason, "outcome", d.Outcome)
		r.recordEvent(b, nil, d.Warn, string(d.Reason), string(d.Outcome), text)
	}
	return nil
}

// requeueAfter returns the delay until the next reconcile, or zero for none. Jobs and clusters are watched, but
// stores, Secrets and the causes that keep a pod from starting must be polled.
func (r *EtcdBackupReconciler) requeueAfter(d backupplan.Decision) time.Duration {
	switch {
	case d.RequeueAfter > 0:
		return d.RequeueAfter
	case d.Reason == "" || d.Outcome != "":
		return 0
	case d.Reason == reason.Running || d.Reason == reason.PodNotStarting:
		return blockedPollInterval
	}
	return steadyPollInterval
}

// hasPendingWork reports whether an EtcdBackup has not completed yet, or its data is to be deleted.
func hasPendingWork(o client.Object) bool {
	b := o.(*v1alpha1.EtcdBackup)
	return b.Status.CompletionTime == nil || b.Annotations[v1alpha1.AnnotationDeleteData] != ""
}

// confirmJobEnded accepts the end and the deletion of a Job that confirms inherited backups.
func confirmJobEnded() predicate.Predicate {
	return predicate.And(
		predicate.NewPredicateFuncs(func(o client.Object) bool { return strings.HasPrefix(o.GetName(), resource.ConfirmJobPrefix) }),
		predicate.Funcs{CreateFunc: func(event.CreateEvent) bool { return false }},
		updatePredicate(func(old, updated *batchv1.Job) bool {
			return len(old.Status.Conditions) != len(updated.Status.Conditions)
		}),
	)
}

// mapToUnconfirmed returns requests for the inherited backups in the namespace of a Job that may wait for it.
func (r *EtcdBackupReconciler) mapToUnconfirmed(ctx context.Context, job client.Object) (requests []reconcile.Request) {
	list := &v1alpha1.EtcdBackupList{}
	if err := r.Client.List(ctx, list, client.InNamespace(job.GetNamespace()), client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "list the backups that wait for a Job", "job", job.GetName())
	}
	for i := range list.Items {
		if b := &list.Items[i]; b.Status.StartTime == nil && b.Annotations[v1alpha1.AnnotationManifest] != "" {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(b)})
		}
	}
	return requests
}

// SetupWithManager registers the reconciler and its watches.
func (r *EtcdBackupReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdBackup{}).
		Owns(&batchv1.Job{}).
		Watches(&batchv1.Job{}, handler.EnqueueRequestsFromMapFunc(r.mapToUnconfirmed), builder.WithPredicates(confirmJobEnded())).
		Watches(&corev1.Pod{}, enqueueByLabel(v1alpha1.LabelBackup)).
		Watches(&v1alpha1.EtcdCluster{}, r.enqueueDependents(&v1alpha1.EtcdBackupList{}, "backups", hasPendingWork),
			builder.WithPredicates(clusterAvailabilityChanged())).
		WatchesRawSource(slotSource(r.BackupSlots, r.adoptBackups)).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}
