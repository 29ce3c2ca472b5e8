package main

import "fmt"

type schema = map[string]any

// Patterns for values that the API server validates less strictly than Go decodes them.
const (
	// looseQuantityPattern is controller-gen's pattern. It accepts 1e1.5, which Go cannot parse, and 1e-999999999,
	// which hangs the parser.
	looseQuantityPattern = `^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$`
	// quantityPattern allows neither exponents nor signs.
	quantityPattern = `^[0-9]{1,19}(\.[0-9]{1,9})?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$`
	// dateTimePattern matches the timestamps that time.RFC3339 parses, and knows leap years. It replaces the format
	// date-time, for which the API server accepts lowercase letters, an hour of 99, and even a list.
	dateTimePattern = `^(` + datePattern + `)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	datePattern     = `[0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])` +
		`|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)` +
		`|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])` +
		`|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29`
)

// Upper bounds for integers. Larger values are converted to floats in transit, and overflow.
const (
	maxQuantityInteger = 9007199254740991
	maxInt64           = 9007199254740991
	maxInt32           = 2147483647
)

// tightenCRD changes every schema of the CRD to accept only values that Go can decode.
func tightenCRD(crd schema) error {
	versions, ok := lookupPath(crd, "spec", "versions").([]any)
	if !ok {
		return fmt.Errorf("no spec.versions")
	}
	for _, v := range versions {
		root, ok := lookupPath(v, "schema", "openAPIV3Schema").(schema)
		if !ok {
			return fmt.Errorf("a version without a schema")
		}
		walkSchema(root, tightenSchema)
		walkSchema(lookupField(root, "spec"), explainTime)
		walkSchema(root, expandMacros)
		walkSchema(root, constrainByteResources)
		walkSchema(root, dropDeepDescriptions)
		dropRecordDescriptions(root)
		constrainEtcdSettings(root)
		constrainUpstreamTypes(root)
	}
	return nil
}

// tightenSchema tightens one schema according to its type and format.
func tightenSchema(s schema) {
	switch {
	case s["x-kubernetes-int-or-string"] == true:
		tightenQuantity(s)
	case s["format"] == "date-time":
		delete(s, "format")
		s["pattern"] = dateTimePattern
		s["maxLength"] = 35
	case s["type"] == "integer" && s["format"] == "int32":
		tightenInteger(s, maxInt32)
	case s["type"] == "integer":
		tightenInteger(s, maxInt64)
	}
}

func tightenQuantity(s schema) {
	if s["pattern"] == looseQuantityPattern {
		s["pattern"] = quantityPattern
	}
	if pattern := findMarkerPattern(s); pattern != "" {
		s["pattern"] = pattern
		delete(s, "allOf")
	}
	s["minimum"], s["maximum"] = 0, maxQuantityInteger
	if s["maxLength"] == nil {
		s["maxLength"] = 32
	}
}

// findMarkerPattern returns the pattern that a validation marker has set, or "". controller-gen puts it into an allOf
// together with its own pattern, so a validation error would show both.
func findMarkerPattern(s schema) string {
	allOf, _ := s["allOf"].([]any)
	markerPattern := ""
	for _, subschema := range allOf {
		pattern, _ := lookupPath(subschema, "pattern").(string)
		if pattern != looseQuantityPattern {
			markerPattern = pattern
		}
	}
	return markerPattern
}

// tightenInteger bounds an integer and rejects fractions. The schema validation of Kubernetes 1.31 and 1.34 accepts a
// float within a relative 1e-9 of an integer, such as 3.0000000001, and stores it unchanged. The CEL rule rejects it.
func tightenInteger(s schema, limit int) {
	addRule(s, schema{"rule": "type(self) == int", "message": "must be an integer"})
	if s["maximum"] == nil {
		s["maximum"] = limit
	}
	if s["minimum"] == nil {
		s["minimum"] = -limit
	}
}

const rulesKeyword = "x-kubernetes-validations"

// addRule appends a CEL rule to a schema.
func addRule(s, rule schema) {
	rules, _ := s[rulesKeyword].([]any)
	s[rulesKeyword] = append(rules, rule)
}

// walkSchema visits a schema and all its nested schemas.
func walkSchema(s schema, visit func(schema)) {
	visit(s)
	if properties, ok := s["properties"].(schema); ok {
		for _, p := range properties {
			walkSchema(p.(schema), visit)
		}
	}
	for _, keyword := range []string{"items", "additionalProperties"} {
		if nested, ok := s[keyword].(schema); ok {
			walkSchema(nested, visit)
		}
	}
}

// lookupPath returns the value at a path of keys in nested maps, or nil if the path does not exist.
func lookupPath(v any, path ...string) any {
	for _, key := range path {
		m, ok := v.(schema)
		if !ok {
			return nil
		}
		v = m[key]
	}
	return v
}
