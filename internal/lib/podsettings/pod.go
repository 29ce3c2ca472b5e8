package podsettings

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// defaultUserID is the user and group ID of Quorate's images.
const defaultUserID int64 = 65532

// ForMembers returns the settings of a cluster's member pods.
func ForMembers(spec v1alpha1.EtcdClusterSpec) v1alpha1.PodTemplate {
	t := spec.PodTemplate
	t.Metadata = MergeMetadata(spec.CommonMetadata, t.Metadata)
	return t
}

// Apply adds the settings to a pod that already has its containers and volumes, and makes it satisfy the restricted Pod
// Security level. Resources, spread and grace period are left to the caller, because their defaults depend on the pod.
func Apply(pod *corev1.PodTemplateSpec, t v1alpha1.PodTemplate) {
	AddMetadata(pod, t.Metadata)
	spec := &pod.Spec
	spec.NodeSelector, spec.Affinity, spec.Tolerations = t.NodeSelector, t.Affinity, t.Tolerations
	spec.PriorityClassName, spec.SchedulerName, spec.RuntimeClassName = t.PriorityClassName, t.SchedulerName, t.RuntimeClassName
	spec.ServiceAccountName, spec.ImagePullSecrets = t.ServiceAccountName, t.ImagePullSecrets
	spec.SecurityContext = podSecurityContext(t.SecurityContext)
	spec.EnableServiceLinks = new(false) // A Service named etcd would inject ETCD_* variables.
	setDefault(&spec.AutomountServiceAccountToken, false)
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			applyToContainer(&containers[i], t)
		}
	}
	for _, v := range spec.Volumes {
		if v.Secret != nil && spec.SecurityContext.FSGroup == nil {
			v.Secret.DefaultMode = new(int32(0o444)) // The files belong to root, unless the platform assigns an fsGroup.
		}
	}
}

// KeepOutOfServices keeps a pod from ever being ready, because a Service may select the user's labels on it.
func KeepOutOfServices(spec *corev1.PodSpec) {
	spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: v1alpha1.GroupName + "/never-ready"}}
}

func applyToContainer(c *corev1.Container, t v1alpha1.PodTemplate) {
	c.ImagePullPolicy = cmp.Or(t.ImagePullPolicy, corev1.PullIfNotPresent)
	c.SecurityContext = &corev1.SecurityContext{
		AllowPrivilegeEscalation: new(false),
		ReadOnlyRootFilesystem:   new(true),
		Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
	for _, e := range t.Env {
		if !slices.ContainsFunc(c.Env, func(own corev1.EnvVar) bool { return own.Name == e.Name }) {
			c.Env = append(c.Env, e)
		}
	}
}

// podSecurityContext adds defaults to the user's security context. One without a user leaves all IDs to the platform.
func podSecurityContext(configured *corev1.PodSecurityContext) *corev1.PodSecurityContext {
	security := cmp.Or(configured.DeepCopy(), &corev1.PodSecurityContext{RunAsUser: new(defaultUserID)})
	if user := security.RunAsUser; user != nil {
		setDefault(&security.RunAsGroup, *user)
		setDefault(&security.FSGroup, *user) // If runAsUser changes, the kubelet then updates the group of the volume's files.
	}
	setDefault(&security.RunAsNonRoot, true)
	// The policy Always would walk the entire volume at each start.
	setDefault(&security.FSGroupChangePolicy, corev1.FSGroupChangeOnRootMismatch)
	setDefault(&security.SeccompProfile, corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault})
	return security
}

func setDefault[T any](field **T, value T) {
	if *field == nil {
		*field = &value
	}
}
