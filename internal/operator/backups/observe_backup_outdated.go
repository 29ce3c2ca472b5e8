package backups

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// specWaitReasons are the reasons for a waiting backup that its own spec can cause.
var specWaitReasons = []reason.Reason{
	reason.SecretInvalid, reason.MembersVolume, reason.StoreVolumeMissing, reason.PodNotStarting,
	reason.StoreNotFound, reason.StoreReadOnly,
}

// clusterWaitReasons are the reasons for a waiting backup that the cluster causes.
var clusterWaitReasons = []reason.Reason{reason.ClusterNotFound, reason.ClusterNotReady, reason.QuorumLost}

// backupWaitReason returns the reason why a backup cannot start, or "" if it is not blocked.
func backupWaitReason(b *v1alpha1.EtcdBackup) string {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || !slices.Contains(specWaitReasons, reason.Reason(c.Reason)) && !slices.Contains(clusterWaitReasons, reason.Reason(c.Reason)) {
		return ""
	}
	return c.Reason
}

// isBackupOutdated reports whether a backup is blocked by its spec and has written no data, and the schedule's
// template or store has changed since. That is also true of a run of this schedule that was too late to start.
func (o Observer) isBackupOutdated(
	ctx context.Context, b *v1alpha1.EtcdBackup, s *v1alpha1.EtcdBackupSchedule, store *v1alpha1.EtcdBackupStore,
) (bool, error) {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c != nil && c.Reason == string(reason.TooLate) {
		slot, _ := timetable.SlotOf(s.Name, b.Name)
		return !slot.Before(s.CreationTimestamp.Truncate(time.Minute)), nil
	}
	if c == nil || c.ObservedGeneration != b.Generation || observe.RecordedOutcome(b) != "" {
		return false, nil
	}
	if !slices.Contains(specWaitReasons, reason.Reason(c.Reason)) || !resource.HasTemplateChanged(s, store, b) {
		return false, nil
	}
	return o.hasNeverRun(ctx, b)
}

// hasNeverRun reports whether no pod of the backup was ever scheduled to a node. The pod status is not used, because
// the kubelet may report it late. The pods are read before the Job, because the Job counts each pod before the pod is
// removed.
func (o Observer) hasNeverRun(ctx context.Context, b *v1alpha1.EtcdBackup) (bool, error) {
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
