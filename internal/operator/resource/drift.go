package resource

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// FindDrift returns the path of the first field in which live does not match want, or "" if there is none. Fields that
// the API server or other managers added are not drift, so an untouched object never drifts. A field that is no longer
// built shows up as a difference in the applied-hash annotation.
//
// FindDrift must find exactly the differences that applying want would fix. Otherwise the operator would miss drift or
// write forever. It therefore compares lists and maps as server-side apply does.
//
// The result never quotes string values, because it is used in Events and environment variables may hold secrets.
func FindDrift(live, want Object) string {
	if reflect.TypeOf(live) != reflect.TypeOf(want) {
		return "kind"
	}
	return compareSubset("", builtFields(live), builtFields(want))
}

// mergeKeys holds, by path, the keys of the lists that server-side apply merges. Entries of other managers stay in
// these lists. All other lists are atomic.
var mergeKeys = map[string][]string{
	"metadata.ownerReferences":                       {"uid"},
	"spec.ports":                                     {"port", "protocol"},
	"spec.template.spec.containers":                  {"name"},
	"spec.template.spec.containers.env":              {"name"},
	"spec.template.spec.containers.ports":            {"containerPort", "protocol"},
	"spec.template.spec.containers.volumeMounts":     {"mountPath"},
	"spec.template.spec.containers.resources.claims": {"name"},
	"spec.template.spec.imagePullSecrets":            {"name"},
	"spec.template.spec.topologySpreadConstraints":   {"topologyKey", "whenUnsatisfiable"},
	"spec.template.spec.volumes":                     {"name"},
}

// defaultedLists are atomic lists whose entries the API server fills with defaults.
var defaultedLists = []string{"spec.volumeClaimTemplates"}

// atomicMaps names the map fields that server-side apply replaces completely. In a selector, an additional entry
// changes the meaning.
var atomicMaps = []string{"selector", "labelSelector", "podSelector", "namespaceSelector", "nodeSelector"}

// compareValues returns the path of the first difference, or "".
func compareValues(path string, live, want any) string {
	switch want := want.(type) {
	case nil:
		return ""
	case map[string]any:
		have, ok := live.(map[string]any)
		switch {
		case !ok:
			return path
		case slices.Contains(atomicMaps, path[strings.LastIndex(path, ".")+1:]):
			return compareExact(path, have, want)
		}
		return compareSubset(path, have, want)
	case []any:
		have, _ := live.([]any)
		return compareLists(path, have, want)
	default:
		return compareScalars(path, live, want)
	}
}

// compareSubset compares only the fields that want has. Quorate does not own the other fields of live.
func compareSubset(path string, live, want map[string]any) string {
	for _, field := range sortedKeys(want) {
		if want[field] == nil {
			continue
		}
		fieldPath := joinPath(path, field)
		if !hasField(live, field) {
			return fieldPath
		}
		if drift := compareValues(fieldPath, live[field], want[field]); drift != "" {
			return drift
		}
	}
	return ""
}

func compareLists(path string, live, want []any) string {
	if keys := mergeKeys[stripIndexes(path)]; keys != nil {
		return compareKeyedLists(path, keys, live, want)
	}
	if !slices.Contains(defaultedLists, path) {
		return compareExact(path, live, want)
	}
	if len(live) != len(want) {
		return path
	}
	for i := range want {
		if drift := compareValues(fmt.Sprintf("%s[%d]", path, i), live[i], want[i]); drift != "" {
			return drift
		}
	}
	return ""
}

// compareKeyedLists matches entries by their merge keys, and ignores their order.
func compareKeyedLists(path string, keys []string, live, want []any) string {
	for _, w := range want {
		key := entryKey(w, keys)
		entryPath := fmt.Sprintf("%s[%s]", path, key)
		i := slices.IndexFunc(live, func(l any) bool { return entryKey(l, keys) == key })
		if i < 0 {
			return entryPath
		}
		if drift := compareValues(entryPath, live[i], w); drift != "" {
			return drift
		}
	}
	return ""
}

func entryKey(entry any, keys []string) string {
	fields, _ := entry.(map[string]any)
	var parts []string
	for _, key := range keys {
		parts = append(parts, fmt.Sprint(fields[key]))
	}
	return strings.Join(parts, ",")
}

func compareExact(path string, live, want any) string {
	if reflect.DeepEqual(live, want) {
		return ""
	}
	return path
}

// compareScalars compares resource quantities numerically, and all other values literally.
func compareScalars(path string, live, want any) string {
	if live == want || isQuantityPath(path) && isSameQuantity(live, want) {
		return ""
	}
	switch want.(type) {
	case bool, int64, float64:
		return fmt.Sprintf("%s is %v, not %v", path, live, want)
	}
	return path
}

var quantityPathPattern = regexp.MustCompile(`\.(requests|limits)[.\[]|\.divisor$`)

func isQuantityPath(path string) bool { return quantityPathPattern.MatchString(path) }

func isSameQuantity(live, want any) bool {
	a, errA := resource.ParseQuantity(fmt.Sprint(live))
	b, errB := resource.ParseQuantity(fmt.Sprint(want))
	return errA == nil && errB == nil && a.Cmp(b) == 0
}

var indexPattern = regexp.MustCompile(`\[[^\]]*\]`)

// stripIndexes removes all "[...]" parts from a path.
func stripIndexes(path string) string { return indexPattern.ReplaceAllString(path, "") }

// joinPath appends a field to a path. A field that contains a dot or a slash, such as a label key, is put in brackets.
func joinPath(path, field string) string {
	switch {
	case path == "":
		return field
	case strings.ContainsAny(field, "./"):
		return path + "[" + field + "]"
	}
	return path + "." + field
}

func hasField(m map[string]any, field string) bool { return m[field] != nil }

func sortedKeys(m map[string]any) []string { return slices.Sorted(maps.Keys(m)) }
