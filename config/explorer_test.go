package config

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
)

// TestControlPlanePods verifies that the explorer pod for a control plane's etcd mounts exactly three files from its
// node, read-only, and has no other access to the node or to Kubernetes.
func TestControlPlanePods(t *testing.T) {
	for dir, certDir := range map[string]string{
		"kubeadm": "/etc/kubernetes/pki/", "kind": "/etc/kubernetes/pki/", "minikube": "/var/lib/minikube/certs/",
	} {
		objects := render(t, "explorer/"+dir)
		if len(objects) != 1 {
			t.Fatalf("%s has %d objects", dir, len(objects))
		}
		pod := convertTo[corev1.Pod](t, objects[0])
		var files []string
		for _, v := range pod.Spec.Volumes {
			if v.HostPath == nil || v.HostPath.Type == nil || *v.HostPath.Type != corev1.HostPathFile {
				t.Fatalf("%s: %s is not a hostPath volume of type File", dir, v.Name)
			}
			files = append(files, strings.TrimPrefix(v.HostPath.Path, certDir))
		}
		if want := []string{"etcd/ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key"}; !slices.Equal(files, want) {
			t.Errorf("%s: the pod has %v below %s, want %v", dir, files, certDir, want)
		}
		c := pod.Spec.Containers[0]
		for _, mount := range c.VolumeMounts {
			if !mount.ReadOnly {
				t.Errorf("%s: %s can be written to", dir, mount.MountPath)
			}
		}
		if s := pod.Spec; s.HostNetwork || s.HostPID || s.HostIPC || *s.AutomountServiceAccountToken || len(c.Ports) > 0 {
			t.Errorf("%s: the pod has more than it needs: %+v", dir, s)
		}
		if slices.ContainsFunc(c.Args, func(arg string) bool { return strings.HasPrefix(arg, "--reveal") }) {
			t.Errorf("%s: Secrets are revealed by default", dir)
		}
		c.LivenessProbe, c.ReadinessProbe = &corev1.Probe{}, &corev1.Probe{} // The pod listens on loopback only, so it has no probes.
		checkContainerRestricted(t, dir, c)
	}
}

// TestExplorerReadsNoSecret verifies that the shared explorer's roles grant no access to Secrets. A separate
// RoleBinding for each cluster lets the explorer read that cluster's client certificate.
func TestExplorerReadsNoSecret(t *testing.T) {
	for _, o := range filterByKind(render(t, "explorer"), "ClusterRole", "Role") {
		for _, rule := range convertTo[rbacv1.ClusterRole](t, o).Rules {
			if slices.Contains(rule.Resources, "secrets") {
				t.Errorf("%s %s grants access to Secrets: %v", o.GetKind(), o.GetName(), rule)
			}
		}
	}
}
