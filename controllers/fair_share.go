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

// fair gives each object and each namespace its share of a controller and no more:
// members that hang, or always want something else, hold up their own clusters alone.
type fair struct {
	reconcile.Reconciler
	room     *Room
	withheld withheld
	mu       sync.Mutex
	passes   map[types.NamespacedName]*rate.Limiter
	busy     map[string]int // workers by namespace
	all      int            // workers that are busy
}

// withheld says on an object that nothing is done in its namespace, for want of room for the missing ones. Only an
// EtcdCluster says so, for all.
type withheld func(ctx context.Context, name types.NamespacedName, missing string) error

func fairly(r reconcile.Reconciler, room *Room, told withheld) *fair {
	return &fair{Reconciler: r, room: room, withheld: told, passes: map[types.NamespacedName]*rate.Limiter{}, busy: map[string]int{}}
}

// Reconcile implements reconcile.Reconciler.
func (f *fair) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	if wait := f.enter(req.NamespacedName); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	defer f.leave(req.Namespace)
	if f.room.forbidden.skips(req.Namespace) {
		return ctrl.Result{RequeueAfter: pollBlocked}, nil
	}
	if missing := f.room.missing(req.Namespace); missing != "" {
		return f.withhold(ctx, req, missing)
	}
	result, err := f.pass(ctx, req)
	if errors.Is(err, bounds.ErrTooMuchRead) && f.withheld != nil {
		return f.withhold(ctx, req, "all pods, PVCs and other objects with this cluster's label etcd.quorate.dev/cluster")
	}
	return result, err
}

// pass reconciles within what the namespace may read from the API server.
func (f *fair) pass(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, end := f.room.reads.Begin(ctx, req.Namespace)
	defer end()
	return f.Reconciler.Reconcile(ctx, req)
}

func (f *fair) withhold(ctx context.Context, req ctrl.Request, missing string) (ctrl.Result, error) {
	if f.withheld != nil {
		if err := f.withheld(ctx, req.NamespacedName, missing); err != nil {
			return ctrl.Result{}, err
		}
	}
	return ctrl.Result{RequeueAfter: pollSteady}, nil
}

// enter begins a pass, or says how long that has to wait.
func (f *fair) enter(name types.NamespacedName) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	// A namespace takes as many as are free beside it: so there is always one for the next namespace.
	if f.busy[name.Namespace] >= concurrency-f.all {
		return pollProgress / 4
	}
	if f.passes[name] == nil {
		maps.DeleteFunc(f.passes, func(_ types.NamespacedName, l *rate.Limiter) bool { return l.Tokens() >= bounds.Passes })
		f.passes[name] = rate.NewLimiter(bounds.PassesPerSecond, bounds.Passes)
	}
	pass := f.passes[name].Reserve()
	if wait := pass.Delay(); wait > 0 {
		pass.Cancel()
		return wait
	}
	f.busy[name.Namespace]++
	f.all++
	return 0
}

func (f *fair) leave(namespace string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.all--
	if f.busy[namespace]--; f.busy[namespace] == 0 {
		delete(f.busy, namespace)
	}
}
