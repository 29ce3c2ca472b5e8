package podsettings

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings/plainkey"
)

// JobDefaults returns the settings that Jobs inherit from a cluster: they run where members run, and as the same user.
// They get neither the members' identity and environment, nor their priority, with which they would preempt other pods.
func JobDefaults(spec v1alpha1.EtcdClusterSpec) v1alpha1.PodTemplate {
	members := spec.PodTemplate
	t := v1alpha1.PodTemplate{
		Metadata:           MergeMetadata(spec.CommonMetadata, inheritableMetadata(members), spec.Jobs.Metadata),
		ServiceAccountName: spec.Jobs.ServiceAccountName,
		Env:                spec.Jobs.Env,
		NodeSelector:       members.NodeSelector,
		SchedulerName:      members.SchedulerName,
		RuntimeClassName:   members.RuntimeClassName,
		SecurityContext:    members.SecurityContext,
		ImagePullSecrets:   members.ImagePullSecrets,
		ImagePullPolicy:    members.ImagePullPolicy,
	}
	if a := members.Affinity; a != nil && a.NodeAffinity != nil {
		t.Affinity = &corev1.Affinity{NodeAffinity: a.NodeAffinity}
	}
	// A member may wait for the failed node that has its volume. A Job must start again elsewhere.
	t.Tolerations = slices.DeleteFunc(slices.Clone(members.Tolerations), func(t corev1.Toleration) bool {
		return t.Key == corev1.TaintNodeUnreachable || t.Key == corev1.TaintNodeNotReady
	})
	return t
}

// inheritableMetadata returns the members' plain labels and annotations. It omits the labels that keep members apart,
// with which the scheduler would count a Job's pod as a member.
func inheritableMetadata(members v1alpha1.PodTemplate) v1alpha1.Metadata {
	m := *members.Metadata.DeepCopy()
	for _, entries := range []map[string]string{m.Labels, m.Annotations} {
		maps.DeleteFunc(entries, func(key, value string) bool { return !plainkey.Is(key, value) })
	}
	for _, constraint := range members.TopologySpreadConstraints {
		deleteSelectedKeys(m.Labels, constraint.LabelSelector)
	}
	if a := members.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			deleteSelectedKeys(m.Labels, term.LabelSelector)
		}
	}
	return m
}

func deleteSelectedKeys(labels map[string]string, selector *metav1.LabelSelector) {
	if selector == nil {
		return
	}
	for key := range selector.MatchLabels {
		delete(labels, key)
	}
	for _, e := range selector.MatchExpressions {
		delete(labels, e.Key)
	}
}

// ForJob returns the settings of a Job's pod: the defaults, with the changes that a backup or restore asks for.
func ForJob(defaults v1alpha1.PodTemplate, job v1alpha1.JobTemplate) v1alpha1.PodTemplate {
	t := *defaults.DeepCopy()
	t.Metadata, t.Tolerations = MergeMetadata(t.Metadata, job.Metadata), append(t.Tolerations, job.Tolerations...)
	t.PriorityClassName, t.SchedulerName = job.PriorityClassName, cmp.Or(job.SchedulerName, t.SchedulerName)
	if len(job.NodeSelector) > 0 || job.Affinity != nil { // A mix of both placements may match no node.
		t.NodeSelector, t.Affinity = job.NodeSelector, job.Affinity
	}
	if len(job.ImagePullSecrets) > 0 {
		t.ImagePullSecrets = job.ImagePullSecrets
	}
	if own := job.SecurityContext; own != nil {
		setDefault(&t.SecurityContext, corev1.PodSecurityContext{})
		s := t.SecurityContext
		s.RunAsUser, s.RunAsGroup, s.FSGroup, s.FSGroupChangePolicy = own.RunAsUser, own.RunAsGroup, own.FSGroup, own.FSGroupChangePolicy
	}
	return t
}
