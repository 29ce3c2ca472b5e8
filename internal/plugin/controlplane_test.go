package plugin

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"
)

// TestControlPlanePod: `ui --control-plane` makes the very pods that config/explorer has.
func TestControlPlanePod(t *testing.T) {
	for folder, certificates := range map[string]string{"kubeadm": kubeadmCertificates, "kind": kubeadmCertificates, "minikube": minikubeCertificates} {
		built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "../../config/explorer/"+folder)
		must(t, err)
		text, err := built.AsYaml()
		must(t, err)
		want := &corev1.Pod{}
		must(t, yaml.UnmarshalStrict(text, want))
		pod, err := controlPlanePod("mine", "", certificates)
		must(t, err)
		if difference := cmp.Diff(want.Spec, pod.Spec); difference != "" || pod.Namespace != want.Namespace || pod.Name != "mine" {
			t.Errorf("on %s it is another pod: %s %s", folder, pod.Namespace, difference)
		}
	}
}
