package controllers

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/drillplan"
)

// isSameDrillStep reports whether two decisions describe the same step.
func isSameDrillStep(a, b drillplan.Decision) bool {
	return a.Action == b.Action && a.Name == b.Name && a.Backup == b.Backup && a.Outcome.Result == b.Outcome.Result
}

// performDrillAction performs the planned drill action, if any, and reports it in the log and as an Event.
func (r *EtcdBackupScheduleReconciler) performDrillAction(ctx context.Context, planned *schedulePlan) error {
	d := planned.drillDecision
	if d.Action == drillplan.None {
		return r.backupActor().EnsureDrillPVCOwners(ctx, planned.schedule, planned.observedDrill.Cluster)
	}
	scope := &backups.DrillScope{
		Schedule: planned.schedule, Store: planned.observed.Store, SourceCluster: planned.observed.Cluster, DrillCluster: planned.observedDrill.Cluster,
	}
	err := r.backupActor().DoDrillAction(ctx, scope, d)
	if isRejectedCreation(err) && d.Action == drillplan.Begin {
		planned.observedDrill.Observation.CreateError = describeRejection("the EtcdCluster of the drill that is due", err)
		planned.drillDecision = drillplan.Decision{}
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", d.Action, err)
	}
	planned.observedDrill.Cluster = scope.DrillCluster
	log.FromContext(ctx).Info(d.ActionMessage, "action", d.Action, "cluster", d.Name, "backup", d.Backup, "reason", d.Reason)
	if d.Action == drillplan.Record {
		return nil // The change of the DrillSucceeded condition emits the Event.
	}
	related := &v1alpha1.EtcdCluster{}
	related.Namespace, related.Name = planned.schedule.Namespace, d.Name
	r.recordEvent(planned.schedule, related, false, string(reason.Drilling), string(d.Action), d.ActionMessage)
	return nil
}

// buildDrillView returns the input for the drill status, including the effect of the step that was just performed.
func (r *EtcdBackupScheduleReconciler) buildDrillView(planned *schedulePlan, performed drillplan.Decision, now time.Time) backups.DrillView {
	startTime := now
	if c := planned.observedDrill.Cluster; performed.Action == drillplan.Begin && c != nil {
		startTime = c.CreationTimestamp.Time
	}
	planned.observedDrill.Observation = planned.observedDrill.Observation.AfterAction(performed, startTime)
	return backups.DrillView{
		Observation: planned.observedDrill.Observation, ObservedSpec: planned.observedDrill.ObservedSpec,
		Decision: drillplan.Next(planned.observedDrill.Observation, now), Performed: performed,
	}
}

// drillRequeueAfter returns the delay until the drill needs another reconcile. The delay is short if a step is pending.
func drillRequeueAfter(v backups.DrillView) time.Duration {
	if v.Decision.Action != drillplan.None {
		return transientRetryDelay
	}
	return min(v.Decision.RequeueAfter, time.Hour)
}

// minNonZero returns the shorter of two requeue delays. It ignores zero, which means no requeue.
func minNonZero(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// drillProgressChanged accepts the EtcdCluster updates that affect the progress of a drill.
func drillProgressChanged() predicate.Predicate {
	return updatePredicate(func(old, updated *v1alpha1.EtcdCluster) bool {
		return old.DeletionTimestamp.IsZero() != updated.DeletionTimestamp.IsZero() ||
			old.Status.ClusterID != updated.Status.ClusterID || !equality.Semantic.DeepEqual(old.Status.Conditions, updated.Status.Conditions)
	})
}
