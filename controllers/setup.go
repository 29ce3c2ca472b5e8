package controllers

import (
	"context"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/archive"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxWorkers is the number of concurrent reconciles for each controller. A reconcile mostly waits for calls to
// members, which all have timeouts.
const maxWorkers = 64

// CordonedNodeSelector selects the only nodes that the operator caches. Usually there are few or none.
var CordonedNodeSelector = fields.OneTermEqualSelector("spec.unschedulable", "true")

// managedKinds returns the kinds for which only objects with Quorate's managed-by label are cached. The operator thus
// does not cache all pods of a large Kubernetes cluster.
func managedKinds() []client.Object {
	return []client.Object{
		&appsv1.StatefulSet{}, &batchv1.Job{}, &corev1.Service{}, &policyv1.PodDisruptionBudget{}, &networkingv1.NetworkPolicy{},
		&corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &discoveryv1.EndpointSlice{}, // EndpointSlices inherit the labels of their Service.
	}
}

// CacheOptions restricts the manager's caches to the objects that Quorate needs, and to the budget. An empty list of
// namespaces means all namespaces. Secrets are never cached. The controllers need a cache from objectcache.New.
func CacheOptions(namespaces []string, budget *CacheBudget) cache.Options {
	options := cache.Options{
		DefaultTransform: budget.wrapTransform(objectcache.Shrink),
		ByObject:         map[client.Object]cache.ByObject{&corev1.Node{}: {Field: CordonedNodeSelector, Transform: objectcache.Shrink}},
	}
	for _, kind := range managedKinds() {
		options.ByObject[kind] = cache.ByObject{Label: labels.SelectorFromSet(labels.Set{resource.ManagedByLabel: resource.ManagedByValue})}
	}
	if len(namespaces) > 0 {
		options.NewInformer = budget.forbidden.newInformer
		options.DefaultNamespaces = map[string]cache.Config{}
		for _, n := range namespaces {
			options.DefaultNamespaces[n] = cache.Config{}
		}
	}
	return options
}

// SetupWithManager registers the reconciler and its watches.
func (r *EtcdClusterReconciler) SetupWithManager(mgr ctrl.Manager) error {
	if err := r.CacheBudget.releaseOnDelete(context.Background(), mgr.GetCache()); err != nil {
		return err
	}
	if err := r.setUpIdlePolling(mgr); err != nil {
		return err
	}
	enqueueCluster := enqueueByLabel(v1alpha1.LabelCluster)
	controllerBuilder := ctrl.NewControllerManagedBy(mgr)
	if r.Observer.CordonedNodes != nil {
		controllerBuilder.Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(r.mapNodeToClusters))
	}
	return controllerBuilder.
		For(&v1alpha1.EtcdCluster{}, builder.WithPredicates(predicate.Or(clusterChangedExternally(), authStatusChanged()))).
		WatchesRawSource(&r.clusterTrigger).
		Owns(&appsv1.StatefulSet{}).
		Owns(&corev1.Service{}).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&networkingv1.NetworkPolicy{}).
		Watches(&corev1.Pod{}, enqueueCluster).
		Watches(&corev1.Pod{}, enqueueByLabel(resource.LabelWitnessFor)).
		Watches(&corev1.PersistentVolumeClaim{}, enqueueCluster).
		Watches(&discoveryv1.EndpointSlice{}, enqueueCluster).
		Watches(&batchv1.Job{}, enqueueCluster).
		Watches(&v1alpha1.EtcdRestore{}, handler.EnqueueRequestsFromMapFunc(mapToCluster), builder.WithPredicates(restoreRequestChanged())).
		Watches(&v1alpha1.EtcdBackup{}, coalesceInherited(handler.EnqueueRequestsFromMapFunc(mapToCluster)), builder.WithPredicates(backupHealthChanged())).
		Watches(&v1alpha1.EtcdBackupSchedule{}, handler.EnqueueRequestsFromMapFunc(mapToCluster), builder.WithPredicates(backupHealthChanged())).
		Watches(&v1alpha1.EtcdBackupStore{}, r.enqueueStoreUsers(v1alpha1.KindEtcdCluster), builder.WithPredicates(specChanged())).
		WatchesRawSource(slotSource(r.RolloutSlots, r.adoptRollouts)).
		WatchesRawSource(slotSource(r.ValidationSlots, func(context.Context) error { return nil })). // A reconcile adopts a running validation.
		WithOptions(r.prioritizedOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, r.reportOverBudget))
}

// controllerOptions returns the concurrency, the queue and the error backoff that all controllers use.
func controllerOptions() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: maxWorkers,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](conflictRetryDelay, steadyPollInterval),
		NewQueue:                func(name string, backoff errorBackoff) requestQueue { return newQueue(name, backoff, nil) },
	}
}

// enqueueByLabel enqueues the object in the same namespace whose name is the value of the label.
func enqueueByLabel(label string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []reconcile.Request {
		return requestsForName(o, o.GetLabels()[label])
	})
}

// requestsForName returns one request for name in the namespace of o, or nil if name is empty.
func requestsForName(o client.Object, name string) []reconcile.Request {
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: name}}}
}

// clusterName returns spec.clusterName of a backup, schedule, user or restore.
func clusterName(o client.Object) string {
	switch o := o.(type) {
	case *v1alpha1.EtcdBackup:
		return o.Spec.ClusterName
	case *v1alpha1.EtcdBackupSchedule:
		return o.Spec.ClusterName
	case *v1alpha1.EtcdUser:
		return o.Spec.ClusterName
	case *v1alpha1.EtcdRestore:
		return o.Spec.ClusterName
	}
	return ""
}

