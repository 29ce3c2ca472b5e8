package controllers

import (
	"context"
	"fmt"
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
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// EtcdRestoreReconciler shows how far EtcdRestores are. It carries none out: what
// changes a cluster is decided and done by the EtcdCluster's own reconciler, so that
// only one thing happens to it at a time.
type EtcdRestoreReconciler struct {
	Operator
	refused *refusals
}

// Restores returns the reconciler that shows the restores which this one carries out.
func (r *EtcdClusterReconciler) Restores() *EtcdRestoreReconciler {
	return &EtcdRestoreReconciler{Operator: r.Operator, refused: &r.refused}
}

// Reconcile shows one EtcdRestore.
func (r *EtcdRestoreReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	restore := &v1alpha1.EtcdRestore{}
	if err := r.Client.Get(ctx, req.NamespacedName, restore); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if restore.DeletionTimestamp != nil || meta.IsStatusConditionTrue(restore.Status.Conditions, v1alpha1.ConditionComplete) {
		return ctrl.Result{}, nil
	}
	cluster := &v1alpha1.EtcdCluster{}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: restore.Namespace, Name: restore.Spec.ClusterName}, cluster)
	switch {
	case client.IgnoreNotFound(err) != nil:
		return ctrl.Result{}, fmt.Errorf("read EtcdCluster %q: %w", restore.Spec.ClusterName, err)
	case err != nil:
		progress := plan.RestoreStatus{Reason: reason.ClusterNotFound, Message: fmt.Sprintf("There is no EtcdCluster %q in this namespace. If spec.clusterName is wrong, delete this EtcdRestore and apply a corrected one. To create a cluster from a backup, use its spec.bootstrap.restore.", restore.Spec.ClusterName)}
		return ctrl.Result{}, r.publish(ctx, restore, nil, progress)
	case cluster.Status.Operator != r.Observer.Self || cluster.DeletionTimestamp != nil:
		return ctrl.Result{}, nil
	}
	progress, again, err := r.progress(ctx, restore, cluster)
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: again}, r.publish(ctx, restore, cluster, progress)
}

// progress observes the cluster as its own reconciler does, and when to look again.
func (r *EtcdRestoreReconciler) progress(ctx context.Context, restore *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster) (plan.RestoreStatus, time.Duration, error) {
	sight, err := r.Observer.Observe(ctx, cluster)
	if err != nil {
		return plan.RestoreStatus{}, 0, fmt.Errorf("observe: %w", err)
	}
	sight.Observation.Refused = r.refused.of(cluster, r.Observer.Now())
	if restore.Spec.DryRun {
		if err := r.Observer.Preview(ctx, cluster, restore, sight); err != nil {
			return plan.RestoreStatus{}, 0, err
		}
		return plan.DryRun(sight.Desired, sight.Observation), pollSteady, nil
	}
	if record := cluster.Status.Restore; record != nil && record.UID == string(restore.UID) && record.CompletedAt != nil {
		return plan.RestoreComplete(resource.OriginUnchecked(restore.Spec.Backup)), 0, nil
	}
	if repeats, same := sight.Repeats(cluster, restore); repeats {
		return plan.RestoreRepeated(same), 0, nil
	}
	if sight.Restore == nil || sight.Restore.UID != restore.UID {
		return waitsFor(sight, cluster), pollBlocked, nil
	}
	progress := progressOf(sight)
	if progress.Blocked {
		return progress, pollBlocked, nil
	}
	return progress, pollProgress, nil
}

func progressOf(sight *observe.Result) plan.RestoreStatus {
	return plan.RestoreStatusOf(sight.Desired, sight.Observation, plan.Next(sight.Desired, sight.Observation))
}

// waitsFor tells which EtcdRestore goes first, and the way out where that one cannot begin. It never gives
// way by itself: it would begin later, and replace what was restored meanwhile.
func waitsFor(sight *observe.Result, cluster *v1alpha1.EtcdCluster) plan.RestoreStatus {
	first := "Another EtcdRestore"
	switch {
	case sight.Restore != nil:
		first = fmt.Sprintf("EtcdRestore %q", sight.Restore.Name)
	case cluster.Status.Restore != nil:
		first = fmt.Sprintf("EtcdRestore %q", cluster.Status.Restore.Name)
	}
	progress := plan.RestoreStatus{Reason: reason.WaitingForOtherRestore, Message: first + " of this cluster is carried out first."}
	if sight.Restore == nil {
		return progress
	}
	if before := progressOf(sight); before.Blocked {
		progress.Blocked = true
		progress.Message += fmt.Sprintf(" It is blocked. To go ahead of it, delete that EtcdRestore. Its own message is: %s", before.Message)
	}
	return progress
}

// publish applies the status where it differs.
func (r *EtcdRestoreReconciler) publish(ctx context.Context, restore *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster, progress plan.RestoreStatus) error {
	want := status.Restore(restore, cluster, progress, r.now())
	if equality.Semantic.DeepEqual(restore.Status, want) {
		return nil
	}
	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdRestore, restore, want); client.IgnoreNotFound(err) != nil {
		return err
	}
	was := meta.FindStatusCondition(restore.Status.Conditions, v1alpha1.ConditionComplete)
	if was == nil || was.Reason != string(progress.Reason) {
		log.FromContext(ctx).Info(progress.Message, "condition", v1alpha1.ConditionComplete, "reason", progress.Reason)
		var about runtime.Object
		if cluster != nil {
			about = cluster
		}
		r.event(restore, about, progress.Blocked, string(progress.Reason), "Restore", progress.Message)
	}
	return nil
}

// SetupWithManager registers the reconciler and what it watches.
func (r *EtcdRestoreReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdRestore{}, builder.WithPredicates(specChange())).
		Watches(&v1alpha1.EtcdCluster{}, r.ofCluster(&v1alpha1.EtcdRestoreList{}, "restores", nil), builder.WithPredicates(recordChange())).
		WithOptions(limits()).
		Complete(fairly(r, r.Room, nil))
}

// recordChange passes what an EtcdRestore's status is made of.
func recordChange() predicate.Predicate {
	return changed(func(was, is *v1alpha1.EtcdCluster) bool {
		return was.Status.Operator != is.Status.Operator ||
			!equality.Semantic.DeepEqual(was.Status.Restore, is.Status.Restore) || !equality.Semantic.DeepEqual(was.Status.Conditions, is.Status.Conditions)
	})
}

// restoreChange passes what a cluster has to know of its EtcdRestores.
func restoreChange() predicate.Predicate {
	return changed(func(was, is *v1alpha1.EtcdRestore) bool {
		return was.Generation != is.Generation || was.DeletionTimestamp.IsZero() != is.DeletionTimestamp.IsZero() ||
			meta.IsStatusConditionTrue(was.Status.Conditions, v1alpha1.ConditionComplete) != meta.IsStatusConditionTrue(is.Status.Conditions, v1alpha1.ConditionComplete)
	})
}
