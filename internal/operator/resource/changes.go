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

// changes says in one clause how two inputs differ, field by field. It quotes
// values of etcd's own settings only: what is in env may be a secret.
func changes(have, want restartInputs) state.Changes {
	return differences("", fields(have), fields(want))
}

func fields(in restartInputs) map[string]any {
	content := map[string]any{}
	if err := json.Unmarshal(encode(in), &content); err != nil {
		panic(err) // it was just encoded
	}
	return content
}

// differences lists what differs below a path.
func differences(path string, have, want map[string]any) state.Changes {
	var found state.Changes
	for _, key := range union(have, want) {
		at := strings.TrimPrefix(path+"."+key, ".")
		a, b := have[key], want[key]
		if reflect.DeepEqual(a, b) {
			continue
		}
		// Which part of a pod's affinity differs says nothing to anybody.
		if inner := !strings.HasPrefix(at, "podTemplate."); inner && (asMap(a) != nil || asMap(b) != nil) {
			found = append(found, differences(at, asMap(a), asMap(b))...)
			continue
		}
		found = append(found, difference(at, a, b))
	}
	return found
}

func difference(at string, have, want any) state.Change {
	switch {
	case at == "quotaBytes":
		return state.Change{Field: "spec.etcd.quotaBackend", Detail: size(have) + " -> " + size(want)}
	case at == "plaintext":
		return state.Change{Field: "spec.tls.disabled"}
	case at == "version" || strings.HasPrefix(at, "etcd."):
		return state.Change{Field: state.Field("spec." + at), Detail: value(have) + " -> " + value(want)}
	default:
		return state.Change{Field: state.Field("spec." + at)}
	}
}

// maxValue is how much of a value is quoted.
const maxValue = 60

func value(v any) string {
	if v == nil {
		return "default"
	}
	text := fmt.Sprint(v)
	if number, ok := v.(float64); ok {
		text = fmt.Sprintf("%.0f", number)
	}
	if len(text) > maxValue {
		text = text[:maxValue] + "..."
	}
	return text
}

func size(v any) string {
	bytes, _ := v.(float64)
	return resource.NewQuantity(int64(bytes), resource.BinarySI).String()
}

func asMap(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}

func union(a, b map[string]any) []string {
	return sets.List(sets.KeySet(a).Union(sets.KeySet(b)))
}
