package controllers

import (
	"context"
	"strings"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/quorate/quorate/api/v1alpha1"
)

// externalEtcdReconciler exports the backup metrics of external etcds, as EtcdClusterReconciler does for a cluster. A
// request has the source name, which no object has.
type externalEtcdReconciler struct{ Operator }

// Reconcile updates the metrics of one external etcd.
func (r *externalEtcdReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	health, scheduled, err := r.backupObserver().ObserveExternalHealth(ctx, req.NamespacedName)
	if err != nil {
		return ctrl.Result{}, err
	}
	if !scheduled {
		externalGauges.Delete(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	externalGauges.Store(req.NamespacedName, backupGauges(health))
	return ctrl.Result{RequeueAfter: schedulePollInterval}, nil
}

// mapToExternalEtcd maps a backup or schedule to its source, if that is external.
func mapToExternalEtcd(_ context.Context, o client.Object) []ctrl.Request {
	var name string
	switch o := o.(type) {
	case *v1alpha1.EtcdBackup:
		name = o.Spec.SourceName()
	case *v1alpha1.EtcdBackupSchedule:
		name = o.Spec.SourceName()
	}
	if !strings.HasPrefix(name, v1alpha1.ExternalSourcePrefix) {
		return nil
	}
	return requestsForName(o, name)
}

func (r *externalEtcdReconciler) setupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).
		Named("externaletcd").
		Watches(&v1alpha1.EtcdBackup{}, coalesceInherited(handler.EnqueueRequestsFromMapFunc(mapToExternalEtcd))).
		Watches(&v1alpha1.EtcdBackupSchedule{}, handler.EnqueueRequestsFromMapFunc(mapToExternalEtcd)).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(r, r.CacheBudget, nil))
}
