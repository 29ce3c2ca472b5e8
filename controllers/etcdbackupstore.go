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
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/stores"
)

// storePollInterval is the longest time between two reconciles of a store. Its Secrets and its PVC are not watched.
const storePollInterval = time.Minute

// EtcdBackupStoreReconciler reconciles EtcdBackupStores.
type EtcdBackupStoreReconciler struct{ Operator }

// Reconcile observes one EtcdBackupStore, creates or deletes the Job that checks it, and updates the status.
func (r *EtcdBackupStoreReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	store := &v1alpha1.EtcdBackupStore{}
	if err := r.Client.Get(ctx, req.NamespacedName, store); err != nil || store.DeletionTimestamp != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	observed, err := stores.Observe(ctx, r.Observer, store)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("observe: %w", err)
	}
	if !r.isResponsible(observed.User.Cluster, store) {
		return ctrl.Result{RequeueAfter: storePollInterval}, nil
	}
	decision := stores.Next(observed, r.now())
	err = r.performAction(ctx, observed, decision.Action)
	if isRejectedCreation(err) && decision.Action == stores.CreateJob {
		observed.CreateError = describeRejection("the Job that checks the store", err)
		decision, err = stores.Next(observed, r.now()), nil
	}
	if err == nil {
		err = r.updateStatus(ctx, store, decision.Status)
	}
	switch {
	case apierrors.IsConflict(err), errors.Is(err, act.ErrNotYet):
		return ctrl.Result{RequeueAfter: transientRetryDelay}, nil
	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return ctrl.Result{}, nil // No Job can be created in a terminating namespace.
	case err != nil:
		return ctrl.Result{}, err
	case observed.Job != nil || meta.IsStatusConditionFalse(decision.Status.Conditions, v1alpha1.ConditionReady):
		return ctrl.Result{RequeueAfter: steadyPollInterval}, nil
	}
	return ctrl.Result{RequeueAfter: storePollInterval}, nil
}

func (r *EtcdBackupStoreReconciler) performAction(ctx context.Context, o stores.Observation, action stores.Action) error {
	if action == stores.None {
		return nil
	}
	if err := r.confirmResponsibility(ctx, o.User.Cluster, o.Store, &o.Store.Status.Operator); err != nil {
		return err
	}
	if action == stores.DeleteJob {
		return client.IgnoreNotFound(r.Client.Delete(ctx, o.Job, client.Preconditions{UID: &o.Job.UID}, client.PropagationPolicy(metav1.DeletePropagationBackground)))
	}
	in := resource.JobInputs{BackupImage: r.Actor.BackupImage, ProxyEnv: r.Actor.ProxyEnv, Defaults: resource.JobDefaults(o.User.Cluster)}
	job := resource.GuardJob(resource.StoreProbeJob(o.Store, o.User.Cluster, o.User.Job, resource.Scope(o.Inputs), in), r.Observer.Now())
	return client.IgnoreAlreadyExists(r.Client.Create(ctx, job, client.FieldOwner(act.FieldManager)))
}

// updateStatus applies the status if it has changed, and emits an Event if the Ready condition has another reason.
func (r *EtcdBackupStoreReconciler) updateStatus(ctx context.Context, store *v1alpha1.EtcdBackupStore, desired v1alpha1.EtcdBackupStoreStatus) error {
	desired.Operator, desired.Record.Jobs = r.Observer.Self, v1alpha1.OperatorJobSettings{Image: r.Actor.BackupImage, Proxy: map[string]string{}}
	for _, e := range r.Actor.ProxyEnv {
		desired.Record.Jobs.Proxy[e.Name] = e.Value
	}
	if equality.Semantic.DeepEqual(store.Status, desired) {
		return nil
	}
	if _, err := r.applyStatus(ctx, v1alpha1.KindEtcdBackupStore, store, desired); err != nil {
		return client.IgnoreNotFound(err)
	}
	ready := meta.FindStatusCondition(desired.Conditions, v1alpha1.ConditionReady)
	previous := meta.FindStatusCondition(store.Status.Conditions, v1alpha1.ConditionReady)
	if ready != nil && (previous == nil || previous.Reason != ready.Reason) {
		log.FromContext(ctx).Info(ready.Message, "reason", ready.Reason)
		r.recordEvent(store, nil, ready.Status == metav1.ConditionFalse, ready.Reason, "CheckStore", ready.Message)
	}
	return nil
}

// SetupWithManager registers the reconciler and its watches.
func (r *EtcdBackupStoreReconciler) SetupWithManager(mgr ctrl.Manager) error {
	enqueueStores := handler.EnqueueRequestsFromMapFunc(func(_ context.Context, user client.Object) (requests []reconcile.Request) {
		for _, name := range objectcache.StoreNames(user) {
			requests = append(requests, requestsForName(user, name)...)
		}
		return requests
	})
	return ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdBackupStore{}).
		Owns(&batchv1.Job{}).
		Watches(&corev1.Pod{}, enqueueByLabel(v1alpha1.LabelStore)).
		Watches(&v1alpha1.EtcdCluster{}, enqueueStores, builder.WithPredicates(clusterChangedExternally())).
		Watches(&v1alpha1.EtcdBackupSchedule{}, enqueueStores, builder.WithPredicates(specChanged())).
		Watches(&v1alpha1.EtcdBackupSchedule{}, handler.EnqueueRequestsFromMapFunc(r.mapToStore), builder.WithPredicates(storeFailureChanged())).
		Watches(&v1alpha1.EtcdBackup{}, coalesceInherited(enqueueStores), builder.WithPredicates(specChanged())).
		Watches(&v1alpha1.EtcdBackup{}, handler.EnqueueRequestsFromMapFunc(mapToFailedStore)).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}

// mapToStore returns a request for the store of a schedule, which may be named only by its cluster.
func (r *EtcdBackupStoreReconciler) mapToStore(ctx context.Context, o client.Object) []reconcile.Request {
	s, c := o.(*v1alpha1.EtcdBackupSchedule), &v1alpha1.EtcdCluster{}
	_ = r.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: s.Spec.ClusterName}, c) // The store is also polled.
	return requestsForName(s, storeref.Name(s.Spec.StoreName, c))
}

// mapToFailedStore returns a request for the store that has made a backup fail, if there is one.
func mapToFailedStore(_ context.Context, o client.Object) []reconcile.Request {
	return requestsForName(o, objectcache.FailedStoreName(o.(*v1alpha1.EtcdBackup)))
}

// storeFailureChanged accepts the updates of a schedule in which its archiver begins or ceases to fail on the store.
func storeFailureChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdBackupSchedule) bool {
		return old.Status.Record.Archive.StoreFails != updated.Status.Record.Archive.StoreFails
	})
}

// enqueueStoreUsers enqueues the clusters that name a store, or the schedules that write to it, depending on kind.
func (o Operator) enqueueStoreUsers(kind string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, store client.Object) (requests []reconcile.Request) {
		clusters, schedules, err := stores.ListDependents(ctx, o.Client, client.ObjectKeyFromObject(store))
		if err != nil {
			log.FromContext(ctx).Error(err, "list the users of a store", "store", store.GetName())
		}
		if kind == v1alpha1.KindEtcdCluster {
			for i := range clusters {
				requests = append(requests, requestsForName(store, clusters[i].Name)...)
			}
			return requests
		}
		for i := range schedules {
			requests = append(requests, requestsForName(store, schedules[i].Name)...)
		}
		return requests
	})
}
