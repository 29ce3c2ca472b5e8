package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	operators "github.com/operator-framework/api/pkg/operators/v1alpha1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	sigsyaml "sigs.k8s.io/yaml"
)

// sources are the files that a bundle is made from.
type sources struct{ manifests, chart, samples, icon, images string }

// examples has one file of config/samples for each kind, the simplest.
var examples = []string{"etcdcluster.yaml", "backup.yaml", "backup-schedule.yaml", "restore-in-place.yaml"}

func (s sources) read() (*bundle, error) {
	objects, err := objectsOf(s.manifests)
	if err != nil {
		return nil, err
	}
	b := &bundle{objects: objects}
	if b.icon, err = os.ReadFile(s.icon); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(s.chart)
	if err != nil {
		return nil, err
	}
	if err := sigsyaml.Unmarshal(text, &b.chart); err != nil {
		return nil, fmt.Errorf("%s: %w", s.chart, err)
	}
	if b.images, err = s.relatedImages(); err != nil {
		return nil, err
	}
	b.examples, err = s.examples()
	return b, err
}

// relatedImages are those that OLM's tools copy for clusters without internet.
func (s sources) relatedImages() ([]operators.RelatedImage, error) {
	if s.images == "" {
		return nil, nil
	}
	text, err := os.ReadFile(s.images)
	if err != nil {
		return nil, err
	}
	var all []operators.RelatedImage
	for _, image := range strings.Fields(string(text)) {
		name, _, _ := strings.Cut(image[strings.LastIndex(image, "/")+1:], "@")
		all = append(all, operators.RelatedImage{Name: strings.NewReplacer(":", "-").Replace(name), Image: image})
	}
	return all, nil
}

// examples is what OLM's consoles fill their forms with.
func (s sources) examples() (string, error) {
	var all []map[string]any
	for _, name := range examples {
		objects, err := objectsOf(filepath.Join(s.samples, name))
		if err != nil {
			return "", err
		}
		for _, o := range objects {
			if strings.HasSuffix(o.GroupVersionKind().Group, group) {
				all = append(all, o.Object)
			}
		}
	}
	text, err := json.MarshalIndent(all, "", "  ")
	return string(text), err
}

func objectsOf(file string) ([]*unstructured.Unstructured, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var all []*unstructured.Unstructured
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096)
	for {
		o := &unstructured.Unstructured{}
		switch err := decoder.Decode(o); {
		case errors.Is(err, io.EOF):
			return all, nil
		case err != nil:
			return nil, fmt.Errorf("%s: %w", file, err)
		case o.Object != nil:
			all = append(all, o)
		}
	}
}
