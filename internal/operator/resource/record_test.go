//go:build record

package resource_test

import (
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/apiserver"
)

// TestRecord writes the built objects to testdata/live as a real API server stores them.
// Run it whenever the builders change:
//
//	go test -tags record -run TestRecord ./internal/operator/resource
func TestRecord(t *testing.T) {
	server := apiserver.StartForTest(t, apiserver.Options{WithoutCRDs: true}).Client
	for name, in := range goldenCases() {
		in.Cluster.Namespace = "live-" + name
		namespace := &corev1.Namespace{Name: in.Cluster.Namespace}
		must(t, server.Create(t.Context(), namespace))
		recordLiveObjects(t, server, name, resource.BuildObjects(in))
	}
}

func recordLiveObjects(t *testing.T, server client.Client, name string, objects []client.Object) {
	t.Helper()
	var live []client.Object
	for _, obj := range objects {
		must(t, server.Create(t.Context(), obj.DeepCopyObject().(client.Object)))
		got := resource.EmptyLike(obj)
		must(t, server.Get(t.Context(), client.ObjectKeyFromObject(obj), got))
		got.SetManagedFields(nil)
		live = append(live, got)
	}
	must(t, os.WriteFile(filepath.Join("testdata", "live", name+".yaml"), marshalYAML(t, live), 0o644))
}
