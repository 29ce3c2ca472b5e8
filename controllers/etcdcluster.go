package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// EtcdClusterReconciler reconciles EtcdClusters.
type EtcdClusterReconciler struct {
	Operator

	written latest
	refused refusals
	// stoodBack keeps what was said of others' clusters, by name.
	stoodBack sync.Map
}

// Reconcile looks at one cluster and takes at most one step.
func (r *EtcdClusterReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if err := r.Client.Get(ctx, req.NamespacedName, cluster); err != nil {
		if apierrors.IsNotFound(err) {
			r.gone(req.NamespacedName)
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read EtcdCluster: %w", err)
	}
	cluster = r.written.newer(cluster)

	seen, err := r.look(ctx, r.Observer, cluster)
	if err != nil {
		return ctrl.Result{}, err
	}
	switch seen.decision.Reason {
	case reason.OtherOperator:
		r.Observer.Forget(req.NamespacedName)
		forgetMetrics(req.NamespacedName)
		r.standBack(cluster, seen.decision)
		return ctrl.Result{}, nil
	case reason.Deleting:
		return ctrl.Result{}, nil
	}
	if !action.Describe(seen.decision.Action).AllowCached {
		if seen, err = r.confirm(ctx, seen); err != nil {
			return ctrl.Result{}, err
		}
		if seen == nil {
			return ctrl.Result{RequeueAfter: conflictPause}, nil
		}
	}
	return r.step(ctx, seen)
}

// step does what was decided, if there is anything to do, and shows it.
func (r *EtcdClusterReconciler) step(ctx context.Context, seen *look) (ctrl.Result, error) {
	failure := r.act(ctx, seen.cluster, seen.sight, seen.decision)
	if apierrors.IsConflict(failure) {
		return ctrl.Result{RequeueAfter: conflictPause}, nil
	}
	if apierrors.HasStatusCause(failure, corev1.NamespaceTerminatingCause) {
		return ctrl.Result{}, nil // what is being deleted is never repaired
	}
	if r.refused.note(seen.cluster, seen.decision.Action, failure, r.Observer.Now()) {
		return ctrl.Result{RequeueAfter: soon}, nil // everything else goes on, and the condition says why this does not
	}
	next := again(seen.decision, seen.sight, r.Observer.Now())
	if errors.Is(failure, act.ErrNotYet) {
		log.FromContext(ctx).V(1).Info("not yet", "action", action.Describe(seen.decision.Action).String(), "cause", failure.Error())
		seen.decision.Outcome, seen.decision.Message = plan.OutcomeWait, underWay(seen.decision, failure)
		failure, next = nil, notYetPause
	}
	if err := r.publish(ctx, seen.cluster, seen.sight, seen.decision, failure); err != nil {
		return ctrl.Result{}, err
	}
	if failure != nil {
		return ctrl.Result{}, fmt.Errorf("%s: %w", action.Describe(seen.decision.Action).Name, failure)
	}
	return ctrl.Result{RequeueAfter: next}, nil
}

// underWay says what an action that is tried again waits for.
func underWay(d plan.Decision, failure error) string {
	return fmt.Sprintf("%s Not yet (%s). Quorate tries again.", d.Message, quote(failure))
}

// act performs the decided action, if there is one, and says so once.
func (r *EtcdClusterReconciler) act(ctx context.Context, cluster *v1alpha1.EtcdCluster, sight *observe.Result, decision plan.Decision) error {
	if decision.Outcome != plan.OutcomeAct {
		return nil
	}
	situation := &act.Scope{
		Cluster: cluster, Agents: sight.Agents, Pods: sight.Pods, Claims: sight.Claims,
		Wanted: sight.Wanted, Next: sight.Next, PKI: sight.PKI, Etcd: sight.Etcd, From: sight.From, Restore: sight.Restore, Restored: sight.Restored,
	}
	err := r.Actor.Do(ctx, situation, decision.Action)
	r.written.remember(cluster)
	if err != nil {
		return err
	}
	log.FromContext(ctx).Info(decision.Message, "rule", decision.Rule, "action", action.Describe(decision.Action).String(), "reason", decision.Reason)
	r.event(cluster, related(sight, decision), false, string(decision.Reason), action.Describe(decision.Action).Name, decision.Message)
	return nil
}

// gone forgets what was kept for a cluster.
func (r *EtcdClusterReconciler) gone(name client.ObjectKey) {
	r.written.forget(name)
	r.refused.forget(name)
	r.stoodBack.Delete(name)
	r.Observer.Forget(name)
	forgetMetrics(name)
}

const (
	// conflictPause is how long until the cache has probably caught up with
	// the write that a conflict spoke of.
	conflictPause = 20 * time.Millisecond
	// notYetPause is how long until etcd is asked again for what it refused for
	// now: it wants members to have been connected for five seconds.
	notYetPause = 500 * time.Millisecond
	// soon is the next look after a step was taken.
	soon = time.Millisecond
	// How often agents and etcd are asked: while a cluster is bootstrapped, while a member
	// comes or goes beside others that serve and want the processors too, while
	// something is awaited, while a person is, and at rest.
	pollBootstrap  = 50 * time.Millisecond
	pollMembership = 100 * time.Millisecond
	pollProgress   = time.Second
	pollBlocked    = 3 * time.Second
	pollSteady     = 10 * time.Second
)

// again says when to look next, should Kubernetes not change before.
func again(d plan.Decision, sight *observe.Result, now time.Time) time.Duration {
	next := pollSteady
	switch d.Outcome {
	case plan.OutcomeAct:
		next = soon
	case plan.OutcomeBlocked:
		next = pollBlocked
	case plan.OutcomeWait:
		next = pollProgress
		if d.Reason != reason.Paused && (forming(sight) || leaving(sight)) {
			next = pollMembership
			if sight.Observation.Record.ClusterID == 0 {
				next = pollBootstrap
			}
		}
	}
	if sight.Restore != nil {
		next = min(next, pollBlocked) // what it waits for may be no object of the cluster
	}
	for _, due := range []time.Time{sight.Expires, sight.NextCheck} {
		if !due.IsZero() {
			next = min(next, max(due.Sub(now), pollProgress))
		}
	}
	return next
}

// forming reports whether a pod with an address has yet to become a healthy
// member: then a fraction of a second counts.
func forming(sight *observe.Result) bool {
	for _, m := range sight.Observation.Members {
		if _, reachable := sight.Agents[m.Name]; reachable && m.Problem == nil && !m.Healthy() {
			return true
		}
	}
	return false
}

// leaving reports whether clients are being sent away from a member: they are
// meant to notice nothing, and somebody waits for them.
func leaving(sight *observe.Result) bool {
	return slices.ContainsFunc(sight.Observation.Members, func(m state.Member) bool { return m.Clients == state.ClientsLeaving })
}
