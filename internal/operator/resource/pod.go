package resource

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	volumeTLS                 = "tls"
	defaultGracePeriodSeconds = 30
)

func buildPodTemplate(in Inputs) corev1.PodTemplateSpec {
	settings := podsettings.ForMembers(in.Cluster.Spec)
	pod := corev1.PodTemplateSpec{
		Labels: mergeMaps(Labels(in.Cluster.Name), servingSelector(in.Cluster.Name)),
		Annotations: map[string]string{
			AnnotationConfigHash: hashJSON(in.restartInputs()),
			AnnotationImage:      in.MemberImage,
			AnnotationInputs:     string(mustMarshal(in.restartInputs())),
			AnnotationInPlace:    string(mustMarshal(newInPlaceInputs(in.Cluster.Spec))),
			// kubectl logs and exec work without -c, even if sidecars are injected.
			"kubectl.kubernetes.io/default-container": ContainerName,
		},
		Spec: corev1.PodSpec{
			Containers:                    []corev1.Container{buildMemberContainer(in)},
			Volumes:                       buildVolumes(in),
			TerminationGracePeriodSeconds: new(ptr.Deref(settings.TerminationGracePeriodSeconds, defaultGracePeriodSeconds)),
			TopologySpreadConstraints:     buildSpreadConstraints(in),
		},
	}
	podsettings.Apply(&pod, settings)
	return pod
}

func buildMemberContainer(in Inputs) corev1.Container {
	agent := in.agentSettings()
	return corev1.Container{
		Name:      ContainerName,
		Image:     in.MemberImage,
		Args:      append(agent.Args, memberArgs(in.Cluster)...),
		Env:       append(agent.Env, memberEnv(in.Cluster)...),
		Ports:     containerPorts(),
		Resources: MemberResources(in.Cluster.Spec),
		VolumeMounts: []corev1.VolumeMount{
			{Name: PVCTemplateName(Epoch(in.Cluster)), MountPath: mountData},
			{Name: volumeTLS, MountPath: mountTLS, ReadOnly: true},
		},
		ReadinessProbe: agent.ReadinessProbe,
		LivenessProbe:  agent.LivenessProbe,
	}
}

func findMemberContainer(spec corev1.PodSpec) corev1.Container {
	for _, c := range spec.Containers {
		if c.Name == ContainerName {
			return c
		}
	}
	return corev1.Container{}
}

// clusterFlag starts the memberArgs.
const clusterFlag = "--cluster="

// memberArgs returns the flags that depend on the cluster. A kept image gets them too, so they must stay the same for
// the same spec. A flag that every member needs belongs in ownAgentSettings.
func memberArgs(cluster *v1alpha1.EtcdCluster) []string {
	args := []string{
		clusterFlag + cluster.Name,
		"--peers-service=" + names.PeersService(cluster.Name),
		"--client-service=" + names.ClientService(cluster.Name),
	}
	if cluster.Spec.TLS.SecretRefs != nil {
		args = append(args, "--shared-authority") // A user-provided CA may also sign certificates for other workloads.
	}
	args = append(args, newSecurityInputs(cluster.Spec).args()...)
	return append(args, etcdArgs(EtcdSettings(cluster.Spec))...)
}

// memberEnv returns the settings that a kept image may not know. It would refuse an unknown flag, but it ignores a variable.
func memberEnv(cluster *v1alpha1.EtcdCluster) []corev1.EnvVar {
	if !cluster.Spec.Etcd.UpstreamReads {
		return nil
	}
	return []corev1.EnvVar{{Name: memberapi.UpstreamReadsEnv, Value: "true"}}
}

func fieldEnv(name, path string) corev1.EnvVar {
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: path}}}
}

func containerPorts() []corev1.ContainerPort {
	port := func(name string, number int32) corev1.ContainerPort {
		return corev1.ContainerPort{Name: name, ContainerPort: number, Protocol: corev1.ProtocolTCP}
	}
	return []corev1.ContainerPort{
		port(portNameClient, names.PortClient), port(portNamePeer, names.PortPeer),
		port(portNameMetrics, names.PortMetrics), port(portNameControl, memberapi.Port),
	}
}

// MemberResources returns the resources of the member container. If the spec sets none, it returns small requests,
// because a node under pressure evicts pods without requests first.
func MemberResources(spec v1alpha1.EtcdClusterSpec) corev1.ResourceRequirements {
	if configured := spec.PodTemplate.Resources; len(configured.Requests)+len(configured.Limits)+len(configured.Claims) > 0 {
		return configured
	}
	return corev1.ResourceRequirements{Requests: corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("100m"),
		corev1.ResourceMemory: resource.MustParse("256Mi"),
	}}
}

func newHTTPProbe(path string, periodSeconds, timeoutSeconds, failureThreshold int32) *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{
			Path: path, Port: intstr.FromInt32(names.PortMetrics), Scheme: corev1.URISchemeHTTP,
		}},
		PeriodSeconds: periodSeconds, TimeoutSeconds: timeoutSeconds, FailureThreshold: failureThreshold,
	}
}

// buildVolumes returns the volumes of the pod template. The StatefulSet controller adds the PVC's volume.
func buildVolumes(in Inputs) []corev1.Volume {
	const mode = 0o440 // The process reads the files through fsGroup.
	secret := &corev1.SecretVolumeSource{SecretName: pki.MemberTLS.SecretName(in.Cluster.Name), DefaultMode: new(int32(mode))}
	return []corev1.Volume{{Name: volumeTLS, VolumeSource: corev1.VolumeSource{Secret: secret}}}
}
