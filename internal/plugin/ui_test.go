package plugin

import (
	"net"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// TestPortInUse: the page's port may be another program's.
func TestPortInUse(t *testing.T) {
	t.Parallel()
	other, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = other.Close() }()
	listener, err := uiOptions{port: other.Addr().(*net.TCPAddr).Port}.listen()
	if err == nil || !strings.Contains(err.Error(), "Choose another --port") {
		t.Errorf("it listens at %v: %v", listener, err)
	}
}

// TestControlPlaneHasNoName: a name beside --control-plane would be passed over.
func TestControlPlaneHasNoName(t *testing.T) {
	t.Parallel()
	code, said := run(t, "ui", "demo", "--control-plane")
	if code != exitUsage || !strings.Contains(said, "specify only one of them") {
		t.Errorf("it ends with %d: %s", code, said)
	}
}

// TestNoCertificates: the certificates may be in another folder of the node. People learn that soon, and what to do.
func TestNoCertificates(t *testing.T) {
	t.Parallel()
	pod, err := controlPlanePod("mine", "", "/etc/kubernetes/pki")
	must(t, err)
	pod.Spec.NodeName, pod.Status.Phase = "node-1", corev1.PodPending
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}}}
	if said, _, err := (&kube{}).whyNotRunning(t.Context(), pod, creating/2); err != nil || said != "" {
		t.Errorf("at first it says %q, %v", said, err)
	}
	said, _, err := (&kube{}).whyNotRunning(t.Context(), pod, 2*creating)
	for _, part := range []string{"node-1", "/etc/kubernetes/pki/apiserver-etcd-client.crt", "--certificates"} {
		if err != nil || !strings.Contains(said, part) {
			t.Errorf("then it lacks %s: %q, %v", part, said, err)
		}
	}
}
