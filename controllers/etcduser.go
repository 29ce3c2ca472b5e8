package controllers

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/users"
)

// usersFieldManager owns status.auth, status.record.auth, and the condition AuthReady with its diagnosis, of an EtcdCluster.
const usersFieldManager = "quorate-users"

// EtcdUserReconciler reconciles spec.auth and all EtcdUsers of a cluster together, because a deleted EtcdUser leaves no object
// behind. A request names the EtcdCluster, which need not exist.
type EtcdUserReconciler struct {
	Operator
	syncer   *users.Syncer
	clusters *clusterStates
	trigger  *trigger
}

// NewUserReconciler returns the reconciler for the EtcdUsers of the clusters that r manages.
func (r *EtcdClusterReconciler) NewUserReconciler() *EtcdUserReconciler {
	return &EtcdUserReconciler{
		Operator: r.Operator, syncer: &users.Syncer{Client: r.Client, Observer: r.Observer}, clusters: &r.clusters, trigger: &r.usersTrigger,
	}
}

// SetupWithManager registers the reconciler and its watches.
func (r *EtcdUserReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).Named("etcduser").
		For(&v1alpha1.EtcdCluster{}, builder.WithPredicates(predicate.Or(clusterChangedExternally(), clusterAvailabilityChanged(), authStatusChanged()))).
		WatchesRawSource(r.trigger).
		Watches(&v1alpha1.EtcdUser{}, handler.EnqueueRequestsFromMapFunc(mapToCluster)).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}

// authStatusChanged accepts the EtcdCluster updates that EtcdUserReconciler writes.
func authStatusChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		return !equality.Semantic.DeepEqual(users.ClusterStatusOf(old), users.ClusterStatusOf(updated))
	})
}

// Reconcile makes one pass over the users of a cluster, and updates the statuses.
func (r *EtcdUserReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	cluster := &v1alpha1.EtcdCluster{}
	switch err := r.Client.Get(ctx, req.NamespacedName, cluster); {
	case apierrors.IsNotFound(err):
		cluster = nil
	case err != nil:
		return ctrl.Result{}, fmt.Errorf("read EtcdCluster: %w", err)
	case !r.isResponsible(cluster, nil):
		return ctrl.Result{}, nil
	}
	cached := &v1alpha1.EtcdUserList{}
	err := r.Client.List(ctx, cached, client.InNamespace(req.Namespace), objectcache.OfCluster(req.Name), client.UnsafeDisableDeepCopy)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("list EtcdUsers: %w", err)
	}
	if cluster != nil && users.IsActive(cluster) {
		if err := r.recordUsersManaged(ctx, cluster); err != nil {
			return ctrl.Result{}, err
		}
	}
	etcdUsers := users.Select(cached, req.Name)
	result := users.CheckCluster(req.Name, cluster)
	switch kept, idle := r.clusters.findIdle(req.NamespacedName); {
	case result != nil:
		if kept != nil {
			kept.users = users.Memory{}
		}
	case kept == nil || kept.uid != cluster.UID:
		return ctrl.Result{RequeueAfter: progressPollInterval}, nil // The first reconcile of the cluster creates its state.
	case idle != nil:
		result = r.syncer.SyncIdle(ctx, cluster, etcdUsers, &kept.users)
	default:
		result = r.syncer.Sync(ctx, cluster, etcdUsers, &kept.users)
	}
	var errs []error
	if cluster != nil && cluster.DeletionTimestamp == nil {
		errs = append(errs, r.publishCluster(ctx, cluster, result))
	}
	for _, u := range etcdUsers {
		errs = append(errs, r.publishUser(ctx, u, result))
	}
	if err := errors.Join(errs...); err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: result.RequeueAfter}, nil
}

// publishCluster reports the changes of a pass in one log line and one Event, and applies the status if it has changed.
func (r *EtcdUserReconciler) publishCluster(ctx context.Context, cluster *v1alpha1.EtcdCluster, result *users.Result) error {
	if len(result.Changes) > 0 {
		message := bounds.SanitizeText("Changed in etcd: " + strings.Join(list.Map(result.Changes, etcd.AuthChange.String), "; ") + ".")
		log.FromContext(ctx).Info(message, "changes", len(result.Changes))
		r.recordEvent(cluster, nil, false, string(reason.ReconcilingUsers), "ChangeUsers", message)
	}
	desired := result.ForCluster(cluster, r.now())
	if equality.Semantic.DeepEqual(desired, users.ClusterStatusOf(cluster)) {
		return nil
	}
	_, err := r.applyStatusAs(ctx, usersFieldManager, v1alpha1.KindEtcdCluster, cluster, desired)
	return client.IgnoreNotFound(err)
}

// publishUser writes the status if it has changed. It ignores a conflict, because the newer version causes another reconcile.
func (r *EtcdUserReconciler) publishUser(ctx context.Context, u *v1alpha1.EtcdUser, result *users.Result) error {
	desired := result.ForUser(u, r.now())
	if equality.Semantic.DeepEqual(desired, u.Status) {
		return nil
	}
	updated := u.DeepCopy()
	updated.Status = desired
	switch err := r.Client.Status().Patch(ctx, updated, client.MergeFromWithOptions(u, client.MergeFromWithOptimisticLock{})); {
	case apierrors.IsConflict(err) || apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return fmt.Errorf("update the status of EtcdUser %q: %w", u.Name, err)
	}
	if stalled := meta.FindStatusCondition(updated.Status.Conditions, v1alpha1.ConditionStalled); stalled != nil {
		r.recordEvent(updated, nil, true, stalled.Reason, "Stall", stalled.Message)
	}
	if space := meta.FindStatusCondition(updated.Status.Conditions, v1alpha1.ConditionSpaceLow); space != nil && space.Status == metav1.ConditionTrue {
		r.recordEvent(updated, nil, true, space.Reason, "MeasureSpace", space.Message)
	}
	return nil
}
