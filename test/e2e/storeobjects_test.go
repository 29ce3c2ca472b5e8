//go:build e2e

package e2e

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/test/storeserver"
)

// storeImage is built and loaded by hack/make/e2e.mk.
const storeImage = "quorate.dev/e2e-versitygw:e2e"

const (
	// storePort is the name of the container port that the Service targets.
	storePort = "s3"
	// storeRelayPort is the port of the rate-limiting relay.
	storeRelayPort = 7071
	// storeUser is the user ID that all of the project's images run as.
	storeUser = 65532
)

// pvc returns the store's PVC. Its volume is a separate filesystem that can really fill up, with about 220 MiB usable.
func (st *store) pvc() *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		Name: st.name,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("300Mi")}},
		},
	}
}

func (st *store) service() *corev1.Service {
	return &corev1.Service{
		Name: st.name,
		Spec: corev1.ServiceSpec{
			Selector: map[string]string{storeLabel: st.name},
			Ports:    []corev1.ServicePort{{Name: storePort, Port: storeserver.Port, TargetPort: intstr.FromString(storePort)}},
		},
	}
}

// deployment returns the Deployment for the store's current configuration.
func (st *store) deployment() *appsv1.Deployment {
	replicas, disabled, gracePeriod, group := int32(1), false, int64(1), int64(storeUser)
	if st.config.down {
		replicas = 0
	}
	containers := []corev1.Container{st.container()}
	if st.config.rate > 0 {
		relay := relayContainer(storeRelayPort, fmt.Sprintf(":%d", storeserver.Port), st.config.rate)
		relay.Args = slices.Insert(relay.Args, 0, "--delay="+st.config.delay.String())
		relay.Ports = []corev1.ContainerPort{{Name: storePort, ContainerPort: storeRelayPort}}
		containers[0].Ports = nil
		containers = append(containers, relay)
	}
	labels := map[string]string{storeLabel: st.name}
	secret := &corev1.SecretVolumeSource{SecretName: st.name + "-tls"}
	pvc := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: st.name}
	return &appsv1.Deployment{
		Name: st.name,
		Spec: appsv1.DeploymentSpec{
			Replicas: &replicas,
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Strategy: appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType},
			Template: corev1.PodTemplateSpec{
				Labels: labels,
				Spec: corev1.PodSpec{
					AutomountServiceAccountToken: &disabled, EnableServiceLinks: &disabled, TerminationGracePeriodSeconds: &gracePeriod,
					SecurityContext: &corev1.PodSecurityContext{FSGroup: &group},
					Containers:      containers,
					Volumes: []corev1.Volume{
						{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: pvc}},
						{Name: "tls", VolumeSource: corev1.VolumeSource{Secret: secret}},
					},
				},
			},
		},
	}
}

// container returns the S3 server's container, which reads its credentials from the environment.
func (st *store) container() corev1.Container {
	secretEnvVar := func(variable, key string) corev1.EnvVar {
		selector := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: st.secretName()}, Key: key}
		return corev1.EnvVar{Name: variable, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: selector}}
	}
	options := storeserver.Options{
		Listen: fmt.Sprintf(":%d", storeserver.Port), Dir: "/data",
		CertFile: "/tls/" + corev1.TLSCertKey, KeyFile: "/tls/" + corev1.TLSPrivateKeyKey, ReadOnly: st.config.readOnly,
	}
	health := &corev1.HTTPGetAction{Path: storeserver.HealthPath, Port: intstr.FromInt32(storeserver.Port), Scheme: corev1.URISchemeHTTPS}
	return corev1.Container{
		Name: "versitygw", Image: storeImage, ImagePullPolicy: corev1.PullNever, SecurityContext: restrictedSecurityContext(), Resources: smallCPURequest(),
		Args: options.Args(),
		Env: []corev1.EnvVar{
			secretEnvVar(storeserver.AccessKeyVariable, secretAccessKeyID), secretEnvVar(storeserver.SecretKeyVariable, secretAccessKey),
		},
		Ports:          []corev1.ContainerPort{{Name: storePort, ContainerPort: storeserver.Port}},
		ReadinessProbe: &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{HTTPGet: health}},
		VolumeMounts: []corev1.VolumeMount{
			{Name: "data", MountPath: "/data"}, {Name: "tls", MountPath: "/tls", ReadOnly: true},
		},
	}
}

// relayContainer returns a container that proxies TCP connections to the target at a limited rate.
func relayContainer(port int32, target string, bytesPerSecond int) corev1.Container {
	tcpProbe := &corev1.TCPSocketAction{Port: intstr.FromInt32(port)}
	return corev1.Container{
		Name: "relay", Image: clientImage, ImagePullPolicy: corev1.PullNever, SecurityContext: restrictedSecurityContext(), Resources: smallCPURequest(),
		Args:           []string{"--tls=", fmt.Sprintf("--rate=%d", bytesPerSecond), "relay", fmt.Sprintf(":%d", port), target},
		ReadinessProbe: &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{TCPSocket: tcpProbe}},
	}
}
