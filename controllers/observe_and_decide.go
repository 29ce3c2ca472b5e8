package controllers

import (
	"context"
	"fmt"
	"reflect"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
)

// clusterPlan holds one observation of a cluster and the decision that is based on it.
type clusterPlan struct {
	cluster  *v1alpha1.EtcdCluster
	observed *observe.Result
	decision plan.Decision
}

// observeAndPlan observes a cluster and decides the next step. It changes nothing in the cluster.
func (r *EtcdClusterReconciler) observeAndPlan(ctx context.Context, observer *observe.Observer, cluster *v1alpha1.EtcdCluster) (*clusterPlan, error) {
	observed, err := observer.Observe(ctx, cluster)
	if err != nil {
		return nil, fmt.Errorf("observe: %w", err)
	}
	kept := r.clusters.of(cluster)
	observed.Observation.RejectedActions = kept.rejections.activeRejections(cluster, observer.Now())
	kept.history = kept.history.With(&observed.Observation)
	observed.Observation.Record.Rewind = kept.history.Rewind
	return &clusterPlan{cluster, observed, plan.Next(observed.Desired, observed.Observation)}, nil
}

// confirmPlan observes and plans again, reading from the API server instead of the cache, so that no deletion or
// membership change is based on stale data. It returns the new plan if that has the same action, and nil otherwise.
// The observe package defines which objects are read again.
func (r *EtcdClusterReconciler) confirmPlan(ctx context.Context, cached *clusterPlan) (*clusterPlan, error) {
	liveObserver := r.Observer.WithLiveReads()
	cluster := &v1alpha1.EtcdCluster{}
	if err := liveObserver.Live.Get(ctx, client.ObjectKeyFromObject(cached.cluster), cluster); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	live, err := r.observeAndPlan(ctx, liveObserver, cluster)
	if err != nil || !reflect.DeepEqual(live.decision.Action, cached.decision.Action) {
		return nil, err
	}
	return live, nil
}
