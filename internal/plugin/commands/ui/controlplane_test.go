package ui

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestControlPlanePod verifies that `ui --control-plane` creates the same pods as the overlays in config/explorer.
func TestControlPlanePod(t *testing.T) {
	for overlay, certDir := range map[string]string{"kubeadm": kubeadmCertDir, "kind": kubeadmCertDir, "minikube": minikubeCertDir} {
		resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "../../../../config/explorer/"+overlay)
		plugintest.Must(t, err)
		text, err := resources.AsYaml()
		plugintest.Must(t, err)
		want := &corev1.Pod{}
		plugintest.Must(t, yaml.UnmarshalStrict(text, want))
		pod, err := newControlPlanePod("mine", "", certDir)
		plugintest.Must(t, err)
		if difference := cmp.Diff(want.Spec, pod.Spec); difference != "" || pod.Namespace != want.Namespace || pod.Name != "mine" {
			t.Errorf("the pod differs from the overlay %s: %s %s", overlay, pod.Namespace, difference)
		}
	}
}

// TestControlPlaneWithoutNode verifies that the message is also true for the demo, whose control plane is not managed.
func TestControlPlaneWithoutNode(t *testing.T) {
	worker := &corev1.Node{}
	worker.Name = "node-1"
	sess := plugintest.NewSession(t, nil, worker)

	err := serveControlPlane(t.Context(), sess, uiOptions{})
	if err == nil || !strings.Contains(err.Error(), controlPlaneLabel) || !strings.Contains(err.Error(), "make demo CLUSTER=kind") {
		t.Errorf("got %v", err)
	}
}
