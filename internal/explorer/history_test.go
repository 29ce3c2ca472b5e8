package explorer

import (
	"fmt"
	"strings"
	"testing"
)

// A key's values are told from the last one back, as far as etcd has them and as many as are shown.
func TestHistory(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	revisions := map[string]int64{}
	for _, value := range []string{"1", "2", "3", "4"} {
		revisions[value] = putKey(t, etcd, "a", value)
	}
	want := func(revision int64, values string, compacted bool) {
		t.Helper()
		h := get[History](b, "history", "key", "a", "revision", fmt.Sprint(revision))
		var got []string
		for _, v := range h.Values {
			got = append(got, v.Text)
		}
		if strings.Join(got, " ") != values || h.Compacted != compacted || h.More {
			t.Errorf("up to revision %d it is %+v, want %s", revision, h, values)
		}
	}
	want(0, "4 3 2 1", false)
	want(revisions["3"], "3 2 1", false)
	_, err := etcd.Compact(t.Context(), revisions["3"])
	must(t, err)
	want(0, "4 3", true)
	if e := b.refused("GET", at("history", "key", "a", "revision", fmt.Sprint(revisions["1"])), nil); e.Code != Compacted {
		t.Errorf("from a compacted revision on: %v", e)
	}
	for range maxHistory {
		putKey(t, etcd, "a", "later")
	}
	if h := get[History](b, "history", "key", "a"); len(h.Values) != maxHistory || !h.More {
		t.Errorf("of many values %d are shown; more: %t", len(h.Values), h.More)
	}
}

// What is told about a value is short, whatever the value says of itself. A history has fifty of them.
func TestHistoryOfLongTypeNames(t *testing.T) {
	t.Parallel()
	b, etcd := browse(t)
	for _, length := range []int{maxShown / 4, maxShown / 2} { // shown, and too large for that
		putKey(t, etcd, "a", fmt.Sprintf(`{"apiVersion":%[1]q,"kind":%[1]q}`, strings.Repeat("<", length)))
	}
	for _, v := range get[History](b, "history", "key", "a").Values {
		if n := len(v.APIVersion + v.Kind + v.Note + v.Refusal); n > 16<<10 {
			t.Errorf("a value of %d bytes is described in %d", v.Size, n)
		}
	}
}
