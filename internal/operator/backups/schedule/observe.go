package schedule

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Part creates the backups of one schedule.
type Part struct {
	Scope       *scope.Scope
	Observation Observation
	Decision    Decision
	// Made is the decision with which this reconcile has created a backup, or zero.
	Made Decision

	timing timetable.ObservedSpec
}

// Observe returns the part for a schedule.
func Observe(ctx context.Context, o *observe.Observer, sc *scope.Scope) (_ *Part, err error) {
	s, p := sc.Schedule, &Part{Scope: sc}
	recorded := ptr.Deref(s.Status.Record.ObservedSchedule, v1alpha1.ObservedSchedule{})
	p.timing = scope.ObserveTiming(recorded, sc.Summary.Timing.Slots, s.Spec.Schedule+" "+s.Spec.TimeZone, s.Spec.Suspend, o.Now())

	timeline := scope.CurrentTimeline(sc.Cluster)
	p.Observation = Observation{
		Schedule: sc.Summary, EffectiveSince: p.timing.Since, TakenSlots: sc.TakenSlots, LastBackup: s.Status.LastBackup,
		Inputs: sc.Inputs, LastInputs: s.Status.Record.LastBackupInputs,
		IsFork: timeline != nil && timeline.ForkRevision > 0, ClusterBackups: sc.ClusterBackups,
	}

	backups := slices.Clone(sc.Summary.Backups)
	for i, b := range backups {
		if backups[i].Outdated, err = isBackupOutdated(ctx, o, sc.Backups[b.Name], s, sc.Store); err != nil {
			return nil, err
		}
	}
	p.Observation.Backups = backups
	return p, nil
}

// isBackupOutdated reports whether a backup is blocked by its spec and has written no data, and the schedule's
// template or store has changed since. That is also true of a run of this schedule that was too late to start.
func isBackupOutdated(
	ctx context.Context, o *observe.Observer, b *v1alpha1.EtcdBackup, s *v1alpha1.EtcdBackupSchedule, store *v1alpha1.EtcdBackupStore,
) (bool, error) {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c != nil && c.Reason == string(reason.TooLate) {
		slot, _ := timetable.SlotOf(s.Name, b.Name)
		return !slot.Before(s.CreationTimestamp.Truncate(time.Minute)), nil
	}
	if c == nil || c.ObservedGeneration != b.Generation || observe.RecordedOutcome(b) != "" {
		return false, nil
	}
	if !slices.Contains(scope.SpecWaitReasons, reason.Reason(c.Reason)) || !resource.HasTemplateChanged(s, store, b) {
		return false, nil
	}
	return hasNeverRun(ctx, o, b)
}

// hasNeverRun reports whether no pod of the backup was ever scheduled to a node. The pod status is not used, because
// the kubelet may report it late. The pods are read before the Job, because the Job counts each pod before the pod is
// removed.
func hasNeverRun(ctx context.Context, o *observe.Observer, b *v1alpha1.EtcdBackup) (bool, error) {
	name, pods, job := resource.SaveJobName(b.Name), &corev1.PodList{}, &batchv1.Job{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(b.Namespace), client.MatchingLabels{batchv1.JobNameLabel: name}); err != nil {
		return false, fmt.Errorf("list the pods of Job %q: %w", name, err)
	}
	if found, err := observe.GetIfExists(ctx, o.Cached, "Job", b.Namespace, name, job); !found {
		return err == nil && b.Status.StartTime == nil, err
	}
	finishedPods := int(job.Status.Failed + job.Status.Succeeded)
	if uncounted := job.Status.UncountedTerminatedPods; uncounted != nil {
		finishedPods += len(uncounted.Failed) + len(uncounted.Succeeded)
	}
	scheduled := slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return p.Spec.NodeName != "" })
	isFirstJob := string(job.UID) == b.Status.Record.JobUID && job.Annotations[resource.AnnotationRepeated] == ""
	return isFirstJob && finishedPods == 0 && !scheduled, nil
}
