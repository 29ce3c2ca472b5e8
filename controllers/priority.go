package controllers

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/fair"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	// demoteAfter is how long a cluster keeps its priority without any progress.
	demoteAfter = 10 * time.Second
	// backOffAfter is how long a cluster keeps its poll interval without any progress, unless the queue is crowded or the fleet is large.
	backOffAfter = time.Minute
)

type (
	requestQueue = workqueue.TypedRateLimitingInterface[ctrl.Request]
	errorBackoff = workqueue.TypedRateLimiter[ctrl.Request]
)

func newQueue(name string, backoff errorBackoff, minPriority func(ctrl.Request) int) *fair.Queue {
	return fair.NewQueue(priorityqueue.New(name, func(o *priorityqueue.Opts[ctrl.Request]) { o.RateLimiter = backoff }), maxWorkers, minPriority)
}

// prioritizedOptions returns controllerOptions with a queue that ranks events by the state of their cluster.
func (r *EtcdClusterReconciler) prioritizedOptions() controller.Options {
	options := controllerOptions()
	options.NewQueue = func(name string, backoff errorBackoff) requestQueue {
		r.queue = newQueue(name, backoff, r.minEventPriority)
		return r.queue
	}
	return options
}

// minEventPriority ranks a cluster before it is observed. It reads only cached objects, so it also works right after a restart.
func (r *EtcdClusterReconciler) minEventPriority(req ctrl.Request) int {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // A read waits until its cache is filled.
	defer cancel()
	c := &v1alpha1.EtcdCluster{}
	if err := r.Client.Get(ctx, req.NamespacedName, c, client.UnsafeDisableDeepCopy); err != nil {
		return fair.PriorityRoutine
	}
	reported, voters := countVoters(c, isReportedReady)
	available, _ := countVoters(c, func(m v1alpha1.MemberStatus) bool {
		pod := &corev1.Pod{}
		return m.Ready && r.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: m.Name}, pod, client.UnsafeDisableDeepCopy) == nil &&
			resource.IsPodAvailable(pod)
	})
	switch endangered := lacksMargin(c, available, voters); {
	case endangered && available < reported:
		return fair.PriorityFirst // The status does not show this loss yet.
	case endangered:
		return fair.PriorityUrgent
	case available < voters || c.Status.ObservedGeneration != c.Generation || meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionProgressing):
		return fair.PriorityChange
	}
	return fair.PriorityRoutine
}

func isReportedReady(m v1alpha1.MemberStatus) bool { return m.Ready }

// countVoters counts the voters in a cluster's status, and the healthy ones among them.
func countVoters(c *v1alpha1.EtcdCluster, isHealthy func(v1alpha1.MemberStatus) bool) (healthy, voters int) {
	for _, m := range c.Status.Members {
		if m.Role == v1alpha1.RoleLeader || m.Role == v1alpha1.RoleVoter {
			if voters++; isHealthy(m) {
				healthy++
			}
		}
	}
	return healthy, voters
}

// lacksMargin reports whether a cluster that should serve has no quorum, or lacks a voter and survives no further loss.
func lacksMargin(c *v1alpha1.EtcdCluster, healthy, voters int) bool {
	if c.Spec.Hibernated || c.Status.ClusterID == "" && c.Status.Record.Restore == nil {
		return false
	}
	return !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable) ||
		healthy < max(voters, int(c.Spec.Replicas)) && healthy <= etcd.Quorum(voters)
}

// prioritize sets the priority of the next reconcile, and delays it if the cluster waits without progress.
func (r *EtcdClusterReconciler) prioritize(planned *clusterPlan, result ctrl.Result) ctrl.Result {
	c, outcome := planned.cluster, planned.decision.Outcome
	stuckFor, expectsProgress := r.progressTrackerOf(c).sinceProgress(r.Observer.Now())
	advances := stuckFor < demoteAfter && (expectsProgress || outcome == decision.OutcomeAct)
	healthy, voters := countVoters(c, isReportedReady)
	switch endangered := lacksMargin(c, healthy, voters); {
	case endangered && advances:
		result.Priority = new(fair.PriorityUrgent)
	case endangered || advances:
		result.Priority = new(fair.PriorityChange)
	default:
		result.Priority = new(fair.PriorityRoutine)
	}
	if result.RequeueAfter > 0 && (outcome == decision.OutcomeWait || outcome == decision.OutcomeBlocked) {
		result.RequeueAfter = max(result.RequeueAfter, minPollInterval(stuckFor, expectsProgress, r.queue.IsCrowded() || r.isIdlePollingOn()))
	}
	return result
}

// minPollInterval returns the backoff for a cluster that waits. It is a fraction of the time without progress, so it
// prolongs a wait by at most that fraction. Watch events are not delayed.
func minPollInterval(stuckFor time.Duration, expectsProgress, crowded bool) time.Duration {
	switch {
	case crowded && !expectsProgress:
		return steadyPollInterval
	case crowded:
		return min(stuckFor/2, steadyPollInterval)
	case stuckFor >= backOffAfter:
		return min(stuckFor/60, steadyPollInterval)
	}
	return 0
}
