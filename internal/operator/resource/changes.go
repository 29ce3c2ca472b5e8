package resource

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// diffInputs returns the fields in which two inputs differ. It quotes values only for the version and for etcd
// settings, because environment variables may hold secrets.
func diffInputs(have, want restartInputs) state.Changes {
	return diffMaps("", inputsToMap(have), inputsToMap(want))
}

func inputsToMap(in restartInputs) map[string]any {
	content := map[string]any{}
	if err := json.Unmarshal(mustMarshal(in), &content); err != nil {
		panic(err) // Unreachable: the value was just encoded.
	}
	return content
}

// diffMaps recursively lists the differences between two JSON objects at path.
func diffMaps(path string, have, want map[string]any) state.Changes {
	var diff state.Changes
	for _, key := range sortedKeyUnion(have, want) {
		fieldPath := strings.TrimPrefix(path+"."+key, ".")
		a, b := have[key], want[key]
		if reflect.DeepEqual(a, b) {
			continue
		}
		// Report each podTemplate field as one change. The exact path within an affinity, for example, does not help users.
		if recurse := !strings.HasPrefix(fieldPath, "podTemplate."); recurse && (asMap(a) != nil || asMap(b) != nil) {
			diff = append(diff, diffMaps(fieldPath, asMap(a), asMap(b))...)
			continue
		}
		diff = append(diff, describeChange(fieldPath, a, b))
	}
	return diff
}

func describeChange(path string, have, want any) state.Change {
	switch {
	case path == "quotaBytes":
		return state.Change{Field: "spec.etcd.quotaBackend", Detail: formatSize(have) + " -> " + formatSize(want)}
	case path == "restart":
		return state.Change{Field: state.FieldRestart}
	case path == "version" || strings.HasPrefix(path, "etcd."):
		return state.Change{Field: state.Field("spec." + path), Detail: formatValue(have) + " -> " + formatValue(want)}
	default:
		return state.Change{Field: state.Field("spec." + path)}
	}
}

// maxQuotedBytes is the length at which a quoted value is truncated.
const maxQuotedBytes = 60

func formatValue(v any) string {
	if v == nil {
		return "default"
	}
	text := fmt.Sprint(v)
	if number, ok := v.(float64); ok {
		text = fmt.Sprintf("%.0f", number)
	}
	if len(text) > maxQuotedBytes {
		text = text[:maxQuotedBytes] + "..."
	}
	return text
}

func formatSize(v any) string {
	bytes, _ := v.(float64)
	return resource.NewQuantity(int64(bytes), resource.BinarySI).String()
}

func asMap(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}

func sortedKeyUnion(a, b map[string]any) []string {
	return sets.List(sets.KeySet(a).Union(sets.KeySet(b)))
}
