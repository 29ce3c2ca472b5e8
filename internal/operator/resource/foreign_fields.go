package resource

import (
	"encoding/json"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// FieldManager owns every field that Quorate applies.
const FieldManager = "quorate"

// defaulted are the fields of a pod spec that the API server fills in where nobody does.
var defaulted = []string{"dnsPolicy", "restartPolicy", "schedulerName", "serviceAccount"}

// Foreign lists what the pod spec in a StatefulSet has and was not built: containers, volumes and whole
// fields. Drift leaves these alone, as an apply does. Each is a path below the pod spec, as managed fields
// have it.
func Foreign(live, want *appsv1.StatefulSet) (found [][]string) {
	have, built := podSpecIn(live), podSpecIn(want)
	for _, field := range sortedKeys(have) {
		entries, _ := have[field].([]any)
		switch {
		case slices.Contains(defaulted, field):
		case !has(built, field):
			found = append(found, []string{"f:" + field})
		case field == "containers" || field == "volumes":
			ours, _ := built[field].([]any)
			for _, entry := range entries {
				key := entryKey(entry, []string{"name"})
				if !slices.ContainsFunc(ours, func(o any) bool { return entryKey(o, []string{"name"}) == key }) {
					found = append(found, []string{"f:" + field, `k:{"name":"` + key + `"}`})
				}
			}
		}
	}
	return found
}

// AddedByOthers are the parts that are Foreign and that somebody else than Quorate has put there, as the
// managed fields of the live StatefulSet tell. What an admission webhook adds to a write of ours belongs to
// nobody else, and stays: it would be added again.
func AddedByOthers(live, want *appsv1.StatefulSet) [][]string {
	return slices.DeleteFunc(Foreign(live, want), func(part []string) bool {
		return !slices.ContainsFunc(live.ManagedFields, func(by metav1.ManagedFieldsEntry) bool {
			return by.Manager != FieldManager && by.FieldsV1 != nil && owns(by.FieldsV1.GetRawBytes(), part)
		})
	})
}

func owns(fields []byte, part []string) bool {
	var at map[string]any
	if err := json.Unmarshal(fields, &at); err != nil {
		return false
	}
	for _, field := range append([]string{"f:spec", "f:template", "f:spec"}, part...) {
		at = child(at, field)
	}
	return at != nil
}

func podSpecIn(set *appsv1.StatefulSet) map[string]any {
	return child(child(child(decided(set), "spec"), "template"), "spec")
}
