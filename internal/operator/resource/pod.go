package resource

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
)

const (
	volumeTLS                 = "tls"
	secretMode                = 0o440 // The process reads the files through fsGroup.
	defaultGracePeriodSeconds = 30
)

func buildPodTemplate(in Inputs) corev1.PodTemplateSpec {
	userTemplate := in.Cluster.Spec.PodTemplate
	requiredLabels := mergeMaps(Labels(in.Cluster.Name), servingSelector(in.Cluster.Name))
	return corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{
			Labels: mergeMaps(userTemplate.Metadata.Labels, requiredLabels),
			Annotations: mergeMaps(userTemplate.Metadata.Annotations, map[string]string{
				AnnotationConfigHash: RestartHash(in.Cluster.Spec),
				AnnotationImage:      in.MemberImage,
				AnnotationInputs:     string(mustMarshal(newRestartInputs(in.Cluster.Spec))),
				AnnotationInPlace:    string(mustMarshal(newInPlaceInputs(in.Cluster.Spec))),
				// kubectl logs and exec work without -c, even if sidecars are injected.
				"kubectl.kubernetes.io/default-container": ContainerName,
			}),
		},
		Spec: buildPodSpec(in),
	}
}

func buildPodSpec(in Inputs) corev1.PodSpec {
	userTemplate := in.Cluster.Spec.PodTemplate
	return corev1.PodSpec{
		Containers:                    []corev1.Container{buildMemberContainer(in)},
		Volumes:                       buildVolumes(in),
		SecurityContext:               podSecurityContext(userTemplate.SecurityContext),
		AutomountServiceAccountToken:  new(false),
		EnableServiceLinks:            new(false),
		TerminationGracePeriodSeconds: new(ptr.Deref(userTemplate.TerminationGracePeriodSeconds, defaultGracePeriodSeconds)),
		TopologySpreadConstraints:     buildSpreadConstraints(in),
		NodeSelector:                  userTemplate.NodeSelector,
		Tolerations:                   userTemplate.Tolerations,
		Affinity:                      userTemplate.Affinity,
		PriorityClassName:             userTemplate.PriorityClassName,
		SchedulerName:                 userTemplate.SchedulerName,
		ServiceAccountName:            userTemplate.ServiceAccountName,
		ImagePullSecrets:              userTemplate.ImagePullSecrets,
		RuntimeClassName:              userTemplate.RuntimeClassName,
	}
}

func buildMemberContainer(in Inputs) corev1.Container {
	userTemplate := in.Cluster.Spec.PodTemplate
	return corev1.Container{
		Name:            ContainerName,
		Image:           in.MemberImage,
		ImagePullPolicy: cmp.Or(userTemplate.ImagePullPolicy, corev1.PullIfNotPresent),
		Args:            memberArgs(in.Cluster),
		Env:             buildEnv(userTemplate),
		Ports:           containerPorts(),
		Resources:       MemberResources(in.Cluster.Spec),
		VolumeMounts: []corev1.VolumeMount{
			{Name: ClaimTemplateName(Epoch(in.Cluster)), MountPath: mountData},
			{Name: volumeTLS, MountPath: mountTLS, ReadOnly: true},
		},
		// Probe every second. A stopping member fails this probe first, and the sooner its endpoint is removed, the
		// fewer clients wait for it.
		ReadinessProbe: newHTTPProbe("/readyz?wait", 1, 1, 3),
		// The liveness probe is lenient. It checks only the agent, never the quorum.
		LivenessProbe:   newHTTPProbe("/livez", 10, 5, 6),
		SecurityContext: containerSecurityContext(),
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

func memberArgs(cluster *v1alpha1.EtcdCluster) []string {
	mode := "mtls"
	if cluster.Spec.TLS.Disabled {
		mode = "disabled"
	}
	args := []string{
		"run",
		"--name=$(POD_NAME)",
		"--namespace=$(POD_NAMESPACE)",
		"--cluster=" + cluster.Name,
		"--peers-service=" + PeersService(cluster.Name),
		"--client-service=" + ClientService(cluster.Name),
		"--data=" + mountData,
		"--tls=" + mountTLS,
		"--client-tls=" + mode,
		"--peer-tls=" + mode,
	}
	if cluster.Spec.TLS.SecretRefs != nil {
		args = append(args, "--shared-authority") // A user-provided CA may also sign certificates for other workloads.
	}
	return append(args, etcdArgs(EtcdSettings(cluster.Spec))...)
}

// buildEnv returns the operator's variables followed by the user's. Duplicates are dropped: the user must not override
// the member's identity, and the name is the list's merge key.
func buildEnv(userTemplate v1alpha1.PodTemplate) []corev1.EnvVar {
	env := []corev1.EnvVar{fieldEnv("POD_NAME", "metadata.name"), fieldEnv("POD_NAMESPACE", "metadata.namespace")}
	for _, e := range userTemplate.Env {
		if !hasEnv(env, e.Name) {
			env = append(env, e)
		}
	}
	return env
}

func hasEnv(env []corev1.EnvVar, name string) bool {
	return slices.ContainsFunc(env, func(e corev1.EnvVar) bool { return e.Name == name })
}

func fieldEnv(name, path string) corev1.EnvVar {
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: path}}}
}

func containerPorts() []corev1.ContainerPort {
	port := func(name string, number int32) corev1.ContainerPort {
		return corev1.ContainerPort{Name: name, ContainerPort: number, Protocol: corev1.ProtocolTCP}
	}
	return []corev1.ContainerPort{
		port(portNameClient, PortClient), port(portNamePeer, PortPeer),
		port(portNameMetrics, PortMetrics), port(portNameControl, PortControl),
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
			Path: path, Port: intstr.FromInt32(PortMetrics), Scheme: corev1.URISchemeHTTP,
		}},
		PeriodSeconds: periodSeconds, TimeoutSeconds: timeoutSeconds, FailureThreshold: failureThreshold,
	}
}

// buildVolumes returns the volumes of the pod template. The StatefulSet controller adds the PVC's volume.
func buildVolumes(in Inputs) []corev1.Volume {
	podVolumes := []corev1.Volume{secretVolume(volumeTLS, pki.MemberTLS.SecretName(in.Cluster.Name))}
	if in.Cluster.Spec.Storage.Ephemeral != nil {
		podVolumes = append(podVolumes, corev1.Volume{
			Name: ClaimTemplateName(Epoch(in.Cluster)), VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}},
		})
	}
	return podVolumes
}
