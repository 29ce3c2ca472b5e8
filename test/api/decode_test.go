//go:build envtest

package api

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// defaultFuzzIterations is the number of values that TestDecodes tries. QUORATE_FUZZ_N overrides it.
const defaultFuzzIterations = 1000

// TestDecodes verifies that the Go types decode every value that the API server accepts, by fuzzing each field that is
// not a plain string. One undecodable object would break list and watch for all clusters. QUORATE_FUZZ_SEED sets the
// seed, so that failures are reproducible.
func TestDecodes(t *testing.T) {
	random := rand.New(rand.NewPCG(uintFromEnv(t, "QUORATE_FUZZ_SEED", 1), 0))
	namespace := createNamespace(t, "decodes")
	fields := findFuzzFields(t)
	accepted := 0
	for i := range int(uintFromEnv(t, "QUORATE_FUZZ_N", defaultFuzzIterations)) {
		field := fields[i%len(fields)]
		value := randomEdgeValue(random, field.typicalValues)
		if tryValue(t, namespace, field, value) {
			accepted++
			requireDecodable(t, namespace, field, value)
		}
	}
	t.Logf("%d fields, %d values accepted", len(fields), accepted)
	if accepted*20 < len(fields) {
		t.Error("too few values were accepted to test decoding")
	}
}

// TestDecodesCorpus verifies decoding for every field with every value that is known to have broken a decoder. Each
// field must accept at least one value. That is all that a field with the definition of an earlier one is tested for.
func TestDecodesCorpus(t *testing.T) {
	if testing.Short() {
		t.Skip("makes thousands of requests; TestDecodes tries a sample")
	}
	namespace := createNamespace(t, "corpus")
	tested := map[string]bool{}
	for _, field := range findFuzzFields(t) {
		accepted := 0
		for _, value := range append(field.typicalValues, corpus...) {
			if accepted > 0 && tested[field.definition] {
				break
			}
			if tryValue(t, namespace, field, value) {
				accepted++
				requireDecodable(t, namespace, field, value)
			}
		}
		tested[field.definition] = true
		if accepted == 0 && !isAlwaysRejected(field) {
			t.Errorf("%s accepts none of the values, so its decoding is not tested", field.path)
		}
	}
}

// isAlwaysRejected reports whether a validation rule rejects the field regardless of its value.
func isAlwaysRejected(field fuzzField) bool {
	return strings.Contains(field.path, ".windowsOptions.")
}

// tryValue creates an object with the value in the field, and reports whether the API server accepted it.
func tryValue(t *testing.T, namespace string, field fuzzField, value json.RawMessage) bool {
	t.Helper()
	object, err := field.buildObject(namespace, value)
	if err != nil {
		return false // No client could send invalid JSON.
	}
	if field.inStatus {
		return tryStatusUpdate(t, object)
	}
	return tryCreate(t, object)
}

// tryCreate reports whether the API server accepts a new object. A name conflict fails the test, because it means that
// an earlier object was not cleaned up.
func tryCreate(t *testing.T, object *unstructured.Unstructured) bool {
	t.Helper()
	err := server.client.Create(t.Context(), object)
	if apierrors.IsAlreadyExists(err) {
		t.Fatal(err)
	}
	if err != nil && !apierrors.IsInvalid(err) && !apierrors.IsBadRequest(err) {
		err = server.client.Get(t.Context(), client.ObjectKeyFromObject(object), object) // After a timeout, the object may exist.
	}
	return err == nil
}

func tryStatusUpdate(t *testing.T, object *unstructured.Unstructured) bool {
	t.Helper()
	status := object.Object["status"]
	if err := server.client.Create(t.Context(), object); err != nil {
		t.Fatal(err)
	}
	object.Object["status"] = status
	if server.client.Status().Update(t.Context(), object) == nil {
		return true
	}
	deleteObject(t, object)
	return false
}

// requireDecodable lists, gets and updates the accepted object with the typed client, and then deletes it.
func requireDecodable(t *testing.T, namespace string, field fuzzField, value json.RawMessage) {
	t.Helper()
	list, object := field.kind.newList(), field.kind.newObject()
	if err := server.client.List(t.Context(), list, client.InNamespace(namespace)); err != nil {
		t.Fatalf("%s: %s was accepted, and Go cannot list it: %v", field.path, value, err)
	}
	if n := meta.LenList(list); n != 1 {
		t.Fatalf("%s: %d objects, want 1", field.path, n)
	}
	if err := server.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "odd"}, object); err != nil {
		t.Fatalf("%s: %s was accepted, and Go cannot get it: %v", field.path, value, err)
	}
	if err := server.client.Update(t.Context(), object); err != nil {
		t.Errorf("%s: %s was accepted, and Go cannot write back what it read: %v", field.path, value, err)
	}
	deleteObject(t, object)
}

func deleteObject(t *testing.T, object client.Object) {
	t.Helper()
	if err := server.client.Delete(t.Context(), object); err != nil {
		t.Fatal(err)
	}
}

func uintFromEnv(t *testing.T, variable string, defaultValue uint64) uint64 {
	t.Helper()
	text, ok := os.LookupEnv(variable)
	if !ok {
		return defaultValue
	}
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	return n
}

// readSchema returns the OpenAPI schema from the CRD of a kind.
func readSchema(t *testing.T, kind string) apiextensionsv1.JSONSchemaProps {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(repoRoot, "config", "crd", "bases", "etcd.quorate.dev_"+strings.ToLower(kind)+"s.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var crd apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(raw, &crd); err != nil {
		t.Fatal(err)
	}
	return *crd.Spec.Versions[0].Schema.OpenAPIV3Schema
}
