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

// loadAPIFixtures returns the test fixtures of k8s.io/api for a Kubernetes release: one encoded object of each kind,
// with every field set.
func loadAPIFixtures(t testing.TB, release string) map[string][]byte {
	t.Helper()
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/api").Output()
	if err != nil {
		t.Fatalf("find the module k8s.io/api: %v", err)
	}
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(out)), "testdata", release, "*.pb"))
	if err != nil || len(files) < 100 {
		t.Fatalf("%d objects of %s, %v", len(files), release, err)
	}
	fixtures := map[string][]byte{}
	for _, file := range files {
		stored, err := os.ReadFile(file)
		must(t, err)
		kind := strings.TrimSuffix(filepath.Base(file), ".pb")
		if !neverStored[kind] && !strings.HasSuffix(kind, ".after_roundtrip") {
			fixtures[kind] = stored
		}
	}
	return fixtures
}

// neverStored lists the kinds that appear only in requests and responses, never in etcd.
var neverStored = map[string]bool{
	"admission.k8s.io.v1.AdmissionReview":           true,
	"admission.k8s.io.v1beta1.AdmissionReview":      true,
	"apidiscovery.k8s.io.v2.APIGroupDiscovery":      true,
	"apidiscovery.k8s.io.v2beta1.APIGroupDiscovery": true,
	"core.v1.WatchEvent":                            true,
	"imagepolicy.k8s.io.v1alpha1.ImageReview":       true,
}

func TestEveryKindRoundTrips(t *testing.T) {
	currentKinds := loadAPIFixtures(t, "HEAD")
	releases := []string{"HEAD", "v1.36.0", "v1.35.0", "v1.34.0"}
	if testing.Short() {
		releases = releases[:1]
	}
	for _, release := range releases {
		for kind, stored := range loadAPIFixtures(t, release) {
			if currentKinds[kind] == nil {
				continue // A later release removed the kind.
			}
			v := Read(stored, Revealed)
			if release != "HEAD" && strings.Contains(v.ReadOnly, "does not know field") {
				continue // A later release removed the field.
			}
			if v.Format != Protobuf || v.YAML == "" || v.ReadOnly != "" {
				t.Errorf("%s of %s: %.400v", kind, release, v)
				continue
			}
			reencoded, err := Edit(stored, v.YAML)
			if err != nil {
				t.Errorf("%s of %s: %v", kind, release, err)
				continue
			}
			before, _, _ := protobufSerializer.Decode(stored, nil, nil)
			after, _, err := protobufSerializer.Decode(reencoded, nil, nil)
			if err != nil || !equality.Semantic.DeepEqual(before, after) {
				t.Errorf("%s of %s is stored as another object, %v", kind, release, err)
			}
		}
	}
}

// TestUnknownFieldIsNeverLost verifies that any unknown field, such as one from a newer Kubernetes, makes an object
// read-only.
func TestUnknownFieldIsNeverLost(t *testing.T) {
	unknownFields := map[string][]byte{
		"a string":         protowire.AppendString(protowire.AppendTag(nil, 99, protowire.BytesType), "new"),
		"a boolean":        protowire.AppendVarint(protowire.AppendTag(nil, 99, protowire.VarintType), 0), // False can differ from unset.
		"an empty message": protowire.AppendBytes(protowire.AppendTag(nil, 99, protowire.BytesType), nil), // as in emptyDir: {}
	}
	for kind, stored := range loadAPIFixtures(t, "HEAD") {
		for name, field := range unknownFields {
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

// TestTypeOf verifies that TypeOf and Read agree on the type of a value.
func TestTypeOf(t *testing.T) {
	for kind, stored := range loadAPIFixtures(t, "HEAD") {
		want, got := Read(stored, Masked), TypeOf(stored)
		if got.Format != want.Format || got.APIVersion != want.APIVersion || got.Kind != want.Kind || got.Kind == "" {
			t.Errorf("TypeOf(%s) = %.200v", kind, got)
		}
	}
	for _, stored := range []string{`{"kind":"Secret","apiVersion":"v1"}`, `{"kind":1}`, `[1]`, "text", "\x00"} {
		if want, got := Read([]byte(stored), Masked), TypeOf([]byte(stored)); got.Format != want.Format || got.Kind != want.Kind {
			t.Errorf("TypeOf(%q) = %v, but Read returns %v", stored, got, want)
		}
	}
}