// mapToCluster maps a backup, schedule, user or restore to its cluster. It returns nil for a stub, which has no spec (see
// CacheBudget).
func mapToCluster(_ context.Context, o client.Object) []reconcile.Request {
	return requestsForName(o, clusterName(o))
}

// enqueueDependents enqueues the backups, schedules or restores of a cluster that match filter. A nil filter matches
// all. The handler processes the events of all tenants, so it avoids deep copies.
func (o Operator) enqueueDependents(emptyList client.ObjectList, pluralName string, filter func(client.Object) bool) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, cluster client.Object) (requests []reconcile.Request) {
		list := emptyList.DeepCopyObject().(client.ObjectList)
		err := o.Client.List(ctx, list, client.InNamespace(cluster.GetNamespace()), objectcache.OfCluster(cluster.GetName()), client.UnsafeDisableDeepCopy)
		if err != nil {
			log.FromContext(ctx).Error(err, "list the "+pluralName+" of a cluster", "cluster", cluster.GetName())
			return nil
		}
		items, _ := meta.ExtractList(list) // ExtractList fails only if its argument is not a list.
		for _, item := range items {
			if dependent := item.(client.Object); filter == nil || filter(dependent) {
				requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(dependent)})
			}
		}
		return requests
	})
}

// updatePredicate accepts an update if hasChanged returns true, or if the object is not a T. It also accepts a new
// UID: an object that was deleted and recreated during a gap in the watch may have generation 1, as before.
func updatePredicate[T client.Object](hasChanged func(old, updated T) bool) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		old, ok1 := e.ObjectOld.(T)
		updated, ok2 := e.ObjectNew.(T)
		return !ok1 || !ok2 || old.GetUID() != updated.GetUID() || hasChanged(old, updated)
	}}
}

// backupHealthChanged accepts the backup and schedule updates that affect a cluster's BackupHealthy condition.
func backupHealthChanged() predicate.Predicate {
	return predicate.And(
		updatePredicate(func(old, updated *v1alpha1.EtcdBackup) bool {
			return old.DeletionTimestamp.IsZero() != updated.DeletionTimestamp.IsZero() ||
				!equality.Semantic.DeepEqual(old.Status.Conditions, updated.Status.Conditions)
		}),
		updatePredicate(func(old, updated *v1alpha1.EtcdBackupSchedule) bool {
			return old.Generation != updated.Generation || !old.Status.NextScheduleTime.Equal(updated.Status.NextScheduleTime) ||
				!old.Status.LastSuccessfulDrillTime.Equal(updated.Status.LastSuccessfulDrillTime) ||
				!equality.Semantic.DeepEqual(archive.PublishedCondition(old), archive.PublishedCondition(updated)) ||
				!old.Status.LastStoreCheckTime.Equal(updated.Status.LastStoreCheckTime) || (old.Status.Recovery == nil) != (updated.Status.Recovery == nil) ||
				old.Status.Record.LastStoreCheckInputs != updated.Status.Record.LastStoreCheckInputs ||
				!equality.Semantic.DeepEqual(old.Status.LastDrill, updated.Status.LastDrill) ||
				backups.RetentionWarning(old).String() != backups.RetentionWarning(updated).String() ||
				backups.ScheduleBlocker(old).String() != backups.ScheduleBlocker(updated).String()
		}),
	)
}

// mapNodeToClusters returns requests for the clusters that have a member on the node.
func (r *EtcdClusterReconciler) mapNodeToClusters(ctx context.Context, node client.Object) []reconcile.Request {
	pods := &corev1.PodList{}
	if err := r.Client.List(ctx, pods, objectcache.OnNode(node.GetName()), client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "list the pods on a node", "node", node.GetName())
		return nil
	}
	var requests []reconcile.Request
	for i := range pods.Items {
		pod := &pods.Items[i]
		requests = append(requests, requestsForName(pod, pod.Labels[v1alpha1.LabelCluster])...)
	}
	return requests
}

// clusterChangedExternally accepts the EtcdCluster updates of users and other operators. If this operator's own status
// writes triggered a reconcile, a permanently failing action would be retried without backoff.
func clusterChangedExternally() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		return old.Generation != updated.Generation || old.DeletionTimestamp.IsZero() != updated.DeletionTimestamp.IsZero() ||
			old.Status.Operator != updated.Status.Operator || !maps.Equal(old.Annotations, updated.Annotations)
	})
}

// clusterAvailabilityChanged accepts the EtcdCluster updates that affect whether the cluster can be backed up.
func clusterAvailabilityChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		return old.Generation != updated.Generation || old.Status.ClusterID != updated.Status.ClusterID || old.Status.Operator != updated.Status.Operator ||
			old.Status.Record.Fence != updated.Status.Record.Fence || old.Status.Record.DataCheck != updated.Status.Record.DataCheck ||
			meta.IsStatusConditionTrue(old.Status.Conditions, v1alpha1.ConditionQuorumAvailable) !=
				meta.IsStatusConditionTrue(updated.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	})
}

// specChanged accepts updates that change the spec.
func specChanged() predicate.Predicate {
	return updatePredicate(func(old, updated client.Object) bool { return old.GetGeneration() != updated.GetGeneration() })
}
