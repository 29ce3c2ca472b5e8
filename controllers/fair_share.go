package controllers

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/fair"
)

// fairReconciler keeps a namespace within its share of the operator's memory. fair.Queue does the same for the workers.
type fairReconciler struct {
	reconcile.Reconciler
	budget           *CacheBudget
	reportOverBudget overBudgetReporter
}

// overBudgetReporter reports in an object's status that its namespace is not reconciled. omitted describes the objects
// that exceed the memory budget. Only the EtcdCluster controller has a reporter, which reports for all kinds.
type overBudgetReporter func(ctx context.Context, name types.NamespacedName, omitted string) error

func newFairReconciler(r reconcile.Reconciler, budget *CacheBudget, report overBudgetReporter) *fairReconciler {
	return &fairReconciler{Reconciler: r, budget: budget, reportOverBudget: report}
}

// Reconcile implements reconcile.Reconciler.
func (f *fairReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	result, err := f.reconcileWithinBudget(ctx, req)
	if result.Priority == nil {
		result.Priority = new(fair.PriorityChange) // Otherwise every requeue would inherit the priority of the first event.
	}
	return result, err
}

func (f *fairReconciler) reconcileWithinBudget(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	if f.budget.forbidden.hasUnsyncedCache(req.Namespace) {
		return ctrl.Result{RequeueAfter: blockedPollInterval}, nil
	}
	if missing := f.budget.describeStubs(req.Namespace); missing != "" {
		return f.skipOverBudget(ctx, req, missing)
	}
	result, err := f.reconcileWithReadBudget(ctx, req)
	if errors.Is(err, bounds.ErrReadBudgetExceeded) && f.reportOverBudget != nil {
		return f.skipOverBudget(ctx, req, "all pods, PVCs and other objects with this cluster's label etcd.quorate.dev/cluster")
	}
	return result, err
}

// reconcileWithReadBudget reconciles with a limit on the bytes that may be read from the API server for the namespace.
func (f *fairReconciler) reconcileWithReadBudget(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, release := f.budget.reads.Track(ctx, req.Namespace)
	defer release()
	return f.Reconciler.Reconcile(ctx, req)
}

func (f *fairReconciler) skipOverBudget(ctx context.Context, req ctrl.Request, omitted string) (ctrl.Result, error) {
	if f.reportOverBudget != nil {
		if err := f.reportOverBudget(ctx, req.NamespacedName, omitted); err != nil {
			return ctrl.Result{}, err
		}
	}
	return ctrl.Result{RequeueAfter: steadyPollInterval}, nil
}
