package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// EtcdRestoreReconciler updates the status of EtcdRestores, marks a backup that one finds lost, and creates the Job of a dry run.
// EtcdClusterReconciler performs the restore, so that a cluster is changed by one action at a time.
type EtcdRestoreReconciler struct {
	Operator
	clusters *clusterStates
}

// NewRestoreReconciler returns the reconciler that reports the progress of the restores that r performs.
func (r *EtcdClusterReconciler) NewRestoreReconciler() *EtcdRestoreReconciler {
	return &EtcdRestoreReconciler{Operator: r.Operator, clusters: &r.clusters}
}

// Reconcile updates the status of one EtcdRestore.
func (r *EtcdRestoreReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	restore := &v1alpha1.EtcdRestore{}
	if err := r.Client.Get(ctx, req.NamespacedName, restore); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if restore.IsFinished() {
		return ctrl.Result{}, nil
	}
	cluster := &v1alpha1.EtcdCluster{}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: restore.Namespace, Name: restore.Spec.ClusterName}, cluster)
	switch {
	case client.IgnoreNotFound(err) != nil:
		return ctrl.Result{}, fmt.Errorf("read EtcdCluster %q: %w", restore.Spec.ClusterName, err)
	case err != nil:
		progress := decision.RestoreStatus{Reason: reason.ClusterNotFound, Message: r.describeMissingCluster(ctx, restore)}
		return ctrl.Result{RequeueAfter: steadyPollInterval}, r.updateStatus(ctx, restore, nil, progress) // The wait becomes Stalled after a grace period.
	case !r.isResponsible(cluster, restore) || cluster.DeletionTimestamp != nil:
		return ctrl.Result{}, nil
	}
	progress, delay, err := r.observeProgress(ctx, restore, cluster)
	if err != nil {
		return ctrl.Result{}, err
	}
	if err := r.markBackup(ctx, restore); err != nil { // The plugin deletes its EtcdRestore as soon as the status shows a failure.
		return ctrl.Result{}, err
	}
	if progress.Failed {
		if confirmed, err := r.confirmFailure(ctx, restore, cluster); err != nil {
			return ctrl.Result{}, err
		} else if !confirmed {
			return ctrl.Result{RequeueAfter: progressPollInterval}, nil
		}
	}
	return ctrl.Result{RequeueAfter: delay}, r.updateStatus(ctx, restore, cluster, progress)
}

func (r *EtcdRestoreReconciler) describeMissingCluster(ctx context.Context, restore *v1alpha1.EtcdRestore) message.Message {
	typed := restore.Spec.ClusterName
	intended := r.Observer.FindIntendedName(ctx, &v1alpha1.EtcdClusterList{}, restore.Namespace, typed)
	correct := advice.CorrectRestore.With("restore", restore.Name, "rightCluster", intended, "backup", "", "store", "")
	return message.New(message.Absence(v1alpha1.KindEtcdCluster, typed, intended),
		cmp.Or(correct.If(intended != ""), advice.StartFromBackup), advice.DeleteRestore.With("restore", restore.Name))
}

// markBackup records on the EtcdBackup that a restore has read that its data is missing or damaged, or is present again.
func (r *EtcdRestoreReconciler) markBackup(ctx context.Context, restore *v1alpha1.EtcdRestore) error {
	sightings, err := r.Observer.ObserveRestoreSightings(ctx, restore)
	return cmp.Or(err, storecheck.RecordSightings(ctx, r.Actor, sightings))
}

// confirmFailure checks a permanent failure against the live EtcdCluster. An automatic recovery fails only once the
// status shows that its loss of quorum has ended. Until then, its successor would need the same name.
func (r *EtcdRestoreReconciler) confirmFailure(ctx context.Context, restore *v1alpha1.EtcdRestore, cached *v1alpha1.EtcdCluster) (bool, error) {
	live := &v1alpha1.EtcdCluster{}
	if err := r.Observer.Live.Get(ctx, client.ObjectKeyFromObject(cached), live); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	return live.Status.ClusterID == cached.Status.ClusterID && equality.Semantic.DeepEqual(live.Status.Record.Restore, cached.Status.Record.Restore) &&
		slices.Equal(live.Status.Record.RolledBack, cached.Status.Record.RolledBack) && resource.SurvivorRestore(live).Name != restore.Name, nil
}

