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
	"github.com/quorate/quorate/internal/operator/resource"
)

// concurrency is how many clusters are reconciled at once. A reconcile mostly waits for its members, each call bounded.
const concurrency = 64

// Cordoned are the only nodes that are ever cached: few, or none.
var Cordoned = fields.OneTermEqualSelector("spec.unschedulable", "true")

// managedKinds are the kinds of which only what Quorate made is cached: a large cluster's pods are
// none of our business.
func managedKinds() []client.Object {
	return []client.Object{
		&appsv1.StatefulSet{}, &batchv1.Job{}, &corev1.Service{}, &policyv1.PodDisruptionBudget{}, &networkingv1.NetworkPolicy{},
		&corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &discoveryv1.EndpointSlice{}, // these bear the labels of their Service
	}
}

// Cache restricts the caches to what concerns Quorate, and to the room that there is. Secrets are never cached.
func Cache(namespaces []string, room *Room) cache.Options {
	options := cache.Options{
		DefaultTransform: room.transform(cache.TransformStripManagedFields()),
		ByObject:         map[client.Object]cache.ByObject{&corev1.Node{}: {Field: Cordoned}},
	}
	for _, kind := range managedKinds() {
		options.ByObject[kind] = cache.ByObject{Label: labels.SelectorFromSet(labels.Set{resource.ManagedByLabel: resource.ManagedByValue})}
	}
	if len(namespaces) > 0 {
		options.NewInformer = room.forbidden.informer
		options.DefaultNamespaces = map[string]cache.Config{}
		for _, n := range namespaces {
			options.DefaultNamespaces[n] = cache.Config{}
		}
	}
	return options
}

// SetupWithManager registers the reconciler and what it watches.
func (r *EtcdClusterReconciler) SetupWithManager(mgr ctrl.Manager) error {
	if err := r.Room.forgetDeleted(context.Background(), mgr.GetCache()); err != nil {
		return err
	}
	toCluster := named(v1alpha1.LabelCluster)
	watching := ctrl.NewControllerManagedBy(mgr)
	if r.Observer.Cordoned != nil {
		watching.Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(r.onNode))
	}
	return watching.
		For(&v1alpha1.EtcdCluster{}, builder.WithPredicates(othersChange())).
		Owns(&appsv1.StatefulSet{}).
		Owns(&corev1.Service{}).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&networkingv1.NetworkPolicy{}).
		Watches(&corev1.Pod{}, toCluster).
		Watches(&corev1.PersistentVolumeClaim{}, toCluster).
		Watches(&discoveryv1.EndpointSlice{}, toCluster).
		Watches(&batchv1.Job{}, toCluster).
		Watches(&v1alpha1.EtcdRestore{}, handler.EnqueueRequestsFromMapFunc(clusterOf), builder.WithPredicates(restoreChange())).
		Watches(&v1alpha1.EtcdBackup{}, handler.EnqueueRequestsFromMapFunc(clusterOf), builder.WithPredicates(outcomeChange())).
		Watches(&v1alpha1.EtcdBackupSchedule{}, handler.EnqueueRequestsFromMapFunc(clusterOf), builder.WithPredicates(outcomeChange())).
		WithOptions(limits()).
		Complete(fairly(r, r.Room, r.withheld))
}

// limits are those of every controller.
func limits() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: concurrency,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](conflictPause, pollSteady),
	}
}

// named enqueues the object in the same namespace that a label names.
func named(label string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []reconcile.Request {
		return beside(o, o.GetLabels()[label])
	})
}

// beside is the request for a name in the namespace of an object; none for no name.
func beside(o client.Object, name string) []reconcile.Request {
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: name}}}
}

// clusterName is that of the cluster of a backup, a schedule or a restore.
func clusterName(o client.Object) string {
	switch o := o.(type) {
	case *v1alpha1.EtcdBackup:
		return o.Spec.ClusterName
	case *v1alpha1.EtcdBackupSchedule:
		return o.Spec.ClusterName
	case *v1alpha1.EtcdRestore:
		return o.Spec.ClusterName
	}
	return ""
}

