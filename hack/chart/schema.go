package main

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"sigs.k8s.io/yaml"
)

//go:embed values.schema.yaml
var baseSchema []byte

// schema has the keywords that a CRD shares with JSON Schema. Decoding drops the others, such as the CEL rules, which
// the API server applies later.
type schema struct {
	Dialect              string             `json:"$schema,omitempty"`
	Comment              string             `json:"$comment,omitempty"`
	Type                 any                `json:"type,omitempty"`
	AnyOf                []*schema          `json:"anyOf,omitempty"`
	Enum                 []any              `json:"enum,omitempty"`
	Pattern              string             `json:"pattern,omitempty"`
	Minimum              json.Number        `json:"minimum,omitempty"`
	Maximum              json.Number        `json:"maximum,omitempty"`
	MinProperties        int                `json:"minProperties,omitempty"`
	Required             []string           `json:"required,omitempty"`
	Default              any                `json:"default,omitempty"`
	Items                *schema            `json:"items,omitempty"`
	AdditionalProperties any                `json:"additionalProperties,omitempty"`
	Properties           map[string]*schema `json:"properties,omitempty"`
}

// writeSchema writes the schema of the values of charts/etcd-cluster.
func writeSchema(file string) error {
	var root schema
	err := yaml.UnmarshalStrict(baseSchema, &root)
	if err != nil {
		return err
	}
	values := root.Properties
	for key, plural := range map[string]string{"cluster": "etcdclusters", "store": "etcdbackupstores", "schedule": "etcdbackupschedules", "users": "etcdusers"} {
		if values[key], err = readSpecSchema("config/crd/bases/etcd.quorate.dev_" + plural + ".yaml"); err != nil {
			return fmt.Errorf("%s: %w", plural, err)
		}
	}
	// The templates set the cluster, and omit a store or schedule that is empty, or a user that is null.
	for _, key := range []string{"store", "schedule", "users"} {
		values[key].Required = nil
		delete(values[key].Properties, "clusterName")
		delete(values[key].Properties, "external")
	}
	user := values["users"]
	user.Type, user.MinProperties = []string{"object", "null"}, 1
	values["users"] = &schema{Type: "object", AdditionalProperties: user}
	text, err := json.MarshalIndent(root, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(text, '\n'), 0o644)
}

func readSpecSchema(file string) (*schema, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var crd struct {
		Spec struct {
			Versions [1]struct {
				Schema struct{ OpenAPIV3Schema schema }
			}
		}
	}
	if text, err = yaml.YAMLToJSON(text); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &crd); err != nil {
		return nil, err
	}
	spec := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
	spec.adaptToHelm()
	return spec, nil
}

// adaptToHelm rejects unknown fields at any depth, and requires no field that the API server defaults.
func (s *schema) adaptToHelm() {
	if s.Type == "object" && s.AdditionalProperties == nil {
		s.AdditionalProperties = false
	}
	s.Required = slices.DeleteFunc(s.Required, func(name string) bool { return s.Properties[name].Default != nil })
	for _, property := range s.Properties {
		property.adaptToHelm()
	}
	if s.Items != nil {
		s.Items.adaptToHelm()
	}
}
