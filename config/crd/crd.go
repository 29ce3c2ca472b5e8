// Package crd embeds Quorate's CustomResourceDefinitions, so that the operator can install and check them.
package crd

import (
	"embed"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// AnnotationRelease is the annotation that records which Quorate release a CRD belongs to.
const AnnotationRelease = "etcd.quorate.dev/release"

//go:embed bases/*.yaml
var bases embed.FS

// Definitions returns all CRDs, each with AnnotationRelease set to release.
func Definitions(release string) ([]*unstructured.Unstructured, error) {
	entries, err := bases.ReadDir("bases")
	if err != nil {
		return nil, err
	}
	var definitions []*unstructured.Unstructured
	for _, e := range entries {
		text, err := bases.ReadFile("bases/" + e.Name())
		if err != nil {
			return nil, err
		}
		definition := &unstructured.Unstructured{}
		if err := yaml.Unmarshal(text, &definition.Object); err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name(), err)
		}
		definition.SetAnnotations(map[string]string{AnnotationRelease: release})
		definitions = append(definitions, definition)
	}
	return definitions, nil
}
