//go:build envtest

package api

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestInvalid verifies that each manifest in testdata/invalid is rejected with the message in its first line. If a
// file has two documents, the second one must be rejected as an update of the first.
func TestInvalid(t *testing.T) {
	namespace := createNamespace(t, "invalid")
	for _, m := range readManifests(t, "invalid") {
		t.Run(m.name, func(t *testing.T) {
			if len(m.want) == 0 {
				t.Fatal("the first line must say which message is wanted: # want: ...")
			}
			last := len(m.objects) - 1
			for _, object := range m.objects[:last] {
				if err := createOrUpdate(t, namespace, object); err != nil {
					t.Fatalf("the first document must be accepted: %v", err)
				}
			}
			requireRejected(t, createOrUpdate(t, namespace, m.objects[last]), m.want)
		})
	}
}

func requireRejected(t *testing.T, err error, want []string) {
	t.Helper()
	if err == nil {
		t.Fatalf("accepted, want a refusal with %q", want)
	}
	for _, substring := range want {
		if !strings.Contains(err.Error(), substring) {
			t.Errorf("refused with\n%v\nwant it to say %q", err, substring)
		}
	}
	for _, celError := range []string{"rule execution error", "no such overload", "no such key", "index out of range"} {
		if strings.Contains(err.Error(), celError) {
			t.Errorf("a CEL rule could not be evaluated: %v", err)
		}
	}
}

// TestValid verifies that each manifest in testdata/valid is accepted and survives a round trip through the Go types.
func TestValid(t *testing.T) {
	namespace := createNamespace(t, "valid")
	for _, m := range readManifests(t, "valid") {
		t.Run(m.name, func(t *testing.T) {
			for _, object := range m.objects {
				if err := createOrUpdate(t, namespace, object); err != nil {
					t.Fatal(err)
				}
				requireRoundTrip(t, object)
			}
		})
	}
}

// requireRoundTrip reads an object into its Go type and writes it back, because the API server must also accept Go's
// serialization.
func requireRoundTrip(t *testing.T, object *unstructured.Unstructured) {
	t.Helper()
	i := slices.IndexFunc(kinds, func(k apiKind) bool { return k.name == object.GetKind() })
	typedObject := kinds[i].newObject()
	if err := server.client.Get(t.Context(), client.ObjectKeyFromObject(object), typedObject); err != nil {
		t.Fatal(err)
	}
	typedObject.SetLabels(map[string]string{"touched": "yes"})
	if err := server.client.Update(t.Context(), typedObject); err != nil {
		t.Fatalf("the typed object cannot be written back: %v", err)
	}
}

// createOrUpdate creates an object, or replaces the existing one with the same name.
func createOrUpdate(t *testing.T, namespace string, object *unstructured.Unstructured) error {
	t.Helper()
	object.SetNamespace(namespace)
	existing := &unstructured.Unstructured{}
	existing.SetGroupVersionKind(object.GroupVersionKind())
	err := server.client.Get(t.Context(), client.ObjectKeyFromObject(object), existing)
	if client.IgnoreNotFound(err) != nil {
		return err
	}
	if err != nil {
		return server.client.Create(t.Context(), object)
	}
	object.SetResourceVersion(existing.GetResourceVersion())
	return server.client.Update(t.Context(), object)
}
