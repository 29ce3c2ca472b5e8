package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// barePatterns may refuse a value without a message. None is for a time, an endpoint, a URL or a duration.
var barePatterns = map[string]string{
	`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`:               "name of an object",
	`^[a-z]([-a-z0-9]*[a-z0-9])?$`:                  "name of an EtcdCluster",
	`^[^.]*$`:                                       "name of an EtcdCluster",
	`^(external[.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?$`: "name of an EtcdCluster, or of an external etcd",
	`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`:              "name of a Secret or a PVC",
	`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`:              "name of a Secret",
	`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$`:           "name of a class, a scheduler or a ServiceAccount",
	`^[A-Za-z]([-A-Za-z0-9]*[A-Za-z0-9])?$`:         "kind of an issuer",
	`^[-._a-zA-Z][-._a-zA-Z0-9]*$`:                  "name of an environment variable",
	`^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$`: "value of a label",
	`^[-._a-zA-Z0-9]+$`:                             "key of a Secret",
	`^[A-Za-z0-9-]+$`:                               "region",
	`^[^\r\n]*$`:                                    "setting of etcd",
	`^[A-Za-z0-9][A-Za-z0-9._-]*$`:                  "name of a backup, as Quorate prints it",
	`^[A-Za-z0-9._-]+$`:                             "name of a backup, a timeline or a segment, as Quorate prints it",
	`^[0-9a-f]+$`:                                   "ID, as Quorate prints it",
	`^[0-9a-f]{1,16}$`:                              "ID, as Quorate prints it",
	`^[1-9a-f][0-9a-f]{0,15}$`:                      "ID, as Quorate prints it",

	`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$`: "key of a label or an annotation",

	// A rule for each entry would cost too much on Kubernetes 1.31. constrainByteResources explains the sizes.
	quantityPattern: "resource of a container, or its divisor",
}

// TestPatternsHaveMessages verifies that each pattern in a spec is in barePatterns, or that a rule repeats it with an example.
func TestPatternsHaveMessages(t *testing.T) {
	isUsed := map[string]bool{}
	for kind, spec := range readSpecs(t) {
		walkSchema(spec, func(field schema) {
			pattern, hasPattern := field["pattern"].(string)
			isUsed[pattern] = true
			if hasPattern && barePatterns[pattern] == "" && !hasExample(field, pattern) {
				t.Errorf("%s refuses a value only with the pattern %s. Add a rule with an example to the field %q", kind, pattern, field["description"])
			}
		})
	}

	for pattern := range barePatterns {
		if !isUsed[pattern] {
			t.Errorf("no spec has the pattern %s", pattern)
		}
	}
}

func hasExample(field schema, pattern string) bool {
	rules, _ := field[rulesKeyword].([]any)
	return slices.ContainsFunc(rules, func(rule any) bool {
		expression, _ := lookupPath(rule, "rule").(string)
		message, _ := lookupPath(rule, "message").(string)
		return strings.Contains(expression, "matches('"+pattern+"')") && strings.Contains(message, "such as")
	})
}

// readSpecs returns the schema of each committed CRD's spec, by the name of its file.
func readSpecs(t *testing.T) map[string]schema {
	t.Helper()
	files, err := filepath.Glob("../../config/crd/bases/*.yaml")
	if err != nil {
		t.Fatal(err)
	}

	specs := map[string]schema{}
	for _, file := range files {
		var crd schema
		text, err := os.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(text, &crd)
		}
		if err != nil {
			t.Fatal(err)
		}
		version := lookupPath(crd, "spec", "versions").([]any)[0]
		specs[filepath.Base(file)] = lookupPath(version, "schema", "openAPIV3Schema", "properties", "spec").(schema)
	}
	return specs
}
