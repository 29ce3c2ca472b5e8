package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/fair"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// podStartGrace is how long a backup keeps its slot while its pod cannot start.
const podStartGrace = 2 * time.Minute

// slotSource enqueues an object when it is offered a slot. A controller starts its sources before its workers, so adopt
// counts the operations of the previous process before a new one can begin.
func slotSource(slots *fair.Slots, adopt func(context.Context) error) source.Source {
	return source.Func(func(ctx context.Context, queue requestQueue) error {
		if slots == nil {
			return nil
		}
		slots.OnOffer(func(name types.NamespacedName) { queue.Add(ctrl.Request{NamespacedName: name}) })
		return adopt(ctx)
	})
}

// planWithinLimit decides the next step for a cluster. If that needs a rollout slot and none is free, it decides again without
// the rollout. A cluster keeps its slot between the steps, such as while a member restarts.
func (r *EtcdClusterReconciler) planWithinLimit(c *v1alpha1.EtcdCluster, observed *observe.Result) decision.Decision {
	name, d := client.ObjectKeyFromObject(c), r.planWithinValidationLimit(c, observed)
	switch {
	case action.Describe(d.Action).Background && !d.NeedsRolloutSlot:
	case d.NeedsRolloutSlot:
		if !r.RolloutSlots.Acquire(name) {
			observed.Observation.RolloutLimitReached = true
			return plan.Next(observed.Desired, observed.Observation)
		}
		if findNoProgress(c) != nil {
			r.RolloutSlots.Vacate(name)
		}
	case observed.HasOnlyTimeouts() && isReportedHealthy(c): // A queued cluster keeps its place until the timeout is confirmed.
	case !r.RolloutSlots.IsRunning(name), d.Outcome == decision.OutcomeSteady, d.Outcome == decision.OutcomeBlocked, !isChanging(c):
		r.RolloutSlots.Release(name)
	}
	return d
}

// planWithinValidationLimit postpones the validation of a new member image while no slot is free. An operator upgrade
// would otherwise start a pod for every cluster at once. A failed validation has no slot.
func (r *EtcdClusterReconciler) planWithinValidationLimit(c *v1alpha1.EtcdCluster, observed *observe.Result) decision.Decision {
	name, d := client.ObjectKeyFromObject(c), plan.Next(observed.Desired, observed.Observation)
	switch {
	case observed.Observation.Image.Validation == state.ValidationRunning:
		r.ValidationSlots.Adopt(name, r.Observer.Now())
	case !d.NeedsValidationSlot:
		r.ValidationSlots.Release(name)
	case !r.ValidationSlots.Acquire(name):
		observed.Observation.Image.Queued = true
		return plan.Next(observed.Desired, observed.Observation)
	}
	return d
}

// isChanging reports whether the status shows a change that is neither complete, paused nor stalled.
func isChanging(c *v1alpha1.EtcdCluster) bool {
	return c.DeletionTimestamp == nil && meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionProgressing) &&
		meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionReady)
}

// adoptRollouts gives the slots to the clusters whose status shows a rollout. Those that have just restarted a member come
// first, because the others may be repairs, which had no slot.
func (r *EtcdClusterReconciler) adoptRollouts(ctx context.Context) error {
	clusters := &v1alpha1.EtcdClusterList{}
	if err := r.Client.List(ctx, clusters, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list the running rollouts: %w", err)
	}
	var restarting, others []types.NamespacedName
	for i := range clusters.Items {
		c := &clusters.Items[i]
		switch ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); {
		case c.Status.Operator != r.Observer.Self || !isChanging(c) || ready.Reason == string(reason.RolloutQueued):
		case c.Status.Record.Intent != nil && c.Status.Record.Intent.Action == action.Describe(action.RestartMember{}).Name:
			restarting = append(restarting, client.ObjectKeyFromObject(c))
		case ready.Reason == string(reason.RollingOut):
			others = append(others, client.ObjectKeyFromObject(c))
		}
	}
	running := slices.Concat(restarting, others)
	for _, name := range running[:min(len(running), r.RolloutSlots.Limit())] {
		r.RolloutSlots.Adopt(name, r.Observer.Now())
	}
	return nil
}

// planWithinLimit decides the next step for a backup, and queues the start of its Job unless a slot is free.
func (r *EtcdBackupReconciler) planWithinLimit(ctx context.Context, b *v1alpha1.EtcdBackup, observed *backups.BackupResult) (backupplan.Decision, error) {
	name, d := client.ObjectKeyFromObject(b), backupplan.Next(observed.Observation)
	switch {
	case observed.SaveJob != nil && observed.Observation.SaveJob.State == state.JobRunning:
		r.BackupSlots.Adopt(name, observed.SaveJob.CreationTimestamp.Time)
		if d.Reason == reason.PodNotStarting && r.Observer.Now().Sub(observed.SaveJob.CreationTimestamp.Time) >= podStartGrace {
			r.BackupSlots.Vacate(name)
		}
	case d.Action != backupplan.Start:
		r.BackupSlots.Release(name)
	case !r.BackupSlots.Acquire(name):
		if urgent, err := r.isPartOfRecovery(ctx, b, observed.Observation.Cluster); err != nil || !urgent {
			return backupplan.Queued(), err
		}
	}
	return d, nil
}

// isPartOfRecovery reports whether a backup rescues the data of a cluster without a quorum, or an EtcdRestore waits for it.
func (r *EtcdBackupReconciler) isPartOfRecovery(ctx context.Context, b *v1alpha1.EtcdBackup, cluster backupplan.Cluster) (bool, error) {
	if b.Spec.WithoutQuorum && !cluster.HasQuorum {
		return true, nil
	}
	restores := &v1alpha1.EtcdRestoreList{}
	if err := r.Client.List(ctx, restores, client.InNamespace(b.Namespace), objectcache.OfCluster(b.Spec.ClusterName), client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("list EtcdRestores: %w", err)
	}
	return slices.ContainsFunc(restores.Items, func(restore v1alpha1.EtcdRestore) bool {
		return observe.IsBackupBeforeRestore(b, &restore) && !restore.Spec.DryRun && !restore.IsFinished()
	}), nil
}

// adoptBackups gives a slot to each backup that has started and not finished. The start is recorded before the Job is created.
func (r *EtcdBackupReconciler) adoptBackups(ctx context.Context) error {
	backups := &v1alpha1.EtcdBackupList{}
	if err := r.Client.List(ctx, backups, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list the running backups: %w", err)
	}
	for i := range backups.Items {
		b := &backups.Items[i]
		if s := b.Status; s.StartTime != nil && s.CompletionTime == nil && !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionFailed) {
			r.BackupSlots.Adopt(client.ObjectKeyFromObject(b), s.StartTime.Time) // The first reconcile releases a backup of another operator.
		}
	}
	return nil
}
