package explorer

import (
	"fmt"
	"strings"
	"testing"
)

// TestHistory verifies that a key's values are listed newest first, up to the compacted revision or maxHistoryValues.
func TestHistory(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	revisions := map[string]int64{}
	for _, value := range []string{"1", "2", "3", "4"} {
		revisions[value] = putKey(t, etcd, "a", value)
	}
	checkHistory := func(revision int64, values string, compacted bool) {
		t.Helper()
		h := getJSON[History](b, "history", "key", "a", "revision", fmt.Sprint(revision))
		var got []string
		for _, v := range h.Values {
			got = append(got, v.Text)
		}
		if strings.Join(got, " ") != values || h.Compacted != compacted || h.More {
			t.Errorf("up to revision %d it is %+v, want %s", revision, h, values)
		}
	}
	checkHistory(0, "4 3 2 1", false)
	checkHistory(revisions["3"], "3 2 1", false)
	_, err := etcd.Compact(t.Context(), revisions["3"])
	must(t, err)
	checkHistory(0, "4 3", true)
	if e := b.requireError("GET", apiPath("history", "key", "a", "revision", fmt.Sprint(revisions["1"])), nil); e.Code != CodeCompacted {
		t.Errorf("from a compacted revision on: %v", e)
	}
	for range maxHistoryValues {
		putKey(t, etcd, "a", "later")
	}
	if h := getJSON[History](b, "history", "key", "a"); len(h.Values) != maxHistoryValues || !h.More {
		t.Errorf("of many values %d are shown; more: %t", len(h.Values), h.More)
	}
}

// TestHistoryOfLongTypeNames verifies that the metadata of a value is truncated even if its apiVersion and kind are
// huge. A history contains up to fifty values.
func TestHistoryOfLongTypeNames(t *testing.T) {
	t.Parallel()
	b, etcd := startExplorer(t)
	for _, length := range []int{maxDisplayBytes / 4, maxDisplayBytes / 2} { // The first value can be displayed; the second is too large.
		putKey(t, etcd, "a", fmt.Sprintf(`{"apiVersion":%[1]q,"kind":%[1]q}`, strings.Repeat("<", length)))
	}
	for _, v := range getJSON[History](b, "history", "key", "a").Values {
		if n := len(v.APIVersion + v.Kind + v.Note + v.ReadOnlyReason); n > 16<<10 {
			t.Errorf("a value of %d bytes is described in %d", v.Size, n)
		}
	}
}
