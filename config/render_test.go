package config

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"
)

// listKustomizations returns the directories below config that contain a kustomization.yaml.
func listKustomizations(t *testing.T) []string {
	t.Helper()
	var dirs []string
	for _, pattern := range []string{"*", "*/*"} {
		files, err := filepath.Glob(pattern + "/kustomization.yaml")
		if err != nil || len(files) == 0 {
			t.Fatalf("no kustomizations in %s: %v", pattern, err)
		}
		for _, file := range files {
			dirs = append(dirs, filepath.Dir(file))
		}
	}
	return dirs
}

// render builds one kustomization.
func render(t *testing.T, dir string) []unstructured.Unstructured {
	t.Helper()
	resMap, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), dir)
	if err != nil {
		t.Fatalf("%s: %v", dir, err)
	}
	var objects []unstructured.Unstructured
	for _, res := range resMap.Resources() {
		raw, err := res.AsYAML()
		if err != nil {
			t.Fatalf("%s: %v", dir, err)
		}
		var object unstructured.Unstructured
		if err := yaml.Unmarshal(raw, &object.Object); err != nil {
			t.Fatalf("%s: %v", dir, err)
		}
		objects = append(objects, object)
	}
	return objects
}

// filterByKind returns the objects of the given kinds.
func filterByKind(objects []unstructured.Unstructured, kinds ...string) []unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(objects), func(o unstructured.Unstructured) bool {
		return !slices.Contains(kinds, o.GetKind())
	})
}

// convertTo converts an object to type T. It fails the test if the object has a field that T does not have.
func convertTo[T any](t *testing.T, object unstructured.Unstructured) T {
	t.Helper()
	var result T
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, &result, true); err != nil {
		t.Fatalf("%s %s: %v", object.GetKind(), object.GetName(), err)
	}
	return result
}

func readFile(t *testing.T, file string) []byte {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}
