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

// exampleFiles lists the simplest file of config/samples for each kind.
var exampleFiles = []string{"etcdcluster.yaml", "backup.yaml", "backup-schedule.yaml", "restore-in-place.yaml", "user.yaml"}

func (s sources) read() (*bundle, error) {
	objects, err := readObjects(s.manifests)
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
	if b.images, err = s.readRelatedImages(); err != nil {
		return nil, err
	}
	b.examples, err = s.readExamples()
	return b, err
}

// readRelatedImages returns the images that OLM's tools mirror for air-gapped clusters.
func (s sources) readRelatedImages() ([]operators.RelatedImage, error) {
	if s.images == "" {
		return nil, nil
	}
	text, err := os.ReadFile(s.images)
	if err != nil {
		return nil, err
	}
	var images []operators.RelatedImage
	for _, image := range strings.Fields(string(text)) {
		name, _, _ := strings.Cut(image[strings.LastIndex(image, "/")+1:], "@")
		images = append(images, operators.RelatedImage{Name: strings.NewReplacer(":", "-").Replace(name), Image: image})
	}
	return images, nil
}

// readExamples returns the JSON of the annotation alm-examples, from which OLM's consoles prefill their forms.
func (s sources) readExamples() (string, error) {
	var samples []map[string]any
	for _, name := range exampleFiles {
		objects, err := readObjects(filepath.Join(s.samples, name))
		if err != nil {
			return "", err
		}
		for _, o := range objects {
			if strings.HasSuffix(o.GroupVersionKind().Group, apiGroup) {
				samples = append(samples, o.Object)
			}
		}
	}
	text, err := json.MarshalIndent(samples, "", "  ")
	return string(text), err
}

func readObjects(file string) ([]*unstructured.Unstructured, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var objects []*unstructured.Unstructured
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096)
	for {
		o := &unstructured.Unstructured{}
		switch err := decoder.Decode(o); {
		case errors.Is(err, io.EOF):
			return objects, nil
		case err != nil:
			return nil, fmt.Errorf("%s: %w", file, err)
		case o.Object != nil:
			objects = append(objects, o)
		}
	}
}
