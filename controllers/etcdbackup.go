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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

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
	actionErr := r.performAction(ctx, backup, observed, decision)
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
	if err := r.updateStatus(ctx, backup, observed, decision); err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: r.requeueAfter(decision)}, nil
}

// explainJobRejection returns the status to report if the API server rejected the action's Job, and otherwise the zero value.
func explainJobRejection(o backupplan.Observation, action backupplan.Action, err error) backupplan.Decision {
	switch {
	case action == backupplan.Start && (apierrors.IsInvalid(err) || apierrors.IsForbidden(err)):
		return o.SaveJobRejected(describeRejection("the Job", err), apierrors.IsInvalid(err))
	case action == backupplan.Find && isRejection(err):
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
	objects := &backups.BackupScope{Backup: b, Cluster: s.Cluster, SaveJob: s.SaveJob, Store: s.Store}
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
func (r *EtcdBackupReconciler) updateStatus(ctx context.Context, b *v1alpha1.EtcdBackup, s *backups.BackupResult, d backupplan.Decision) error {
	var startTime metav1.Time
	if s.SaveJob != nil {
		startTime = s.SaveJob.CreationTimestamp
	}
	desired := backups.ForBackup(b, s.Observation, d, r.Observer.Self, startTime, r.now())
	if desired.Operator != "" {
		desired.Operator = r.Observer.Self // A finished backup is handed over too, so that only one operator deletes its data.
	}
	desired.Progress = status.ProgressOf(s.Copy, b.Status.Progress)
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
		return r.backupActor().AnnotateStoredAs(ctx, b)
	}
	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdBackup, b, desired); client.IgnoreNotFound(err) != nil {
		return err
	}
	if d.Outcome != "" && s.Observation.Outcome != d.Outcome {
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

// SetupWithManager registers the reconciler and its watches.
func (r *EtcdBackupReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdBackup{}).
		Owns(&batchv1.Job{}).
		Watches(&corev1.Pod{}, enqueueByLabel(v1alpha1.LabelBackup)).
		Watches(&v1alpha1.EtcdCluster{}, r.enqueueDependents(&v1alpha1.EtcdBackupList{}, "backups", hasPendingWork),
			builder.WithPredicates(clusterAvailabilityChanged())).
		WatchesRawSource(slotSource(r.BackupSlots, r.adoptBackups)).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}
