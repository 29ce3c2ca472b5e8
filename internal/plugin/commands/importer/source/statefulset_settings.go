package source

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// etcdContainer returns the container named etcd, or else the first one with etcd in its image, or else the first one.
func etcdContainer(pod corev1.PodSpec) corev1.Container {
	i := slices.IndexFunc(pod.Containers, func(c corev1.Container) bool { return c.Name == "etcd" })
	if i < 0 {
		i = slices.IndexFunc(pod.Containers, func(c corev1.Container) bool { return strings.Contains(c.Image, "etcd") })
	}
	return pod.Containers[max(0, i)]
}

// podSettings returns the scheduling constraints, resources and pull secrets of the source pods, which are known to
// work in this namespace.
func podSettings(template, pod corev1.PodSpec) v1alpha1.PodTemplate {
	resources := etcdContainer(pod).Resources // Unlike the template, the pod includes LimitRange defaults.
	settings := v1alpha1.PodTemplate{
		NodeSelector: template.NodeSelector, Tolerations: template.Tolerations,
		Resources: corev1.ResourceRequirements{Requests: resources.Requests, Limits: resources.Limits},
	}
	for _, secret := range pod.ImagePullSecrets { // The list includes the ServiceAccount's pull secrets, and may have duplicates.
		if secret.Name != "" && !slices.Contains(settings.ImagePullSecrets, secret) {
			settings.ImagePullSecrets = append(settings.ImagePullSecrets, secret)
		}
	}
	if !hasUserID(template) && hasUserID(pod) { // The platform has assigned the ID, and will assign it to the new pods too.
		settings.SecurityContext = &corev1.PodSecurityContext{}
	}
	return settings
}

func hasUserID(pod corev1.PodSpec) bool {
	container := etcdContainer(pod).SecurityContext
	return pod.SecurityContext != nil && pod.SecurityContext.RunAsUser != nil || container != nil && container.RunAsUser != nil
}

// importantSettings lists the etcd flags that applications depend on, each with its field in the spec.
var importantSettings = []struct{ flag, field string }{
	{"auto-compaction-retention", "etcd.autoCompaction"},
	{"quota-backend-bytes", "etcd.quotaBackend"},
	{"max-request-bytes", "etcd.maxRequestBytes"},
	{"max-txn-ops", "etcd.extraConfig"},
	{"tls-min-version", "tls.minVersion"},
	{"cipher-suites", "tls.cipherSuites"},
}

// describeUncopiedSettings warns about the settings of the source pod that the new cluster will not have. They are
// not copied, because values may come from files or scripts.
func describeUncopiedSettings(pod corev1.PodSpec) string {
	c, text := etcdContainer(pod), "etcd's settings are not copied. Without spec.etcd.autoCompaction, the new cluster keeps history while there is room."
	command := strings.Join(slices.Concat(c.Command, c.Args), " ")
	for _, setting := range importantSettings {
		variable := "ETCD_" + strings.ToUpper(strings.ReplaceAll(setting.flag, "-", "_"))
		if strings.Contains(command, "-"+setting.flag) || slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == variable }) {
			text += fmt.Sprintf("\nThe old etcd sets %s: set it in spec.%s.", setting.flag, setting.field)
		}
	}
	if len(c.EnvFrom) > 0 {
		text += "\nThe old etcd also gets variables from envFrom: check them for more settings."
	}
	if a := pod.Affinity; a != nil && a.NodeAffinity != nil {
		text += "\nThe nodeAffinity of the old pods is not copied: new members may run on other nodes."
	}
	return text
}
