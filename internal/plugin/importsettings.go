package plugin

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// etcdContainer is the one called etcd, or the first one.
func etcdContainer(pod corev1.PodSpec) corev1.Container {
	return pod.Containers[max(0, slices.IndexFunc(pod.Containers, func(c corev1.Container) bool { return c.Name == "etcd" }))]
}

// podSettings let the old pods run in this namespace, with its quotas, nodes and registry. Every pod of the import gets them:
// one that cannot start would be noticed only while writes are refused.
func (s *source) podSettings() v1alpha1.JobTemplate {
	template := s.set.Spec.Template.Spec
	resources := etcdContainer(s.pod.Spec).Resources // with the defaults of a LimitRange
	job := v1alpha1.JobTemplate{
		NodeSelector: template.NodeSelector, Tolerations: template.Tolerations,
		Resources: corev1.ResourceRequirements{Requests: resources.Requests, Limits: resources.Limits},
	}
	for _, secret := range s.pod.Spec.ImagePullSecrets { // the pod also has those of its ServiceAccount, and may have one twice
		if secret.Name != "" && !slices.Contains(job.ImagePullSecrets, secret) {
			job.ImagePullSecrets = append(job.ImagePullSecrets, secret)
		}
	}
	return job
}

// notedSettings are flags of etcd on which applications depend, with their fields in an EtcdCluster.
var notedSettings = []struct{ flag, field string }{
	{"auto-compaction-retention", "autoCompaction"},
	{"quota-backend-bytes", "quotaBackend"},
	{"max-request-bytes", "maxRequestBytes"},
	{"max-txn-ops", "extraConfig"},
}

// settingsLeft names those that the old pod shows. Their values may lie in files and scripts, so none is copied.
func (s *source) settingsLeft() string {
	c, text := etcdContainer(s.pod.Spec), "etcd's settings are not copied. Without spec.etcd.autoCompaction, the new cluster keeps all history."
	command := strings.Join(slices.Concat(c.Command, c.Args), " ")
	for _, setting := range notedSettings {
		variable := "ETCD_" + strings.ToUpper(strings.ReplaceAll(setting.flag, "-", "_"))
		if strings.Contains(command, "-"+setting.flag) || slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == variable }) {
			text += fmt.Sprintf("\nThe old etcd sets %s: set it in spec.etcd.%s after the import.", setting.flag, setting.field)
		}
	}
	if len(c.EnvFrom) > 0 {
		text += "\nThe old etcd also gets variables from envFrom: check them for more settings."
	}
	if a := s.pod.Spec.Affinity; a != nil && a.NodeAffinity != nil {
		text += "\nThe nodeAffinity of the old pods is not copied: new members may run on other nodes."
	}
	return text
}
