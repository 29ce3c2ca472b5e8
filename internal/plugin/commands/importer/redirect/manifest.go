package redirect

import (
	"context"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
)

// FormatManifest returns the YAML documents that create the redirected Services again.
func FormatManifest(ctx context.Context, api client.Client, target *v1alpha1.EtcdCluster, old oldnames.Record) (manifest string, _ error) {
	for _, s := range old.Services {
		s.Namespace = target.Namespace // The kubectl that reads the pipe has its own default.
		annotation.SetReplacedBy(&s, target.Name)
		manifest += FormatObject("v1", "Service", s.ObjectMeta, map[string]any{"spec": s.Spec})
		if len(s.Spec.Selector) > 0 {
			continue
		}

		pods, err := newPodNames(ctx, api, target, Service{Name: s.Name, Port: clientPortOf(s)}, old.Pods)
		if err != nil {
			return "", err
		}
		manifest += FormatObject(discoveryv1.SchemeGroupVersion.String(), "EndpointSlice", pods.slice.ObjectMeta,
			map[string]any{"addressType": pods.slice.AddressType, "ports": pods.slice.Ports, "endpoints": pods.slice.Endpoints})
		if old.Endpoints {
			manifest += FormatObject("v1", "Endpoints", pods.endpoints.ObjectMeta, map[string]any{"subsets": pods.endpoints.Subsets})
		}
	}
	return manifest, nil
}

// FormatObject returns a YAML document.
func FormatObject(apiVersion, kind string, metadata metav1.ObjectMeta, fields map[string]any) string {
	fields["apiVersion"], fields["kind"], fields["metadata"] = apiVersion, kind, metadata
	text, _ := yaml.Marshal(fields) // Kubernetes' types can always be encoded.
	return "---\n" + string(text)
}
