package controllers

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/idle"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/decision"
)

const (
	// idlePollInterval and idleReconcileInterval apply to an idle cluster. They leave some time for the queue, so that the
	// cluster is polled within a minute and reconciled within five.
	idlePollInterval      = 57 * time.Second
	idleReconcileInterval = 280 * time.Second
	// maxConnectedClusters is how many clusters keep their connections between reconciles while idle polling is on.
	maxConnectedClusters = maxWorkers
)

// idleCluster is the state of a steady cluster between two reconciles. It is immutable.
type idleCluster struct {
	*idle.Baseline
	// resourceVersion is that of the EtcdCluster. A change of its status alone causes no reconcile.
	resourceVersion string
}

// untilTurn returns the time until a cluster's next turn, which is at most interval. The UID gives each cluster a fixed
// place in the interval. With jitter instead, the clusters would come in waves for hours after a restart.
func untilTurn(uid types.UID, interval time.Duration, now time.Time) time.Duration {
	hash := sha256.Sum256([]byte(uid))
	offset := time.Duration(binary.BigEndian.Uint64(hash[:]) % uint64(interval))
	return now.Add(-offset).Truncate(interval).Add(offset + interval).Sub(now)
}

func (r *EtcdClusterReconciler) isIdlePollingOn() bool {
	return r.IdlePollingAbove != nil && int(r.clusters.count.Load()) > *r.IdlePollingAbove
}

// enterIdle leaves a steady cluster to pollIdleCluster, and returns the delay until its next reconcile. It returns false
// if idle polling is off, or the cluster is neither steady nor on hold. The status must be up to date.
func (r *EtcdClusterReconciler) enterIdle(planned *clusterPlan) (time.Duration, bool) {
	if !r.isIdlePollingOn() || planned.decision.Outcome != decision.OutcomeSteady && !isHealthyOnHold(planned.cluster) {
		return 0, false
	}
	kept := r.clusters.of(planned.cluster)
	baseline := idle.NewBaseline(planned.observed, kept.history)
	if baseline == nil {
		return 0, false
	}
	delay := steadyPollInterval + untilTurn(planned.cluster.UID, idleReconcileInterval, r.Observer.Now().Add(steadyPollInterval))
	for _, deadline := range []time.Time{r.Observer.NextDeadline(planned.cluster, planned.observed), planned.observed.OldNames.NextCheck} {
		if !deadline.IsZero() {
			delay = min(delay, max(deadline.Sub(r.Observer.Now()), progressPollInterval))
		}
	}
	r.Observer.Secrets.ForgetAll(kept.secrets)
	kept.idle.Store(&idleCluster{baseline, planned.cluster.ResourceVersion})
	return delay, true
}

// beginReconcile ends the idle period of a cluster, if any. The caller must call end after the reconcile.
func (r *EtcdClusterReconciler) beginReconcile(cluster *v1alpha1.EtcdCluster) (end func()) {
	name, kept := client.ObjectKeyFromObject(cluster), r.clusters.of(cluster)
	kept.secrets = observe.SecretsOf(cluster)
	wasIdle := kept.idle.Swap(nil)
	if wasIdle != nil {
		kept.history = wasIdle.History
	}
	return func() {
		r.releaseConnections(name, kept)
		if wasIdle != nil {
			r.usersTrigger.enqueue(name) // The users of an idle cluster are not polled.
		}
	}
}

// releaseConnections closes the connections of an idle cluster. While idle polling is on, it also closes those of all
// but maxConnectedClusters others, so that memory stays bounded when the whole fleet changes or fails at once.
func (r *EtcdClusterReconciler) releaseConnections(name types.NamespacedName, kept *clusterState) {
	isActive := kept.idle.Load() == nil && r.clusters.find(name) == kept
	if r.clusters.setConnected(kept, isActive) > maxConnectedClusters && r.isIdlePollingOn() || !isActive {
		r.clusters.setConnected(kept, false)
		r.Observer.Disconnect(name)
	}
}

// setUpIdlePolling registers pollIdleCluster as a controller of its own. Every request to the EtcdCluster controller
// thus means a full reconcile, and agents that hang in a poll take none of its workers.
func (r *EtcdClusterReconciler) setUpIdlePolling(mgr ctrl.Manager) error {
	err := ctrl.NewControllerManagedBy(mgr).Named("idlepoll").
		For(&v1alpha1.EtcdCluster{}).WithEventFilter(specChanged()).
		WithOptions(controllerOptions()).
		Complete(newFairReconciler(reconcile.Func(r.pollIdleCluster), r.CacheBudget, nil))
	if err != nil {
		return fmt.Errorf("set up idle polling: %w", err)
	}
	return nil
}

// pollIdleCluster polls the agents of a cluster if it is idle, and requests a reconcile if anything has changed. It
// sends no request to the API server.
func (r *EtcdClusterReconciler) pollIdleCluster(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if err := r.Client.Get(ctx, req.NamespacedName, cluster, client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if kept, current := r.clusters.findIdle(req.NamespacedName); current != nil {
		baseline, changed := current.Poll(ctx)
		// A reconcile may have ended the idle period meanwhile.
		kept.idle.CompareAndSwap(current, &idleCluster{baseline, current.resourceVersion})
		if !changed { // Otherwise the status is stale until the reconcile.
			kept.metrics.markObserved(r.Observer.Now())
		}
		if changed || cluster.ResourceVersion != current.resourceVersion || !r.isIdlePollingOn() {
			r.clusterTrigger.enqueue(req.NamespacedName)
		}
	}
	return ctrl.Result{RequeueAfter: untilTurn(cluster.UID, idlePollInterval, r.Observer.Now())}, nil
}

// trigger is a source through which one controller adds requests to the queue of another. It never blocks.
type trigger struct {
	queue atomic.Pointer[workqueue.TypedRateLimitingInterface[reconcile.Request]]
}

// Start implements source.Source.
func (t *trigger) Start(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	t.queue.Store(&queue)
	return nil
}

// String names the source in the log.
func (*trigger) String() string { return "requests of another controller" }

// enqueue does nothing before the controller starts, because it then reconciles every cluster anyway.
func (t *trigger) enqueue(name types.NamespacedName) {
	if queue := t.queue.Load(); queue != nil {
		(*queue).Add(reconcile.Request{NamespacedName: name})
	}
}
