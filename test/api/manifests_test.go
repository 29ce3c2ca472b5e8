//go:build envtest

package api

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

var testdata = filepath.Join(repoRoot, "api", "v1alpha1", "testdata")

// manifest is one file of testdata: an object, optionally followed by an update of it.
type manifest struct {
	name    string
	want    []string // from the first line: `# want: one substring | another`
	objects []*unstructured.Unstructured
}

// readManifests reads all manifests in a directory of testdata.
func readManifests(t *testing.T, dir string) []manifest {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(testdata, dir, "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no manifests in %s: %v", dir, err)
	}
	var manifests []manifest
	for _, file := range files {
		manifests = append(manifests, readManifest(t, file))
	}
	return manifests
}

func readManifest(t *testing.T, file string) manifest {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	m := manifest{name: strings.TrimSuffix(filepath.Base(file), ".yaml")}
	firstLine, _, _ := strings.Cut(string(raw), "\n")
	if list, ok := strings.CutPrefix(firstLine, "# want: "); ok {
		m.want = strings.Split(list, " | ")
	}
	for document := range bytes.SplitSeq(raw, []byte("\n---\n")) {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal(document, &object.Object); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		m.objects = append(m.objects, object)
	}
	return m
}

// createNamespace creates a namespace for one test. It is never deleted, because no controller manager runs to finish
// the deletion.
func createNamespace(t *testing.T, prefix string) string {
	t.Helper()
	namespace := &corev1.Namespace{}
	namespace.GenerateName = prefix + "-"
	if err := server.client.Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	return namespace.Name
}
