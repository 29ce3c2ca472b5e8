//go:build envtest

package api

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// fuzzField is a field whose Go type decodes fewer values than its JSON type can express: a quantity, duration, time,
// integer or enum, or a list or map of them.
type fuzzField struct {
	kind          apiKind
	path          string
	definition    string // the field's name and schema, which are equal wherever one Go type is embedded
	inStatus      bool
	typicalValues []json.RawMessage   // values that are usually valid for the field's type
	wrap          func(value any) any // wraps a value in the field's parent objects
}

// apiKind is one of Quorate's kinds, with its smallest valid manifest.
type apiKind struct {
	name, minimalJSON string
	newObject         func() client.Object
	newList           func() client.ObjectList
}

var kinds = []apiKind{
	{"EtcdCluster", `{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdCluster",
"metadata":{"name":"odd"},"spec":{"version":"3.7.3","storage":{"size":"8Gi"}}}`,
		func() client.Object { return &v1alpha1.EtcdCluster{} }, func() client.ObjectList { return &v1alpha1.EtcdClusterList{} }},
	{"EtcdBackup", `{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdBackup",
"metadata":{"name":"odd"},"spec":{"clusterName":"demo","storeName":"odd"}}`,
		func() client.Object { return &v1alpha1.EtcdBackup{} }, func() client.ObjectList { return &v1alpha1.EtcdBackupList{} }},
	{"EtcdBackupSchedule", `{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdBackupSchedule",
"metadata":{"name":"odd"},"spec":{"clusterName":"demo","schedule":"30 2 * * *","storeName":"odd"}}`,
		func() client.Object { return &v1alpha1.EtcdBackupSchedule{} }, func() client.ObjectList { return &v1alpha1.EtcdBackupScheduleList{} }},
	{"EtcdBackupStore", `{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdBackupStore",
"metadata":{"name":"odd"},"spec":{"url":"s3://odd"}}`,
		func() client.Object { return &v1alpha1.EtcdBackupStore{} }, func() client.ObjectList { return &v1alpha1.EtcdBackupStoreList{} }},
	{"EtcdRestore", `{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdRestore",
"metadata":{"name":"odd"},"spec":{"clusterName":"demo","source":"Backup","backup":{"storeName":"odd"}}}`,
		func() client.Object { return &v1alpha1.EtcdRestore{} }, func() client.ObjectList { return &v1alpha1.EtcdRestoreList{} }},
	{"EtcdUser", `{"apiVersion":"etcd.quorate.dev/v1alpha1","kind":"EtcdUser",
"metadata":{"name":"odd"},"spec":{"clusterName":"demo","permissions":[{"prefix":"/odd/","access":"Read"}]}}`,
		func() client.Object { return &v1alpha1.EtcdUser{} }, func() client.ObjectList { return &v1alpha1.EtcdUserList{} }},
}

// buildObject returns the minimal object with the given value in this field.
func (f fuzzField) buildObject(namespace string, rawValue json.RawMessage) (*unstructured.Unstructured, error) {
	var value any
	if err := json.Unmarshal(rawValue, &value); err != nil {
		return nil, err
	}
	object := map[string]any{}
	if err := json.Unmarshal([]byte(f.kind.minimalJSON), &object); err != nil {
		return nil, err
	}
	if strings.HasPrefix(f.path, ".spec.bootstrap.from.") {
		object["spec"].(map[string]any)["bootstrap"] = map[string]any{"from": map[string]any{"secretName": "odd"}}
	} else if strings.HasPrefix(f.path, ".spec.bootstrap.") { // The other fields require a restore with a store.
		object["spec"].(map[string]any)["bootstrap"] = map[string]any{"restore": map[string]any{"storeName": "odd"}}
	}
	if strings.HasPrefix(f.path, ".spec.external.") {
		delete(object["spec"].(map[string]any), "clusterName") // The two exclude each other.
	}
	mergeMaps(object, f.wrap(value).(map[string]any))
	raw, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	result := &unstructured.Unstructured{}
	if err := result.UnmarshalJSON(raw); err != nil {
		return nil, err
	}
	result.SetNamespace(namespace)
	return result, nil
}

func mergeMaps(dst, src map[string]any) {
	for key, value := range src {
		dstMap, dstIsMap := dst[key].(map[string]any)
		srcMap, srcIsMap := value.(map[string]any)
		if dstIsMap && srcIsMap {
			mergeMaps(dstMap, srcMap)
			continue
		}
		dst[key] = value
	}
}

