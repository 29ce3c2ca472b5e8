package controllers

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// fairReconciler limits the reconcile rate of each object and the number of workers for each namespace. Members that
// hang or that cause endless reconciles therefore cannot delay other tenants.
type fairReconciler struct {
	reconcile.Reconciler
	budget           *CacheBudget
	reportOverBudget overBudgetReporter
	mu               sync.Mutex
	limiters         map[types.NamespacedName]*rate.Limiter
	busyWorkers      map[string]int // by namespace
	totalBusyWorkers int
}

// overBudgetReporter reports in an object's status that its namespace is not reconciled. omitted describes the objects
// that exceed the memory budget. Only the EtcdCluster controller has a reporter, which reports for all kinds.
type overBudgetReporter func(ctx context.Context, name types.NamespacedName, omitted string) error

func newFairReconciler(r reconcile.Reconciler, budget *CacheBudget, report overBudgetReporter) *fairReconciler {
	return &fairReconciler{
		Reconciler: r, budget: budget, reportOverBudget: report,
		limiters: map[types.NamespacedName]*rate.Limiter{}, busyWorkers: map[string]int{},
	}
}

// Reconcile implements reconcile.Reconciler.
func (f *fairReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	if delay := f.acquireWorker(req.NamespacedName); delay > 0 {
		return ctrl.Result{RequeueAfter: delay}, nil
	}
	defer f.releaseWorker(req.Namespace)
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

// acquireWorker reserves a worker for the object and returns zero, or returns the delay until the next attempt.
func (f *fairReconciler) acquireWorker(name types.NamespacedName) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	// A namespace may use only as many workers as remain free, which leaves workers for the next namespace.
	if f.busyWorkers[name.Namespace] >= maxWorkers-f.totalBusyWorkers {
		return progressPollInterval / 4
	}
	if f.limiters[name] == nil {
		maps.DeleteFunc(f.limiters, func(_ types.NamespacedName, l *rate.Limiter) bool { return l.Tokens() >= bounds.ReconcileBurst })
		f.limiters[name] = rate.NewLimiter(bounds.ReconcilesPerSecond, bounds.ReconcileBurst)
	}
	reservation := f.limiters[name].Reserve()
	if delay := reservation.Delay(); delay > 0 {
		reservation.Cancel()
		return delay
	}
	f.busyWorkers[name.Namespace]++
	f.totalBusyWorkers++
	return 0
}

func (f *fairReconciler) releaseWorker(namespace string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.totalBusyWorkers--
	if f.busyWorkers[namespace]--; f.busyWorkers[namespace] == 0 {
		delete(f.busyWorkers, namespace)
	}
}
