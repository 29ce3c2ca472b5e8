package main

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/crdify/pkg/config"
	"sigs.k8s.io/crdify/pkg/runner"
	"sigs.k8s.io/crdify/pkg/validations"
	"sigs.k8s.io/yaml"
)

// crdifyConfig allows what docs/compatibility.md allows. A change that crdify cannot judge, such as another list type, is an error.
var crdifyConfig = config.Config{
	UnhandledEnforcement: config.EnforcementPolicyError,
	Validations: []config.ValidationConfig{
		{Name: "description", Enforcement: config.EnforcementPolicyNone},
		{Name: "enum", Enforcement: config.EnforcementPolicyError, Configuration: map[string]any{"additionPolicy": "Allow"}},
	},
}

// change is a difference that may be incompatible.
type change struct{ id, message string }

// compareCRDs returns the changes between two manifests of a CRD.
func compareCRDs(releasedText, currentText []byte) ([]change, error) {
	var released, current apiextensionsv1.CustomResourceDefinition
	crdify, err := runner.New(&crdifyConfig, registry)
	if err := errors.Join(err, yaml.Unmarshal(releasedText, &released), yaml.Unmarshal(currentText, &current)); err != nil {
		return nil, err
	}
	for _, v := range released.Spec.Versions { // crdify only misses a version that the status lists, and a manifest has no status.
		released.Status.StoredVersions = append(released.Status.StoredVersions, v.Name)
	}
	dropFreeStatusFields(&released)
	dropFreeStatusFields(&current)
	var changes []change
	add := func(subject string, results []validations.ComparisonResult) {
		for _, result := range results {
			for _, message := range result.Errors {
				// With the checksum, accepting one change does not accept the next. It omits spaces, which go-cmp varies on purpose.
				sum := crc32.ChecksumIEEE([]byte(strings.Join(strings.Fields(message), "")))
				changes = append(changes, change{fmt.Sprintf("%s %08x", subject, sum), result.Name + ": " + message})
			}
		}
	}
	results, kind := crdify.Run(&released, &current), released.Spec.Names.Kind
	add(kind, results.CRDValidation)
	for _, version := range slices.Concat(results.SameVersionValidation, results.ServedVersionValidation) {
		for _, p := range version.PropertyComparisons {
			add(kind+strings.TrimPrefix(p.Property, "^"), p.ComparisonResults)
		}
	}
	slices.SortFunc(changes, func(a, b change) int { return cmp.Compare(a.id, b.id) })
	return changes, nil
}

// dropFreeStatusFields removes the fields of the status that a release may change. The conditions are promised to users, and
// the next release continues an operation from the record.
func dropFreeStatusFields(crd *apiextensionsv1.CustomResourceDefinition) {
	for _, v := range crd.Spec.Versions {
		maps.DeleteFunc(v.Schema.OpenAPIV3Schema.Properties["status"].Properties, func(name string, _ apiextensionsv1.JSONSchemaProps) bool {
			return name != "conditions" && name != "record"
		})
	}
}

var registry = func() validations.Registry {
	r := runner.DefaultRegistry()
	r.Register(celRules{}.Name(), func(map[string]any) (validations.Validation, error) { return celRules{}, nil })
	return r
}()

// celRules reports each new or changed CEL rule of a field. crdify alone would also report a removed rule or another message.
type celRules struct{}

func (celRules) Name() string { return "rule" }

func (celRules) SetEnforcement(config.EnforcementPolicy) {}

func (c celRules) Compare(released, current *apiextensionsv1.JSONSchemaProps) validations.ComparisonResult {
	result := validations.ComparisonResult{Name: c.Name()}
	for _, rule := range current.XValidations {
		if !slices.ContainsFunc(released.XValidations, func(r apiextensionsv1.ValidationRule) bool { return r.Rule == rule.Rule }) {
			result.Errors = append(result.Errors, "new or changed: "+rule.Rule)
		}
	}
	released.XValidations, current.XValidations = nil, nil // This tells crdify that they are handled.
	return result
}
