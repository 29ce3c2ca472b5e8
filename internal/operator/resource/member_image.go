package resource

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// The limits of v1alpha1.MemberImageRecord.
const (
	maxImageNameBytes     = 1024
	maxImageVersionBytes  = 32
	maxAgentSettingsBytes = 4096
)

// agentSettings are the parts of the member container that depend on the agent's release, and not on the cluster. A
// cluster keeps them with its image, because an old agent may not know a new flag or probe.
type agentSettings struct {
	Args           []string        `json:"args"`
	Env            []corev1.EnvVar `json:"env"`
	ReadinessProbe *corev1.Probe   `json:"readinessProbe"`
	LivenessProbe  *corev1.Probe   `json:"livenessProbe"`
}

// ownAgentSettings returns the settings for the agent of this release.
func ownAgentSettings() agentSettings {
	return agentSettings{
		Args: []string{"run", "--name=$(POD_NAME)", "--namespace=$(POD_NAMESPACE)", "--data=" + mountData, "--tls=" + mountTLS},
		Env:  []corev1.EnvVar{fieldEnv("POD_NAME", "metadata.name"), fieldEnv("POD_NAMESPACE", "metadata.namespace")},
		// Probe every second. A stopping member fails this probe first, and the sooner its endpoint is removed, the
		// fewer clients wait for it.
		ReadinessProbe: newHTTPProbe("/readyz?wait", 1, 1, 3),
		// The liveness probe is lenient. It checks only the agent, never the quorum.
		LivenessProbe: newHTTPProbe("/livez", 10, 5, 6),
	}
}

func (in Inputs) agentSettings() agentSettings {
	var kept agentSettings
	if in.keptSettings == "" || decodeAnnotation(in.keptSettings, &kept) != nil {
		return ownAgentSettings()
	}
	return kept
}

// withImage returns the inputs with the kept image if that has their etcd version, and otherwise with the operator's.
func (r Renderer) withImage(in Inputs, kept *v1alpha1.MemberImageRecord) Inputs {
	version := in.Cluster.Spec.Version
	in.MemberImage, in.keptSettings = r.Image(version), ""
	if kept != nil && kept.Version == version && kept.Name != in.MemberImage {
		in.MemberImage, in.keptSettings = kept.Name, kept.Container
	}
	return in
}

// findKeptImage returns the image that the pod template keeps, or nil if it gets the operator's. The record takes
// precedence over any other image in the template, so that an edit of the StatefulSet is repaired.
func (r Renderer) findKeptImage(p LiveState) *v1alpha1.MemberImageRecord {
	if p.StatefulSet == nil {
		return p.ImageRecord
	}
	switch image, version := p.StatefulSet.Spec.Template.Annotations[AnnotationImage], p.TemplateVersion(); {
	case image == r.Image(version):
		return nil
	case !p.Formed, image == "", version == "", p.ImageRecord != nil && p.ImageRecord.Version == version:
		return p.ImageRecord
	default: // The status was lost, or does not show the last change of the version.
		return newImageRecord(image, version, readAgentSettings(findMemberContainer(p.StatefulSet.Spec.Template.Spec)))
	}
}

// readAgentSettings returns the settings of a live container. Its variables cannot be told from the user's, so they are rendered.
func readAgentSettings(c corev1.Container) agentSettings {
	settings := ownAgentSettings()
	if i := slices.IndexFunc(c.Args, func(arg string) bool { return strings.HasPrefix(arg, clusterFlag) }); i > 0 {
		settings.Args, settings.ReadinessProbe, settings.LivenessProbe = c.Args[:i], c.ReadinessProbe, c.LivenessProbe
	}
	return settings
}

// newImageRecord returns nil if the status could not hold the record.
func newImageRecord(image, version string, settings agentSettings) *v1alpha1.MemberImageRecord {
	container := string(mustMarshal(settings))
	if len(image) > maxImageNameBytes || version == "" || len(version) > maxImageVersionBytes || len(container) > maxAgentSettingsBytes {
		return nil
	}
	return &v1alpha1.MemberImageRecord{Name: image, Version: version, Container: container}
}

// verifyingVersion returns the etcd version that verifies the cluster's backups and runs its drills. Within the line
// that the members run, it is that of the recorded image, which is known to exist.
func verifyingVersion(c *v1alpha1.EtcdCluster) string {
	chosen, _ := ChooseVersion(c, VersionEvidence{}, false)
	running := cmp.Or(c.Status.Version, chosen)
	if kept := c.Status.Record.MemberImage; kept != nil && state.ReleaseLine(kept.Version) == state.ReleaseLine(running) {
		return kept.Version
	}
	return running
}

// VerifyingImage returns the member image that verifies a backup. c is its EtcdCluster, or nil for an external etcd.
func (r Renderer) VerifyingImage(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) string {
	version := VerifyingVersion(b, c)
	if c != nil && c.Status.Record.MemberImage != nil && c.Status.Record.MemberImage.Version == version {
		return c.Status.Record.MemberImage.Name
	}
	return r.Image(version)
}
