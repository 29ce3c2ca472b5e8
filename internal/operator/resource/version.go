package resource

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// WithVersion returns the cluster as it is rendered for a release: the result of ChooseVersion, or a step on the way to it.
// The result shares memory with c.
func WithVersion(c *v1alpha1.EtcdCluster, version string) *v1alpha1.EtcdCluster {
	if version == c.Spec.Version {
		return c
	}
	rendered := *c
	rendered.Spec.Version = version
	if line := state.ReleaseLine(version); line != c.Spec.Version { // The settings are written for spec.version.
		rendered.Spec.Etcd.ExtraConfig = etcdsettings.Translate(c.Spec.Etcd.ExtraConfig, line)
	}
	return &rendered
}

// TemplateVersion returns the etcd version that members are currently started with, or "" if it is unknown.
func (p LiveState) TemplateVersion() string {
	if in := p.currentRestartInputs(""); in != nil {
		return in.Version
	}
	return ""
}

// PodVersion returns the etcd version that a member pod was created for, or "" if it is unknown.
func PodVersion(pod *corev1.Pod) string {
	if in := readRestartInputs(pod.Annotations); in != nil {
		return in.Version
	}
	return ""
}
