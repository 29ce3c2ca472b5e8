package controllers

import (
	"context"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/archive"
	"github.com/quorate/quorate/internal/operator/objectcache"
)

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
		Watches(&v1alpha1.EtcdBackup{}, coalesceInherited(enqueueByLabel(v1alpha1.LabelSchedule))).
		Watches(&v1alpha1.EtcdBackup{}, coalesceInherited(handler.EnqueueRequestsFromMapFunc(r.mapToSchedules)), builder.WithPredicates(backupHealthChanged())).
		Watches(&v1alpha1.EtcdBackupStore{}, r.enqueueStoreUsers(v1alpha1.KindEtcdBackupSchedule)).
		Watches(&v1alpha1.EtcdCluster{}, enqueueByLabel(v1alpha1.LabelDrill), builder.WithPredicates(drillProgressChanged())).
		Watches(&v1alpha1.EtcdCluster{}, r.enqueueDependents(&v1alpha1.EtcdBackupScheduleList{}, "schedules", nil),
			builder.WithPredicates(predicate.Or(clusterAvailabilityChanged(), archiveInputsChanged()))).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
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

// archiveInputsChanged accepts the updates of an EtcdCluster's status that stop the archiver, or need a new base.
func archiveInputsChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		a, b := old.Status, updated.Status
		return (a.Record.Rewind == nil) != (b.Record.Rewind == nil) || a.Version != b.Version ||
			!slices.Equal(a.Record.OutvotedMembers, b.Record.OutvotedMembers) || archive.IsHibernating(old) != archive.IsHibernating(updated)
	})
}

// drillProgressChanged accepts the EtcdCluster updates that affect the progress of a drill.
func drillProgressChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		return old.DeletionTimestamp.IsZero() != updated.DeletionTimestamp.IsZero() ||
			old.Status.ClusterID != updated.Status.ClusterID || !equality.Semantic.DeepEqual(old.Status.Conditions, updated.Status.Conditions)
	})
}
