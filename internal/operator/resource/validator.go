package resource

import (
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// componentValidation is the component label of the pods that validate a change.
const componentValidation = "validation"

// ValidatorSelector selects the pods that validate changes of a cluster.
func ValidatorSelector(cluster string) map[string]string {
	return map[string]string{labelComponent: componentValidation, v1alpha1.LabelCluster: cluster}
}

// ValidatorName returns the name of the pod that validates the settings and the image of a StatefulSet. It returns "" for nil.
func ValidatorName(next *appsv1.StatefulSet) string {
	if next == nil {
		return ""
	}
	annotations := next.Spec.Template.Annotations
	return next.Name + "-validate-" + hashJSON([]string{annotations[AnnotationConfigHash], annotations[AnnotationImage]})[:8]
}

// Validator builds a pod that checks whether the image of the next StatefulSet accepts its settings, and then exits.
// The pod uses the members' node constraints but no volumes. It is evicted immediately from a lost node, so that a new
// pod can run elsewhere.
func Validator(c *v1alpha1.EtcdCluster, next *appsv1.StatefulSet) *corev1.Pod {
	spec := *next.Spec.Template.Spec.DeepCopy()
	container := findMemberContainer(spec)
	container.Args = append([]string{"validate"}, slices.DeleteFunc(container.Args, func(arg string) bool { return arg == "run" })...)
	container.Ports, container.VolumeMounts, container.ReadinessProbe, container.LivenessProbe = nil, nil, nil, nil
	if kept := c.Status.Record.MemberImage; kept != nil && kept.VolumeFormat > 0 {
		container.Env = append(container.Env, corev1.EnvVar{Name: memberapi.EnvVolumeFormat, Value: strconv.Itoa(int(kept.VolumeFormat))})
	}
	container.Resources = validatorResources(container.Resources.Limits)
	container.TerminationMessagePolicy = corev1.TerminationMessageFallbackToLogsOnError
	spec.Containers, spec.InitContainers, spec.Volumes = []corev1.Container{container}, nil, nil
	spec.RestartPolicy, spec.TopologySpreadConstraints = corev1.RestartPolicyNever, nil
	if spec.Affinity != nil {
		spec.Affinity = &corev1.Affinity{NodeAffinity: spec.Affinity.NodeAffinity} // The pod may share a node with a member.
	}
	spec.TerminationGracePeriodSeconds = new(int64(0))
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		spec.Tolerations = append(spec.Tolerations, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(0)),
		})
	}
	if len(c.Spec.CommonMetadata.Labels) > 0 {
		podsettings.KeepOutOfServices(&spec)
	}
	pod := &corev1.Pod{TypeMeta: typeMeta("v1", "Pod"), ObjectMeta: ownedObjectMeta(c, ValidatorName(next)), Spec: spec}
	pod.Labels = mergeMaps(pod.Labels, ValidatorSelector(c.Name))
	pod.Annotations = mergeMaps(pod.Annotations, map[string]string{podstatus.DefaultContainerAnnotation: ContainerName})
	podsettings.AddMetadata(pod, podsettings.SidecarOptOuts(c.Spec.PodTemplate.Metadata))
	return pod
}

// WithMemberResources makes a Validator as large as a member, for a LimitRange with a minimum or a ratio.
// It loses the members' priority, with which it would preempt other pods.
func WithMemberResources(validator *corev1.Pod, c *v1alpha1.EtcdCluster) *corev1.Pod {
	pod := validator.DeepCopy()
	pod.Spec.Containers[0].Resources, pod.Spec.PriorityClassName = MemberResources(*c.Spec.DeepCopy()), ""
	return pod
}

// WithUserMetadata adds spec.podTemplate.metadata to a Validator, for an admission policy that requires it. This is
// only a fallback, because the members' anti-affinity may select these labels. A Service may select them too, so a
// readiness gate keeps the pod unready.
func WithUserMetadata(validator *corev1.Pod, c *v1alpha1.EtcdCluster) *corev1.Pod {
	pod := validator.DeepCopy()
	podsettings.AddMetadata(pod, c.Spec.PodTemplate.Metadata)
	podsettings.KeepOutOfServices(&pod.Spec)
	return pod
}

// validatorResources returns minimal requests with the members' limits, because a ResourceQuota on limits rejects pods
// that have none. An ephemeral storage limit is required only by a LimitRange for pods. It is kept small, because it
// counts against quotas and the pod writes only a few lines.
func validatorResources(limits corev1.ResourceList) corev1.ResourceRequirements {
	out := corev1.ResourceRequirements{Limits: corev1.ResourceList{}, Requests: corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("10m"), corev1.ResourceMemory: resource.MustParse("32Mi"),
	}}
	for name, request := range out.Requests {
		limit, limited := limits[name]
		if !limited {
			continue
		}
		out.Limits[name] = limit
		if limit.Cmp(request) < 0 {
			out.Requests[name] = limit
		}
	}
	if limit, limited := limits[corev1.ResourceEphemeralStorage]; limited {
		if maxLimit := resource.MustParse("32Mi"); limit.Cmp(maxLimit) > 0 {
			limit = maxLimit
		}
		out.Requests[corev1.ResourceEphemeralStorage], out.Limits[corev1.ResourceEphemeralStorage] = limit, limit
	}
	return out
}