// clusterOf is that cluster. There is none where there was no room for more of an object than its name: see Room.
func clusterOf(_ context.Context, o client.Object) []reconcile.Request {
	return beside(o, clusterName(o))
}

// ofCluster enqueues the backups, the schedules or the restores of a cluster: those that pass, or all for nil.
// It runs where the events of all tenants pass: nothing is copied.
func (o Operator) ofCluster(empty client.ObjectList, what string, pass func(client.Object) bool) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, cluster client.Object) (requests []reconcile.Request) {
		list := empty.DeepCopyObject().(client.ObjectList)
		if err := o.Client.List(ctx, list, client.InNamespace(cluster.GetNamespace()), client.UnsafeDisableDeepCopy); err != nil {
			log.FromContext(ctx).Error(err, "list the "+what+" of a cluster", "cluster", cluster.GetName())
			return nil
		}
		items, _ := meta.ExtractList(list) // fails only for what is no list
		for _, item := range items {
			if one := item.(client.Object); clusterName(one) == cluster.GetName() && (pass == nil || pass(one)) {
				requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(one)})
			}
		}
		return requests
	})
}

// changed passes an update that differs, and another object of the name: the generation of
// one that was deleted and made again while nobody watched is 1 as before. Other kinds pass.
func changed[T client.Object](differs func(was, is T) bool) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		was, ok1 := e.ObjectOld.(T)
		is, ok2 := e.ObjectNew.(T)
		return !ok1 || !ok2 || was.GetUID() != is.GetUID() || differs(was, is)
	}}
}

// outcomeChange passes what decides how healthy a cluster's backups are.
func outcomeChange() predicate.Predicate {
	return predicate.And(
		changed(func(was, is *v1alpha1.EtcdBackup) bool {
			return was.DeletionTimestamp.IsZero() != is.DeletionTimestamp.IsZero() || !equality.Semantic.DeepEqual(was.Status.Conditions, is.Status.Conditions)
		}),
		changed(func(was, is *v1alpha1.EtcdBackupSchedule) bool {
			return was.Generation != is.Generation || !was.Status.NextScheduleTime.Equal(is.Status.NextScheduleTime) ||
				!equality.Semantic.DeepEqual(was.Status.LastDrill, is.Status.LastDrill)
		}),
	)
}

// onNode are the clusters that have a member on a node.
func (r *EtcdClusterReconciler) onNode(ctx context.Context, node client.Object) []reconcile.Request {
	pods := &corev1.PodList{}
	if err := r.Client.List(ctx, pods); err != nil {
		log.FromContext(ctx).Error(err, "list the pods on a node", "node", node.GetName())
		return nil
	}
	var requests []reconcile.Request
	for i := range pods.Items {
		if p := &pods.Items[i]; p.Spec.NodeName == node.GetName() {
			requests = append(requests, beside(p, p.Labels[v1alpha1.LabelCluster])...)
		}
	}
	return requests
}

// othersChange passes what somebody else changed on an EtcdCluster. Our own
// records would wake us at once, and an action that fails for good would be
// tried without a pause.
func othersChange() predicate.Predicate {
	return changed(func(was, is *v1alpha1.EtcdCluster) bool {
		return was.Generation != is.Generation || was.DeletionTimestamp.IsZero() != is.DeletionTimestamp.IsZero() ||
			was.Status.Operator != is.Status.Operator || !maps.Equal(was.Annotations, is.Annotations)
	})
}

// quorumChange passes what decides whether a cluster can be backed up.
func quorumChange() predicate.Predicate {
	return changed(func(was, is *v1alpha1.EtcdCluster) bool {
		return was.Generation != is.Generation || was.Status.ClusterID != is.Status.ClusterID || was.Status.Operator != is.Status.Operator ||
			meta.IsStatusConditionTrue(was.Status.Conditions, v1alpha1.ConditionQuorumAvailable) != meta.IsStatusConditionTrue(is.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	})
}

// specChange passes a changed spec.
func specChange() predicate.Predicate {
	return changed(func(was, is client.Object) bool { return was.GetGeneration() != is.GetGeneration() })
}
