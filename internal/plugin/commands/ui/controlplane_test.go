package ui

import (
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
