package resource

import (
	corev1 "k8s.io/api/core/v1"
)

// nonRootID is the user and group ID of the member and backup images.
const nonRootID int64 = 65532

// podSecurityContext returns the user's security context, with defaults for unset fields that satisfy the restricted
// Pod Security level.
func podSecurityContext(configured *corev1.PodSecurityContext) *corev1.PodSecurityContext {
	security := &corev1.PodSecurityContext{}
	if configured != nil {
		security = configured.DeepCopy()
	}
	setDefault(&security.RunAsNonRoot, true)
	setDefault(&security.RunAsUser, nonRootID)
	setDefault(&security.RunAsGroup, nonRootID)
	setDefault(&security.FSGroup, *security.RunAsUser) // If runAsUser changes, the kubelet then updates the group of the volume's files.
	// The policy Always would walk the entire volume at each start.
	setDefault(&security.FSGroupChangePolicy, corev1.FSGroupChangeOnRootMismatch)
	setDefault(&security.SeccompProfile, corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault})
	return security
}

// containerSecurityContext sets no user or group, so that those of the pod apply.
func containerSecurityContext() *corev1.SecurityContext {
	return &corev1.SecurityContext{
		AllowPrivilegeEscalation: new(false),
		ReadOnlyRootFilesystem:   new(true),
		Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
}

func setDefault[T any](field **T, value T) {
	if *field == nil {
		*field = &value
	}
}