// findFuzzFields returns the fields to fuzz in all CRDs, sorted by kind and path.
func findFuzzFields(t *testing.T) []fuzzField {
	t.Helper()
	var found []fuzzField
	for _, k := range kinds {
		var kindFields []fuzzField
		collectFuzzFields("", readSchema(t, k.name), func(value any) any { return value }, &kindFields)
		for _, field := range kindFields {
			field.kind = k
			found = append(found, field)
		}
	}
	slices.SortFunc(found, func(a, b fuzzField) int {
		return cmp.Or(strings.Compare(a.kind.name, b.kind.name), strings.Compare(a.path, b.path))
	})
	if len(found) < 20 {
		t.Fatalf("only %d fields", len(found))
	}
	return found
}

func collectFuzzFields(path string, s apiextensionsv1.JSONSchemaProps, wrap func(any) any, found *[]fuzzField) {
	if needsFuzzing(path, s) {
		s.Description = ""
		*found = append(*found, fuzzField{
			path: path, definition: path[strings.LastIndex(path, "."):] + s.String(),
			inStatus: strings.HasPrefix(path, ".status"), typicalValues: typicalValuesFor(s), wrap: wrap,
		})
	}
	if path == "" || path == ".spec" {
		s.Required = nil // minimalJSON already has the required fields.
	}
	for name, field := range s.Properties {
		if path == "" && name != "spec" && name != "status" {
			continue
		}
		collectFuzzFields(path+"."+name, field, func(value any) any {
			return wrap(objectWithProperty(s, name, value))
		}, found)
	}
	if s.Items != nil {
		collectFuzzFields(path+"[]", *s.Items.Schema, func(value any) any { return wrap([]any{value}) }, found)
	}
	if s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
		collectFuzzFields(path+"{}", *s.AdditionalProperties.Schema, func(value any) any {
			return wrap(map[string]any{"cpu": value})
		}, found)
	}
}

// needsFuzzing reports whether a schema describes a value that is not a plain string.
func needsFuzzing(path string, s apiextensionsv1.JSONSchemaProps) bool {
	return s.XIntOrString || s.Type == "integer" || s.Type == "boolean" || isTime(s) || isDuration(s) || strings.HasPrefix(path, ".spec") && s.Type == "array"
}

func isTime(s apiextensionsv1.JSONSchemaProps) bool {
	const clock = "T([01]"
	isTimeRule := func(r apiextensionsv1.ValidationRule) bool { return strings.Contains(r.Rule, clock) }
	return strings.Contains(s.Pattern, clock) || slices.ContainsFunc(s.XValidations, isTimeRule)
}

func isDuration(s apiextensionsv1.JSONSchemaProps) bool {
	return strings.Contains(s.Pattern, "h)?(") || strings.Contains(s.Pattern, "ms|")
}

// typicalValuesFor returns values that most fields of this type accept.
func typicalValuesFor(s apiextensionsv1.JSONSchemaProps) []json.RawMessage {
	switch {
	case isTime(s):
		return rawJSON(`"2026-01-31T12:00:00Z"`, `"2024-02-29T23:59:59.5+14:00"`, `"2026-01-31T12:00:00.250000Z"`)
	case isDuration(s):
		return rawJSON(`"1h"`, `"720h"`, `"24h30m"`, `"1d"`, `"2d12h"`, `"1s"`, `"1500ms"`, `"2.5s"`, `"100ms"`, `"99999h59m59.999s"`)
	case s.XIntOrString:
		return rawJSON(`"8Gi"`, `"4096Mi"`, `"1024Ki"`, `"500m"`, `1048576`, `4294967296`, `1`)
	case s.Type == "integer":
		return rawJSON(`1`, `3`, `10`, `100`, `65535`)
	case s.Type == "boolean":
		return rawJSON(`true`, `false`)
	case s.MinItems != nil:
		oneItem, _ := json.Marshal([]any{placeholderValue(*s.Items.Schema)}) // Placeholders are always valid JSON.
		return rawJSON(string(oneItem), `["https://odd:2379"]`)
	}
	return rawJSON(`[]`)
}

// objectWithProperty returns an object with one property set to value, and with valid placeholders in the other
// required properties.
func objectWithProperty(s apiextensionsv1.JSONSchemaProps, name string, value any) map[string]any {
	object := placeholderObject(s)
	object[name] = value
	return object
}

func placeholderObject(s apiextensionsv1.JSONSchemaProps) map[string]any {
	object := map[string]any{}
	for _, required := range s.Required {
		object[required] = placeholderValue(s.Properties[required])
	}
	return object
}

func placeholderValue(s apiextensionsv1.JSONSchemaProps) any {
	switch {
	case len(s.Enum) > 0:
		return json.RawMessage(s.Enum[0].Raw)
	case isTime(s):
		return "2026-01-31T12:00:00Z"
	case s.XIntOrString:
		return 1
	case s.Type == "string":
		return "odd"
	case s.Type == "integer":
		return 1
	case s.Type == "array":
		return []any{}
	case s.Type == "boolean":
		return true
	default:
		return placeholderObject(s)
	}
}
