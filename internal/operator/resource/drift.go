package resource

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Drift lists the built fields in which a live object differs from the desired one.
type Drift []Difference

// Difference is one field of a Drift.
type Difference struct {
	Path       string
	Live, Want any
}

// FindDrift compares the fields that want has. Fields that the API server or other managers added are not drift. A
// field that is no longer built shows up as a difference in the applied-hash annotation.
//
// FindDrift need not predict the result of an apply. A difference that remains afterwards is recorded; see IsAdmitted.
func FindDrift(live, want Object) Drift {
	built := builtFields(want)
	delete(nestedMap(built, "spec"), "volumeClaimTemplates") // No apply can change them. See DiffPVCTemplate.
	return compareValues("", builtFields(live), built)
}

// String describes the first difference, or returns "" if there is none. It quotes no string that Quorate built,
// because it is used in Events and environment variables may hold secrets.
func (d Drift) String() string {
	if len(d) == 0 {
		return ""
	}
	switch first := d[0]; first.Want.(type) {
	case bool, int64:
		if first.Live != nil {
			return fmt.Sprintf("%s is %.20s, not %v", first.Path, fmt.Sprint(first.Live), first.Want)
		}
	}
	return d[0].Path
}

func compareValues(path string, live, want any) (drift Drift) {
	switch want := want.(type) {
	case nil:
		return nil
	case map[string]any:
		// A selector is compared as a whole, because an additional entry changes its meaning.
		if have, ok := live.(map[string]any); ok && !strings.HasSuffix(strings.ToLower(path), "selector") {
			for _, field := range sortedKeys(want) {
				drift = append(drift, compareValues(joinPath(path, field), have[field], want[field])...)
			}
			return drift
		}
	case []any:
		if have, ok := live.([]any); ok && len(want) > 0 && entryKey(want[0]) != "" {
			return compareEntries(path, have, want)
		}
	}
	if reflect.DeepEqual(live, want) {
		return nil
	}
	return Drift{{path, live, want}}
}

// compareEntries matches list entries by their keys. It ignores their order, and additional entries.
func compareEntries(path string, live, want []any) (drift Drift) {
	for _, entry := range want {
		key := entryKey(entry)
		var have any = live // A missing entry may have been renamed, so an edit of any other entry must change the drift.
		if i := slices.IndexFunc(live, func(l any) bool { return entryKey(l) == key }); i >= 0 {
			have = live[i]
		}
		drift = append(drift, compareValues(path+"["+key+"]", have, entry)...)
	}
	return drift
}

// entryKey returns the value that identifies a list entry, or "" if it has none.
func entryKey(entry any) string {
	fields := asMap(entry)
	key, _ := cmp.Or(fields["uid"], fields["mountPath"], fields["name"]).(string)
	return key
}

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