// observeProgress observes the cluster as EtcdClusterReconciler does. It returns the progress of the restore and the
// delay until the next reconcile, or zero for none.
func (r *EtcdRestoreReconciler) observeProgress(
	ctx context.Context, restore *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster,
) (decision.RestoreStatus, time.Duration, error) {
	observer := r.Observer.WithOwnConnections()
	defer observer.Disconnect(client.ObjectKeyFromObject(cluster))
	observed, err := observer.Observe(ctx, cluster)
	if err != nil {
		return decision.RestoreStatus{}, 0, fmt.Errorf("observe: %w", err)
	}
	kept := cmp.Or(r.clusters.find(client.ObjectKeyFromObject(cluster)), &clusterState{})
	observed.Observation.RejectedActions = kept.rejections.activeRejections(cluster, r.Observer.Now())
	observed.Observation.OutageIsNew = kept.outage.isNew(observed, r.Observer.Now())
	if restore.Spec.DryRun {
		return r.previewRestore(ctx, restore, cluster, observed)
	}
	if record := cluster.Status.Record.Restore; record != nil && record.UID == string(restore.UID) && record.CompletionTime != nil {
		return status.CompletedRestore(record), 0, nil
	}
	if refusal := plan.RestoreRefusal(&observed.Observation, observe.NewRestoreRequest(restore, r.Observer.Now())); refusal != nil {
		return *refusal, steadyPollInterval, nil
	}
	if observed.Restore == nil || observed.Restore.UID != restore.UID {
		progress := queuedRestoreProgress(observed, cluster)
		progress.Expiry = plan.RestoreExpiryOf(&observed.Observation, progress)
		return progress, blockedPollInterval, nil
	}
	progress := activeRestoreProgress(observed)
	progress.Expiry = plan.RestoreExpiryOf(&observed.Observation, progress)
	if stalled := findNoProgress(cluster); stalled != nil && observed.Observation.Record.Restore.InProgress() {
		progress = decision.RestoreStatus{Blocked: true, Reason: reason.NoProgress,
			Message: diagnosis.Read(cluster.Status.Conditions, cluster.Status.Diagnoses, stalled.Type)}
	}
	progress.Progress = new(plan.RestoreProgressOf(observed.Desired, observed.Observation))
	if progress.Blocked {
		return progress, blockedPollInterval, nil
	}
	return progress, progressPollInterval, nil
}

// previewRestore is observeProgress for a dry run.
func (r *EtcdRestoreReconciler) previewRestore(
	ctx context.Context, restore *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster, observed *observe.Result,
) (decision.RestoreStatus, time.Duration, error) {
	if err := r.Observer.ObserveDryRun(ctx, cluster, restore, observed); err != nil {
		return decision.RestoreStatus{}, 0, err
	}
	preview := plan.DryRun(observed.Desired, observed.Observation)
	if preview.NeedsPreviewJob {
		if err := r.Actor.CreatePreviewJob(ctx, cluster, restore, *observed.RestoreFrom); err != nil {
			preview.Blocked, preview.Reason = true, reason.RestoreFailed
			preview.Message = message.Newf("The dry run cannot read the store: %s. It continues once that is fixed.", observe.DescribeError(err))
		}
	}
	switch {
	case preview.Blocked, preview.Reason == reason.DryRunBlocked: // The cause may be one slow answer, and the plugin waits for the next result.
		return preview, blockedPollInterval, nil
	case preview.Reason == reason.VerifyingBackup, preview.Reason == reason.MembersUnreachable:
		return preview, progressPollInterval, nil
	}
	return preview, steadyPollInterval, nil
}

func activeRestoreProgress(observed *observe.Result) decision.RestoreStatus {
	return plan.RestoreStatusOf(observed.Desired, observed.Observation, plan.Next(observed.Desired, observed.Observation))
}

