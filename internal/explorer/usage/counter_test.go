package usage

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func summarize(prefix string, valueBytes map[string]int) Summary {
	c := NewCounter(prefix)
	for i, key := range slices.Sorted(maps.Keys(valueBytes)) {
		c.Add(key, valueBytes[key], int64(valueBytes[key]))
		if i%5000 == 0 {
			c.Summary() // A progress report must not change the result.
		}
	}
	return c.Summary()
}

// TestSumsAreExact compares a Summary of far more entries than it keeps with a count that keeps all.
func TestSumsAreExact(t *testing.T) {
	r, values := rand.New(rand.NewPCG(1, 2)), map[string]int{}
	for range 30_000 {
		key := "p"
		for range r.IntN(14) {
			key += string("ab!0//"[r.IntN(6)])
		}
		values[key] = r.IntN(1 << r.IntN(16))
	}
	type id struct {
		path   string
		folder bool
	}
	want, total := map[id]Sum{}, Sum{}
	for key, size := range values {
		bytes := int64(len(key) + size)
		want[id{key, false}], total = Sum{1, bytes}, Sum{total.Keys + 1, total.Bytes + bytes}
		for i := range key {
			if folder := (id{key[:i+1], true}); key[i] == '/' {
				want[folder] = Sum{want[folder].Keys + 1, want[folder].Bytes + bytes}
			}
		}
	}
	got := summarize("p", values)
	if got.Sum != total || len(got.Entries) > maxEntriesByBytes+maxEntriesByKeys+maxDepth {
		t.Fatalf("got %+v in %d entries, want %+v", got.Sum, len(got.Entries), total)
	}
	for _, e := range got.Entries {
		if e.Sum != want[id{e.Path, e.Folder}] {
			t.Fatalf("got %+v, want %+v", e, want[id{e.Path, e.Folder}])
		}
		delete(want, id{e.Path, e.Folder})
		for i := range e.Path {
			if _, missing := want[id{e.Path[:i+1], true}]; missing {
				t.Fatalf("%+v is listed without its parent", e)
			}
		}
	}
	for omitted, sum := range want {
		if sum.Bytes > got.Entries[maxEntriesByBytes-1].Bytes {
			t.Fatalf("%+v is omitted with %+v", omitted, sum)
		}
	}
	writes := slices.Sorted(maps.Values(values))
	for i := range maxRankedKeys {
		if got.MostRewritten[i].Writes != int64(writes[len(writes)-1-i]) {
			t.Errorf("rank %d of the rewritten keys is %+v", i, got.MostRewritten[i])
		}
	}
}

func TestKindsAndNamespaces(t *testing.T) {
	for key, want := range map[string]string{
		"/registry/pods/shop/web":                         "pods /registry/pods/ shop",
		"/registry/minions/a.example.com":                 "nodes /registry/minions/ (cluster-scoped)",
		"/registry/services/specs/shop/web":               "services /registry/services/specs/ shop",
		"/registry/services/endpoints/shop/web":           "endpoints /registry/services/endpoints/ shop",
		"/registry/cert-manager.io/certificates/shop/web": "certificates.cert-manager.io /registry/cert-manager.io/certificates/ shop",
		"/registry/cert-manager.io/clusterissuers/ca":     "clusterissuers.cert-manager.io /registry/cert-manager.io/clusterissuers/ (cluster-scoped)",
		"/openshift.io/routes/shop/web":                   "routes /openshift.io/routes/ shop",
		"/registry/health":                                "",
		"shop/orders/1":                                   "",
	} {
		got := ""
		if s := summarize("", map[string]int{key: 1}); len(s.Kinds) > 0 {
			got = s.Kinds[0].Name + " " + s.Kinds[0].Path + " " + s.Namespaces[0].Name
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
}

func TestHostileKeys(t *testing.T) {
	values := map[string]int{strings.Repeat("/", 1<<20): 0, "\x1b[2J\\\xff\u202eé": 1000}
	for i := range 2 * maxGroups {
		values[fmt.Sprintf("/registry/pods/%d/a", i)] = 0
	}
	s := summarize("", values)
	if e := s.Largest[0]; e.Bytes != 1<<20 || !e.Truncated || len(e.Path) != maxPathBytes || e.Depth != maxDepth {
		t.Errorf("the long key is listed as %.600v", e)
	}
	if got, want := s.Largest[1].Path, `\x1b[2J\\\xff\xe2\x80\xaeé`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if last := s.Namespaces[len(s.Namespaces)-1]; last.Name != Other || last.Keys != 2*maxGroups-maxListedGroups {
		t.Errorf("the last of %d namespaces is %+v", len(s.Namespaces), last)
	}
}
