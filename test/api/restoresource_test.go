//go:build envtest

package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestOnlyTheJobOfARestoreChanges: the rules name each immutable field, and none is forgotten.
func TestOnlyTheJobOfARestoreChanges(t *testing.T) {
	namespace := makeNamespace(t, "restoresource")
	values := map[string]string{
		"store": `{"url":"s3://other"}`, "encryption": `{"secretName":"keys"}`, "job": `{"serviceAccountName":"cloud"}`,
		"clusterUID": `"0a1b2c3d-0000-4000-8000-000000000001"`,
	}
	places := map[string]string{"EtcdCluster": `{"spec":{"bootstrap":{"restore":{%q:%s}}}}`, "EtcdRestore": `{"spec":{"backup":{%q:%s}}}`}
	for _, k := range kinds {
		place, has := places[k.name]
		if !has {
			continue
		}
		object, source := &unstructured.Unstructured{}, map[string]any{}
		if err := errors.Join(object.UnmarshalJSON([]byte(k.base)), json.Unmarshal(fmt.Appendf(nil, place, "store", `{"url":"s3://odd"}`), &source)); err != nil {
			t.Fatal(err)
		}
		merge(object.Object, source)
		object.SetNamespace(namespace)
		if err := server.client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
		for field := range rootSchema(t, "EtcdRestore").Properties["spec"].Properties["backup"].Properties {
			patch := fmt.Appendf(nil, place, field, cmp.Or(values[field], `"other"`))
			err := server.client.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, patch))
			if field == "job" && err != nil || field != "job" && !strings.Contains(fmt.Sprint(err), "is immutable") {
				t.Errorf("%s %s: %v", k.name, patch, err)
			}
		}
		remove(t, object)
	}
}