// queuedRestoreProgress returns the progress of an EtcdRestore that waits for an earlier one. If the earlier one is
// blocked, the message advises deleting it. Of two restores that name the same timeline, the second fails once the first
// has replaced it.
func queuedRestoreProgress(observed *observe.Result, cluster *v1alpha1.EtcdCluster) decision.RestoreStatus {
	predecessor := "Another EtcdRestore"
	switch {
	case observed.Restore != nil:
		predecessor = fmt.Sprintf("EtcdRestore %q", observed.Restore.Name)
	case cluster.Status.Record.Restore != nil:
		predecessor = fmt.Sprintf("EtcdRestore %q", cluster.Status.Record.Restore.Name)
	}
	progress := decision.RestoreStatus{Reason: reason.WaitingForOtherRestore, Message: message.New(predecessor + " of this cluster is carried out first")}
	if observed.Restore == nil {
		return progress
	}
	if active := activeRestoreProgress(observed); active.Blocked {
		progress.Blocked, progress.Delayed = true, true
		progress.Message = progress.Message.Note("It is blocked").Join(active.Message.AsNote()).Advise(advice.DeleteRestore.With("restore", observed.Restore.Name))
	}
	return progress
}

// updateStatus applies the status if it has changed, and emits an Event for each new reason.
func (r *EtcdRestoreReconciler) updateStatus(
	ctx context.Context, restore *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster, progress decision.RestoreStatus,
) error {
	desired := status.ForRestore(restore, cluster, progress, r.now())
	if !progress.Complete && !progress.Failed {
		desired.Progress = r.addJobProgress(ctx, restore, desired.Progress)
	}
	if equality.Semantic.DeepEqual(restore.Status, desired) {
		return nil
	}
	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdRestore, restore, desired); client.IgnoreNotFound(err) != nil {
		return err
	}
	previous := meta.FindStatusCondition(restore.Status.Conditions, v1alpha1.ConditionComplete)
	if previous == nil || previous.Reason != string(progress.Reason) {
		text := meta.FindStatusCondition(desired.Conditions, v1alpha1.ConditionComplete).Message
		log.FromContext(ctx).Info(text, "condition", v1alpha1.ConditionComplete, "reason", progress.Reason)
		var related runtime.Object
		if cluster != nil {
			related = cluster
		}
		r.recordEvent(restore, related, progress.Blocked, string(progress.Reason), "Restore", text)
	}
	return nil
}

// SetupWithManager registers the reconciler and its watches.
func (r *EtcdRestoreReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdRestore{}, builder.WithPredicates(specChanged())).
		Watches(&v1alpha1.EtcdCluster{}, r.enqueueDependents(&v1alpha1.EtcdRestoreList{}, "restores", nil),
			builder.WithPredicates(restoreProgressChanged())).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}

// restoreProgressChanged accepts the EtcdCluster updates that affect the status of an EtcdRestore.
func restoreProgressChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		return old.Status.Operator != updated.Status.Operator || old.Status.ClusterID != updated.Status.ClusterID ||
			!equality.Semantic.DeepEqual(old.Status.Record.Restore, updated.Status.Record.Restore) ||
			!equality.Semantic.DeepEqual(old.Status.Conditions, updated.Status.Conditions)
	})
}

// restoreRequestChanged accepts an EtcdRestore update that changes the spec or finishes the restore.
func restoreRequestChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdRestore) bool {
		return old.Generation != updated.Generation || old.IsFinished() != updated.IsFinished()
	})
}

// addJobProgress returns the progress of a restore with what its running Job reports. step is nil for a dry run.
func (r *EtcdRestoreReconciler) addJobProgress(ctx context.Context, restore *v1alpha1.EtcdRestore, step *v1alpha1.RestoreProgress) *v1alpha1.RestoreProgress {
	job := r.Observer.ReadJobProgress(ctx, restore.Namespace, resource.SendJobName(restore),
		resource.SecondVerificationJobName(restore.Name), resource.VerificationJobName(restore.Name), resource.PreviewJobName(restore.Name))
	if step == nil && job == (backupformat.Progress{}) {
		return nil
	}

	step = cmp.Or(step, &v1alpha1.RestoreProgress{Step: v1alpha1.RestoreStepChecking})
	step.Progress = *status.WithJobProgress(&step.Progress, job)
	return step
}
