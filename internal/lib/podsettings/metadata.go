package podsettings

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings/plainkey"
)

// AddMetadata adds a user's labels and annotations to an object. The object's own entries take precedence.
func AddMetadata(o metav1.Object, m v1alpha1.Metadata) {
	m = MergeMetadata(m, v1alpha1.Metadata{Labels: o.GetLabels(), Annotations: o.GetAnnotations()})
	o.SetLabels(m.Labels)
	o.SetAnnotations(m.Annotations)
}

// MergeMetadata returns the entries of all layers in new maps. Later layers take precedence.
func MergeMetadata(layers ...v1alpha1.Metadata) (merged v1alpha1.Metadata) {
	for _, m := range layers {
		merged.Labels, merged.Annotations = addEntries(merged.Labels, m.Labels), addEntries(merged.Annotations, m.Annotations)
	}
	return merged
}

// SidecarOptOuts returns the entries of m that turn off the sidecar of a service mesh.
func SidecarOptOuts(m v1alpha1.Metadata) v1alpha1.Metadata {
	m = MergeMetadata(m)
	for _, entries := range []map[string]string{m.Labels, m.Annotations} {
		maps.DeleteFunc(entries, func(key, value string) bool { return value == "" || plainkey.SidecarOptOuts[key] != value })
	}
	return m
}

func addEntries(to, from map[string]string) map[string]string {
	if to == nil && len(from) > 0 {
		return maps.Clone(from)
	}
	maps.Copy(to, from)
	return to
}
