//go:build envtest

package api

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestRestoreSourceIsImmutable verifies that every field of spec.backup is immutable. The CEL rule
// lists the fields one by one, so a new field is easy to miss.
func TestRestoreSourceIsImmutable(t *testing.T) {
	namespace := createNamespace(t, "restoresource")
	values := map[string]string{"allowUnprotected": "true", "exclude": `["c01"]`, "revision": "7"}
	const patchFormat = `{"spec":{"backup":{%q:%s}}}`
	for _, k := range kinds {
		if k.name != "EtcdRestore" {
			continue
		}
		object := &unstructured.Unstructured{}
		if err := object.UnmarshalJSON([]byte(k.minimalJSON)); err != nil {
			t.Fatal(err)
		}
		object.SetNamespace(namespace)
		if err := server.client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
		for field := range readSchema(t, "EtcdRestore").Properties["spec"].Properties["backup"].Properties {
			patch := fmt.Appendf(nil, patchFormat, field, cmp.Or(values[field], `"other"`))
			err := server.client.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, patch))
			if !strings.Contains(fmt.Sprint(err), "is immutable") {
				t.Errorf("%s %s: %v", k.name, patch, err)
			}
		}
		deleteObject(t, object)
	}
}
