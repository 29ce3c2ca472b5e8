package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/fair"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// EtcdClusterReconciler reconciles EtcdClusters. It connects four packages: observe reads the state of Kubernetes and
// etcd, plan decides the next action, act performs it, and status computes the conditions.
type EtcdClusterReconciler struct {
	Operator

	clusters clusterStates
	// queue is nil until the controller starts.
	queue *fair.Queue
	// clusterTrigger and usersTrigger start a reconcile of a cluster and of its users.
	clusterTrigger, usersTrigger trigger
}

// Reconcile observes one EtcdCluster, performs at most one action, and updates the status. A longer operation, such as
// scaling, takes many reconciles, each of which starts from a new observation.
func (r *EtcdClusterReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if err := r.Client.Get(ctx, req.NamespacedName, cluster); err != nil {
		if apierrors.IsNotFound(err) {
			r.forgetCluster(req.NamespacedName)
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read EtcdCluster: %w", err)
	}
	if kept := r.clusters.find(req.NamespacedName); kept != nil && kept.uid != cluster.UID {
		r.forgetCluster(req.NamespacedName) // It was deleted and created again.
	}
	cluster = r.clusters.of(cluster).lastWritten.newestVersion(cluster)
	defer r.beginReconcile(cluster)()

	planned, err := r.observeAndConfirmTimeouts(ctx, r.Observer, cluster)
	if err != nil {
		return ctrl.Result{}, err
	}
	if needsConfirmation(planned.decision) {
		if planned, err = r.confirmPlan(ctx, planned); err != nil {
			return ctrl.Result{}, err
		}
		if planned == nil {
			return ctrl.Result{RequeueAfter: conflictRetryDelay}, nil
		}
	}
	switch planned.decision.Reason {
	case reason.OtherOperator:
		r.leaveToOtherOperator(cluster, planned.decision)
		return ctrl.Result{}, nil
	case reason.Deleting:
		r.Observer.Disconnect(req.NamespacedName)
		return ctrl.Result{}, nil
	}
	result, err := r.executePlan(ctx, planned)
	if err == nil {
		err = storecheck.RecordSightings(ctx, r.Actor, planned.observed.BackupSightings)
	}
	return r.prioritize(planned, result), err
}

// executePlan performs the planned action, if any, updates the status, and schedules the next reconcile.
func (r *EtcdClusterReconciler) executePlan(ctx context.Context, planned *clusterPlan) (ctrl.Result, error) {
	actionErr := r.performAction(ctx, planned.cluster, planned.observed, planned.decision)
	if apierrors.IsConflict(actionErr) {
		return ctrl.Result{RequeueAfter: conflictRetryDelay}, nil
	}
	if apierrors.HasStatusCause(actionErr, corev1.NamespaceTerminatingCause) {
		return ctrl.Result{}, nil // Objects in a terminating namespace are never repaired.
	}
	progress := r.progressTrackerOf(planned.cluster)
	if actionErr == nil {
		if apply, _ := planned.decision.Action.(action.Apply); apply.Readmit {
			return ctrl.Result{RequeueAfter: nextActionDelay}, nil // The status keeps reporting the failure that caused this check.
		}
		actionErr = progress.checkEffect(planned.decision, r.Observer.Now())
		if actionErr == nil && (planned.isGainingAccess() || action.Describe(planned.decision.Action).Background) && !progress.isRepeating() {
			return ctrl.Result{RequeueAfter: transientRetryDelay}, nil
		}
	}
	if r.clusters.of(planned.cluster).rejections.recordIfDeferrable(planned.cluster, planned.decision.Action, actionErr, r.Observer.Now()) {
		return ctrl.Result{RequeueAfter: nextActionDelay}, nil // The next plan skips this action, and a condition reports the rejection.
	}
	delay := requeueAfter(planned.decision, planned.observed, r.Observer.Now())
	if progress.isRepeating() {
		delay = max(delay, transientRetryDelay)
	}
	if errors.Is(actionErr, act.ErrNotYet) {
		log.FromContext(ctx).V(1).Info("not yet", "action", action.Describe(planned.decision.Action).String(), "cause", actionErr.Error())
		planned.decision.Outcome, planned.decision.Message = decision.OutcomeWait, retryMessage(planned.decision, actionErr)
		actionErr, delay = nil, transientRetryDelay
	}
	if err := r.updateStatus(ctx, planned.cluster, planned.observed, planned.decision, actionErr); err != nil {
		return ctrl.Result{}, err
	}
	if actionErr != nil {
		return ctrl.Result{}, fmt.Errorf("%s: %w", action.Describe(planned.decision.Action).Name, actionErr)
	}
	if idleDelay, isIdle := r.enterIdle(planned); isIdle {
		delay = idleDelay
	}
	return ctrl.Result{RequeueAfter: delay}, nil
}

// retryMessage returns the condition message for an action that failed temporarily and will be retried.
func retryMessage(d decision.Decision, cause error) message.Message {
	return d.Message.Note(fmt.Sprintf("Not yet (%s). Quorate tries again", sanitizeError(cause)))
}

// performAction performs the planned action, if any. On success it writes one log line and one Event.
func (r *EtcdClusterReconciler) performAction(ctx context.Context, cluster *v1alpha1.EtcdCluster, observed *observe.Result, d decision.Decision) error {
	if d.Outcome != decision.OutcomeAct {
		return nil
	}
	scope := &act.Scope{
		Cluster: cluster, Agents: observed.Agents, Pods: observed.Pods, PVCs: observed.PVCs, RestartRecord: observed.RestartRecord,
		DesiredObjects: observed.DesiredObjects, NextStatefulSet: observed.NextStatefulSet, PKI: observed.PKI, Etcd: observed.Etcd,
		RestoreFrom: observed.RestoreFrom, Restore: observed.Restore, VolumeSize: observed.VolumeSize, OperatorSecret: observed.Secrets[pki.OperatorTLS],
		NewImageStatefulSet: observed.NewImageStatefulSet, WitnessJob: observed.WitnessJob, NextWitness: observed.NextWitness,
	}
	err := r.Actor.Do(ctx, scope, d.Action)
	r.clusters.of(cluster).lastWritten.store(cluster)
	if err != nil {
		return err
	}
	text := printFor(cluster, d.Message)
	log.FromContext(ctx).Info(text, "rule", d.Rule, "action", action.Describe(d.Action).String(), "reason", d.Reason)
	r.recordEvent(cluster, actionTargetPod(observed, d), d.IsWarning, string(d.Reason), action.Describe(d.Action).Name, text)
	return nil
}

// forgetCluster drops the in-memory state, the connections and the metrics of a cluster.
func (r *EtcdClusterReconciler) forgetCluster(name client.ObjectKey) {
	if kept := r.clusters.find(name); kept != nil {
		r.Observer.Secrets.ForgetAll(kept.secrets)
	}
	r.RolloutSlots.Release(name)
	r.ValidationSlots.Release(name)
	r.clusters.forget(name)
	r.Observer.Disconnect(name)
}

// Delays until the next reconcile. Agents and etcd are not watched, so they are polled.
const (
	// conflictRetryDelay gives the cache time to catch up with the write that caused a conflict.
	conflictRetryDelay = 20 * time.Millisecond
	// transientRetryDelay applies after act.ErrNotYet. For example, etcd rejects a membership change until its members
	// have been connected for five seconds.
	transientRetryDelay = 500 * time.Millisecond
	// nextActionDelay applies after an action, because another action may follow at once.
	nextActionDelay = time.Millisecond
	// bootstrapPollInterval applies while a cluster bootstraps.
	bootstrapPollInterval = 50 * time.Millisecond
	// membershipPollInterval applies while a member joins or leaves. It is longer, because the serving members need
	// CPU too.
	membershipPollInterval = 100 * time.Millisecond
	// progressPollInterval applies while the operator waits for any other progress.
	progressPollInterval = time.Second
	// blockedPollInterval applies while the user has to intervene.
	blockedPollInterval = 3 * time.Second
	// steadyPollInterval applies in the steady state.
	steadyPollInterval = 10 * time.Second
)

// requeueAfter returns the delay until the next reconcile. A watch event may trigger a reconcile earlier.
func requeueAfter(d decision.Decision, observed *observe.Result, now time.Time) time.Duration {
	delay := steadyPollInterval
	switch d.Outcome {
	case decision.OutcomeAct:
		delay = nextActionDelay
	case decision.OutcomeBlocked:
		delay = blockedPollInterval
	case decision.OutcomeWait:
		if d.Reason == reason.RolloutQueued {
			break // A free slot triggers a reconcile.
		}
		delay = progressPollInterval
		if d.Reason != reason.Paused {
			delay = memberPollInterval(observed, now)
		}
	}
	if slices.ContainsFunc(observed.Observation.Members, state.Member.AwaitsOperator) {
		delay = min(delay, memberPollInterval(observed, now)) // Clients wait for the check, also in a paused cluster.
	}
	if observed.Restore != nil {
		delay = min(delay, blockedPollInterval) // A restore may wait for an object that is not watched for this cluster.
	}
	for _, deadline := range []time.Time{observed.NextPVCExpiry, observed.NextCheck} {
		if !deadline.IsZero() {
			delay = min(delay, max(deadline.Sub(now), progressPollInterval))
		}
	}
	return delay
}

// memberPollInterval is short while a member starts, its clients are being moved, or its writes are stopped, because the next action waits for that.
// A start that takes long, because a large database is copied or loaded, is polled less often: the polls would take its CPU time.
func memberPollInterval(observed *observe.Result, now time.Time) time.Duration {
	const pollsPerAge = 40
	interval, shortest := progressPollInterval, membershipPollInterval
	if observed.Observation.Record.ClusterID == 0 {
		shortest = bootstrapPollInterval
	}
	c := state.Cluster{Desired: observed.Desired, Observation: observed.Observation}
	// A move may wait hours for its fence. Its pods are old by then, so the copy's progress shows when they are about to start.
	if upload := c.SlowestUpload(); c.MovePhase() == state.MoveRehearsed || c.MovePhase() == state.MoveCopying && upload.Bytes < upload.TotalBytes/10*7 {
		return interval
	}
	for _, m := range c.Members {
		_, isReachable := observed.Agents[m.Name]
		isStarting, pod := isReachable && m.Problem == nil && !m.IsHealthy(), observed.Pods[m.Name]
		switch {
		case m.ClientState == state.ClientsLeaving, m.HasStoppedWrites(), isStarting && c.MovePhase() != "":
			return shortest
		case isStarting && pod != nil:
			interval = min(interval, max(shortest, now.Sub(lastStart(pod))/pollsPerAge))
		}
	}
	return interval
}

// lastStart returns when a pod was created, or when a container was last restarted in it, as after a power cut.
func lastStart(pod *corev1.Pod) time.Time {
	for _, container := range pod.Status.ContainerStatuses {
		if running := container.State.Running; running != nil && container.RestartCount > 0 {
			return running.StartedAt.Time
		}
	}
	return pod.CreationTimestamp.Time
}
