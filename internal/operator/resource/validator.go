package resource

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// valueValidation is the component of pods that validate a change.
const valueValidation = "validation"

// ValidatorSelector selects the pods that validate changes of a cluster.
func ValidatorSelector(cluster string) map[string]string {
	return map[string]string{labelComponent: valueValidation, v1alpha1.LabelCluster: cluster}
}

// ValidatorName is the name of the pod that validates what is wanted: the short
// hash that Rendered.Wanted gives.
func ValidatorName(cluster, wanted string) string { return cluster + "-validate-" + wanted }

// Validator builds the pod that asks the image of a StatefulSet to come whether
// it accepts the settings that members would be started with. It runs where
// they would, as far as that needs no volume, and ends by itself. It leaves a
// node that is lost at once: whoever comes after asks elsewhere.
func Validator(c *v1alpha1.EtcdCluster, wanted string, next *appsv1.StatefulSet) *corev1.Pod {
	spec := *next.Spec.Template.Spec.DeepCopy()
	container := memberContainer(spec)
	container.Args = append([]string{"validate"}, slices.DeleteFunc(container.Args, func(arg string) bool { return arg == "run" })...)
	container.Ports, container.VolumeMounts, container.ReadinessProbe, container.LivenessProbe = nil, nil, nil, nil
	container.Resources = little(container.Resources.Limits)
	container.TerminationMessagePolicy = corev1.TerminationMessageFallbackToLogsOnError
	spec.Containers, spec.Volumes = []corev1.Container{container}, nil
	spec.RestartPolicy, spec.TopologySpreadConstraints = corev1.RestartPolicyNever, nil
	if spec.Affinity != nil {
		spec.Affinity = &corev1.Affinity{NodeAffinity: spec.Affinity.NodeAffinity} // it runs beside the members
	}
	spec.TerminationGracePeriodSeconds = new(int64(0))
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		spec.Tolerations = append(spec.Tolerations, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(0)),
		})
	}
	return &corev1.Pod{
		TypeMeta: typeMeta("v1", "Pod"),
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.Namespace, Name: ValidatorName(c.Name, wanted), OwnerReferences: Owners(c),
			Labels: with(Labels(c.Name), ValidatorSelector(c.Name)),
		},
		Spec: spec,
	}
}

// WithMemberResources makes a Validator as large as a member, for a LimitRange with a minimum or a ratio.
// It loses the members' priority, with which it would preempt other pods.
func WithMemberResources(validator *corev1.Pod, c *v1alpha1.EtcdCluster) *corev1.Pod {
	pod := validator.DeepCopy()
	pod.Spec.Containers[0].Resources, pod.Spec.PriorityClassName = Resources(*c.Spec.DeepCopy()), ""
	return pod
}

// WithUserMetadata adds spec.podTemplate.metadata to a Validator, for a policy that requires it. That is the second
// choice: the members' anti-affinity may select these labels. So may a Service, and therefore the pod never becomes ready.
func WithUserMetadata(validator *corev1.Pod, c *v1alpha1.EtcdCluster) *corev1.Pod {
	pod, user := validator.DeepCopy(), c.Spec.PodTemplate.Metadata
	pod.Labels, pod.Annotations = with(user.Labels, pod.Labels), with(user.Annotations, pod.Annotations)
	pod.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "etcd.quorate.dev/never-ready"}}
	return pod
}

// little requests next to nothing, and keeps the members' limits: a ResourceQuota on limits
// authorizes no pod without them. Only a LimitRange for pods asks for one of ephemeral storage.
// That one is small, as a quota would count it: the pod writes no more than a few lines.
func little(limits corev1.ResourceList) corev1.ResourceRequirements {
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
		if most := resource.MustParse("32Mi"); limit.Cmp(most) > 0 {
			limit = most
		}
		out.Requests[corev1.ResourceEphemeralStorage], out.Limits[corev1.ResourceEphemeralStorage] = limit, limit
	}
	return out
}
