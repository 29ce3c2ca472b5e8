package controllers

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
)

// clusterPlan holds one observation of a cluster and the decision that is based on it.
type clusterPlan struct {
	cluster  *v1alpha1.EtcdCluster
	observed *observe.Result
	decision decision.Decision
}

// observeAndPlan observes a cluster and decides the next step. It changes nothing in the cluster.
func (r *EtcdClusterReconciler) observeAndPlan(ctx context.Context, observer *observe.Observer, cluster *v1alpha1.EtcdCluster) (*clusterPlan, error) {
	kept := r.clusters.of(cluster)
	observed, err := observer.WithAssessmentCache(&kept.certificates).Observe(ctx, cluster)
	if err == nil && !observed.Observation.Deleting && !observed.Observation.IsOwnedByOther(observed.Desired.AssignedOperator) {
		observed.Backups, err = backups.Observer{Observer: observer}.ObserveHealth(ctx, cluster)
		kept.oldNames = observer.CheckOldNames(ctx, cluster, observed, kept.oldNames)
		observed.OldNames = kept.oldNames
	}
	if err != nil {
		return nil, fmt.Errorf("observe: %w", err)
	}
	observed.Observation.RejectedActions = kept.rejections.activeRejections(cluster, observer.Now())
	kept.outage.record(observed, observer.Now())
	observed.Observation.OutageIsNew = kept.outage.isNew(observed, observer.Now())
	kept.history = kept.history.With(&observed.Observation)
	kept.history.AddTo(&observed.Observation)
	if err := observer.ObserveStoreCheck(ctx, cluster, observed); err != nil {
		return nil, fmt.Errorf("observe: %w", err)
	}
	if rejection := decision.DescribeRejectedQuestion(&observed.Observation); rejection != nil {
		observed.Observation.StoreCheck.Problem = rejection
	}
	return &clusterPlan{cluster, observed, r.planWithinLimit(cluster, observed)}, nil
}

// observeAndConfirmTimeouts is like observeAndPlan. If nothing but a timeout contradicts a status that says Ready, it
// observes everything again with more time, because the cause may be the load on the operator or on a node. The rule
// needs no memory, so it also holds right after a restart.
func (r *EtcdClusterReconciler) observeAndConfirmTimeouts(ctx context.Context, observer *observe.Observer, c *v1alpha1.EtcdCluster) (*clusterPlan, error) {
	planned, err := r.observeAndPlan(ctx, observer, c)
	if err != nil || !planned.observed.HasOnlyTimeouts() || !isReportedHealthy(c) {
		return planned, err
	}
	if !planned.observed.Observation.Etcd.QuorumReadOK {
		observer.Disconnect(client.ObjectKeyFromObject(c)) // The connections may be dead, and new ones get more time for the handshake.
	}
	return r.observeAndPlan(ctx, observer.WithExtendedTimeout(), c)
}

// isReportedHealthy reports whether a cluster is Ready, or healthy and on hold.
func isReportedHealthy(c *v1alpha1.EtcdCluster) bool {
	return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady) || isHealthyOnHold(c)
}

// holdReasons are the reasons for which a whole fleet may wait for days. The end of such a wait triggers a reconcile.
var holdReasons = []reason.Reason{reason.RolloutQueued, reason.AwaitingApproval, reason.Paused}

// isHealthyOnHold reports whether the status shows one of holdReasons, a quorum, and only healthy voters.
func isHealthyOnHold(c *v1alpha1.EtcdCluster) bool {
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	healthy, voters := countVoters(c, isReportedReady)
	return ready != nil && slices.Contains(holdReasons, reason.Reason(ready.Reason)) && healthy == voters &&
		meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
}

// needsConfirmation reports whether a decision must be confirmed against the API server, because the cache may be stale.
// A decision without an action needs none: it only changes the status, and the cache's next event corrects that.
func needsConfirmation(d decision.Decision) bool {
	return d.Action != nil && !action.Describe(d.Action).AllowCached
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
	observeAgain := r.observeAndConfirmTimeouts
	if cached.observed.HasOnlyTimeouts() {
		observeAgain = r.observeAndPlan // Waiting once more would only age the answers of the other members.
	}
	live, err := observeAgain(ctx, liveObserver, cluster)
	if err != nil || !reflect.DeepEqual(live.decision.Action, cached.decision.Action) {
		return nil, err
	}
	return live, nil
}
