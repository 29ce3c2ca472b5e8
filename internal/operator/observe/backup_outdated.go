package observe

import (
	"context"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ofSpec are the reasons why a backup does not begin whose cause may be its own spec.
var ofSpec = []backupplan.Reason{backupplan.ReasonSecretInvalid, backupplan.ReasonMembersVolume, backupplan.ReasonPodTrouble}

// ofCluster are those whose cause is the cluster.
var ofCluster = []backupplan.Reason{backupplan.ReasonClusterNotFound, backupplan.ReasonClusterNotReady, backupplan.ReasonQuorumLost}

// waitingFor is the reason why a backup cannot begin; empty where nothing holds it up.
func waitingFor(b *v1alpha1.EtcdBackup) string {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || !slices.Contains(ofSpec, backupplan.Reason(c.Reason)) && !slices.Contains(ofCluster, backupplan.Reason(c.Reason)) {
		return ""
	}
	return c.Reason
}

// outdatedBackup reports whether a backup cannot begin as it is, and its schedule makes other ones by now.
func (o *Observer) outdatedBackup(ctx context.Context, b *v1alpha1.EtcdBackup, s *v1alpha1.EtcdBackupSchedule) (bool, error) {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || c.ObservedGeneration != b.Generation || recordedOutcome(b) != "" {
		return false, nil
	}
	if !slices.Contains(ofSpec, backupplan.Reason(c.Reason)) || !resource.TemplateChanged(s, b) {
		return false, nil
	}
	return o.wroteNothing(ctx, b)
}

// wroteNothing reports whether no pod of a backup was ever on a node. What a node says of a pod may be late, so it is
// no proof. The pods are read before their Job, which counts each one before it is gone.
func (o *Observer) wroteNothing(ctx context.Context, b *v1alpha1.EtcdBackup) (bool, error) {
	name, pods, job := resource.SaveJobName(b.Name), &corev1.PodList{}, &batchv1.Job{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(b.Namespace), client.MatchingLabels{batchv1.JobNameLabel: name}); err != nil {
		return false, fmt.Errorf("list the pods of Job %q: %w", name, err)
	}
	if found, err := read(ctx, o.Cached, "Job", b.Namespace, name, job); !found {
		return err == nil && b.Status.StartedAt == nil, err
	}
	ended := int(job.Status.Failed + job.Status.Succeeded)
	if uncounted := job.Status.UncountedTerminatedPods; uncounted != nil {
		ended += len(uncounted.Failed) + len(uncounted.Succeeded)
	}
	scheduled := slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return p.Spec.NodeName != "" })
	first := string(job.UID) == b.Status.JobUID && job.Annotations[resource.AnnotationRepeated] == ""
	return first && ended == 0 && !scheduled, nil
}
