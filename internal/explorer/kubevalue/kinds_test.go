package kubevalue

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
)

// Kubernetes keeps one object of each kind for its own tests, with every field set, as each
// of its last releases writes it.
func kubernetesOwn(t testing.TB, release string) map[string][]byte {
	t.Helper()
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/api").Output()
	if err != nil {
		t.Fatalf("find the module k8s.io/api: %v", err)
	}
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(out)), "testdata", release, "*.pb"))
	if err != nil || len(files) < 100 {
		t.Fatalf("%d objects of %s, %v", len(files), release, err)
	}
	all := map[string][]byte{}
	for _, file := range files {
		stored, err := os.ReadFile(file)
		must(t, err)
		kind := strings.TrimSuffix(filepath.Base(file), ".pb")
		if !neverStored[kind] && !strings.HasSuffix(kind, ".after_roundtrip") {
			all[kind] = stored
		}
	}
	return all
}

// neverStored are what the API server only says and is told.
var neverStored = map[string]bool{
	"admission.k8s.io.v1.AdmissionReview":           true,
	"admission.k8s.io.v1beta1.AdmissionReview":      true,
	"apidiscovery.k8s.io.v2.APIGroupDiscovery":      true,
	"apidiscovery.k8s.io.v2beta1.APIGroupDiscovery": true,
	"core.v1.WatchEvent":                            true,
	"imagepolicy.k8s.io.v1alpha1.ImageReview":       true,
}

func TestEveryKindComesBack(t *testing.T) {
	present := kubernetesOwn(t, "HEAD")
	releases := []string{"HEAD", "v1.36.0", "v1.35.0", "v1.34.0"}
	if testing.Short() {
		releases = releases[:1]
	}
	for _, release := range releases {
		for kind, stored := range kubernetesOwn(t, release) {
			if present[kind] == nil {
				continue // given up since
			}
			v := Read(stored, Revealed)
			if release != "HEAD" && strings.Contains(v.ReadOnly, "does not know field") {
				continue // this one was given up
			}
			if v.Format != Protobuf || v.YAML == "" || v.ReadOnly != "" {
				t.Errorf("%s of %s: %.400v", kind, release, v)
				continue
			}
			again, err := Edit(stored, v.YAML)
			if err != nil {
				t.Errorf("%s of %s: %v", kind, release, err)
				continue
			}
			before, _, _ := protobufs.Decode(stored, nil, nil)
			after, _, err := protobufs.Decode(again, nil, nil)
			if err != nil || !equality.Semantic.DeepEqual(before, after) {
				t.Errorf("%s of %s is stored as another object, %v", kind, release, err)
			}
		}
	}
}

// A newer Kubernetes has fields that this program does not know: whatever says something keeps
// the object from being edited.
func TestUnknownFieldIsNeverLost(t *testing.T) {
	later := map[string][]byte{
		"a text":    protowire.AppendString(protowire.AppendTag(nil, 99, protowire.BytesType), "new"),
		"an answer": protowire.AppendVarint(protowire.AppendTag(nil, 99, protowire.VarintType), 0), // false may be another thing than nothing
		"a choice":  protowire.AppendBytes(protowire.AppendTag(nil, 99, protowire.BytesType), nil), // as in emptyDir: {}
	}
	for kind, stored := range kubernetesOwn(t, "HEAD") {
		for name, field := range later {
			var envelope runtime.Unknown
			must(t, envelope.Unmarshal(stored[len(protobufPrefix):]))
			envelope.Raw = append(bytes.Clone(envelope.Raw), field...)
			body, err := envelope.Marshal()
			must(t, err)
			v := Read(append(bytes.Clone(protobufPrefix), body...), Masked)
			if !strings.Contains(v.ReadOnly, "does not know field /2/99") || v.YAML == "" {
				t.Errorf("%s with %s: %q", kind, name, v.ReadOnly)
			}
		}
	}
}

// What is too large to be read is of the same type.
func TestTypeOf(t *testing.T) {
	for kind, stored := range kubernetesOwn(t, "HEAD") {
		read, seen := Read(stored, Masked), TypeOf(stored)
		if seen.Format != read.Format || seen.APIVersion != read.APIVersion || seen.Kind != read.Kind || seen.Kind == "" {
			t.Errorf("%s is seen as %.200v", kind, seen)
		}
	}
	for _, stored := range []string{`{"kind":"Secret","apiVersion":"v1"}`, `{"kind":1}`, `[1]`, "text", "\x00"} {
		if read, seen := Read([]byte(stored), Masked), TypeOf([]byte(stored)); seen.Format != read.Format || seen.Kind != read.Kind {
			t.Errorf("%q is seen as %v, and read as %v", stored, seen, read)
		}
	}
}
