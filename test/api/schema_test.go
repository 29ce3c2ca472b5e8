//go:build envtest

package api

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

func crdFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(repoRoot, "config", "crd", "bases", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no CRDs: %v", err)
	}
	return files
}

func readCRD(t *testing.T, file string) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := yaml.UnmarshalStrict(raw, crd); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return crd
}

// TestDescriptions verifies that every field has a description for `kubectl explain`, except deep inside Kubernetes' types,
// and inside the private record.
func TestDescriptions(t *testing.T) {
	deep := regexp.MustCompile(`\.(affinity|env|securityContext|topologySpreadConstraints)(\[\])?\.[^.]+\.|\.status\.record\.`)
	forEachField(t, func(path string, field apiextensionsv1.JSONSchemaProps) {
		if want := !deep.MatchString(path); (field.Description != "") != want {
			t.Errorf("%s has the description %q, want one: %t", path, field.Description, want)
		}
	})
}

// TestStrict verifies that a field has a pattern or bounds if the API server would otherwise accept values that Go
// cannot decode.
func TestStrict(t *testing.T) {
	forEachField(t, func(path string, field apiextensionsv1.JSONSchemaProps) {
		switch {
		case field.XIntOrString && (field.Pattern == "" || field.MaxLength == nil || field.Maximum == nil):
			t.Errorf("%s takes integers and strings and bounds neither", path)
		case field.Type == "integer" && (field.Maximum == nil || field.Minimum == nil):
			t.Errorf("%s is an integer without bounds", path)
		case field.Type == "integer" && !slices.ContainsFunc(field.XValidations, isIntegerOnlyRule):
			t.Errorf("%s is an integer that older API servers accept with a fraction", path)
		case field.Type == "string" && field.Format != "":
			t.Errorf("%s has the format %s, with which the API server takes lists too", path, field.Format)
		case field.Type == "number":
			t.Errorf("%s is a float", path)
		}
	})
}

func isIntegerOnlyRule(r apiextensionsv1.ValidationRule) bool { return r.Rule == "type(self) == int" }

// forEachField visits every property of every CRD.
func forEachField(t *testing.T, visit func(path string, field apiextensionsv1.JSONSchemaProps)) {
	t.Helper()
	for _, file := range crdFiles(t) {
		crd := readCRD(t, file)
		for _, version := range crd.Spec.Versions {
			walkSchema(crd.Spec.Names.Singular, *version.Schema.OpenAPIV3Schema, visit)
		}
	}
}

func walkSchema(path string, s apiextensionsv1.JSONSchemaProps, visit func(string, apiextensionsv1.JSONSchemaProps)) {
	for name, field := range s.Properties {
		if name == "metadata" && !strings.Contains(path, ".") {
			continue // described by Kubernetes itself
		}
		visit(path+"."+name, field)
		walkSchema(path+"."+name, field, visit)
	}
	if s.Items != nil {
		walkSchema(path+"[]", *s.Items.Schema, visit)
	}
	if s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
		walkSchema(path+"{}", *s.AdditionalProperties.Schema, visit)
	}
}
