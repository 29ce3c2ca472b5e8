package ui

import (
	"net"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestPortInUse verifies that the error for a port that is in use suggests --port.
func TestPortInUse(t *testing.T) {
	t.Parallel()
	otherListener, err := net.Listen("tcp", "127.0.0.1:0")
	plugintest.Must(t, err)
	defer func() { _ = otherListener.Close() }()
	listener, err := uiOptions{port: otherListener.Addr().(*net.TCPAddr).Port}.listen()
	if err == nil || !strings.Contains(err.Error(), "Choose another --port") {
		t.Errorf("got listener %v and error %v", listener, err)
	}
}

// TestNoCertificates verifies that a pod stuck in ContainerCreating leads to a hint about the certificate directory.
func TestNoCertificates(t *testing.T) {
	t.Parallel()
	pod, err := newControlPlanePod("mine", "", "/etc/kubernetes/pki")
	plugintest.Must(t, err)
	pod.Spec.NodeName, pod.Status.Phase = "node-1", corev1.PodPending
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}}}
	if hint := containerCreatingHint(pod, containerCreatingHintDelay/2); hint != "" {
		t.Errorf("before the delay: got %q", hint)
	}
	hint := containerCreatingHint(pod, 2*containerCreatingHintDelay)
	for _, part := range []string{"node-1", "/etc/kubernetes/pki/apiserver-etcd-client.crt", "--certificates"} {
		if !strings.Contains(hint, part) {
			t.Errorf("after the delay, the hint lacks %s: %q", part, hint)
		}
	}
}
