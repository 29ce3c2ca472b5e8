package keyspace

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/test/realetcd"
)

// opened is a client of new members, and one of etcd's own.
func opened(t *testing.T, names ...string) (*Client, *clientv3.Client, []*realetcd.Member) {
	t.Helper()
	members := realetcd.Cluster(t, names...)
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.Client)
	}
	c, err := Open(t.Context(), Target{Endpoints: endpoints})
	must(t, err)
	t.Cleanup(c.Close)
	return c, c.whole, members
}

func putKey(t *testing.T, etcd *clientv3.Client, key, value string) int64 {
	t.Helper()
	answer, err := etcd.Put(t.Context(), key, value)
	must(t, err)
	return answer.Header.Revision
}

// names are hard to order, to cut and to count past.
var names = []string{"a", "b", "ab", "a!", "a0", "\x00", "\xff", "zz", "a-", "", "10", "9", "\xff\xff", "/"}

func randomKeys(r *rand.Rand) []string {
	var keys []string
	for range 1 + r.IntN(120) {
		parts := make([]string, 1+r.IntN(4))
		for i := range parts {
			parts[i] = names[r.IntN(len(names))] + names[r.IntN(len(names))]
		}
		if key := strings.Join(parts, "/"); key != "" {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// levelsOf is what a tree of keys looks like: the rows of each folder, which end with "/" if they are folders.
func levelsOf(keys []string) map[string][]string {
	levels := map[string][]string{"": nil}
	for _, key := range keys {
		for at, rest := "", key; ; {
			name, below, isFolder := strings.Cut(rest, "/")
			if isFolder {
				name += "/"
			}
			if rows := levels[at]; len(rows) == 0 || rows[len(rows)-1] != name {
				levels[at] = append(rows, name)
			}
			if !isFolder {
				break
			}
			at, rest = at+name, below
		}
	}
	return levels
}

// shown is a level, page by page.
func shown(t *testing.T, c *Client, prefix string, limit int) []string {
	t.Helper()
	var rows []string
	for page := (Page{Prefix: prefix, Limit: limit}); ; {
		after, err := c.Level(t.Context(), page, func(r Row) {
			if r.Folder {
				r.Name += "/"
			}
			rows = append(rows, r.Name)
		})
		if err != nil {
			t.Fatalf("%q from %q: %v", prefix, page.From, err)
		}
		if after.From == "" {
			return rows
		}
		page = after
	}
}

// Every level of random trees is what reading all keys gives, also from members that cannot stream.
func TestLevels(t *testing.T) {
	t.Parallel()
	c, _, _ := opened(t, "a")
	trees := uint64(60)
	if testing.Short() {
		trees = 4
	}
	agreeOnTrees(t, c, trees, false, true)
}

// agreeOnTrees compares each level of random trees, as a member gives them that streams, or that counts.
func agreeOnTrees(t *testing.T, c *Client, trees uint64, ways ...bool) {
	t.Helper()
	etcd := c.whole
	for seed := range trees {
		r := rand.New(rand.NewPCG(seed, 0))
		if _, err := etcd.Delete(t.Context(), first, clientv3.WithFromKey()); err != nil {
			t.Fatal(err)
		}
		keys := randomKeys(r)
		for _, key := range keys {
			putKey(t, etcd, key, "x")
		}
		for _, counts := range ways {
			c.members[0].counts.Store(counts)
			for prefix, want := range levelsOf(keys) {
				if got := shown(t, c, prefix, 1+r.IntN(7)); !slices.Equal(got, want) {
					t.Fatalf("seed %d, counts %t, %q:\n got %q\nwant %q\nkeys %q", seed, counts, prefix, got, want, keys)
				}
			}
			found(t, c, "", names[r.IntN(len(names))], keys)
		}
	}
}

// found checks a search against looking at all keys.
func found(t *testing.T, c *Client, prefix, text string, keys []string) {
	t.Helper()
	var got, want []string
	seen := 0
	must(t, c.Search(t.Context(), prefix, text, func(f Found) { got, seen = append(got, f.Keys...), f.Seen }))
	for _, key := range keys {
		if strings.Contains(key, text) {
			want = append(want, key)
		}
	}
	if !slices.Equal(got, want) || seen != len(keys) {
		t.Fatalf("search for %q:\n got %q, %d keys seen\nwant %q of %d", text, got, seen, want, len(keys))
	}
}

// What is shown stays as it was while others write, until etcd has it no longer.
func TestPagesAreOfOneRevision(t *testing.T) {
	t.Parallel()
	c, etcd, _ := opened(t, "a")
	put := func(key string) int64 { return putKey(t, etcd, key, "x") }
	for i := range 10 {
		put(fmt.Sprintf("k/%d", 2*i))
	}
	var rows []string
	see := func(r Row) { rows = append(rows, r.Name) }
	page, err := c.Level(t.Context(), Page{Prefix: "k/", Limit: 3}, see)
	if err != nil || page.Revision == 0 {
		t.Fatal(page, err)
	}
	revision := put("k/5")
	if page, err = c.Level(t.Context(), page, see); err != nil || page.Revision >= revision {
		t.Fatal(page, err)
	}
	revision = put("k/7") // behind what was shown
	if _, err := etcd.Compact(t.Context(), revision); err != nil {
		t.Fatal(err)
	}
	page.Limit = 100
	page, err = c.Level(t.Context(), page, see)
	if want := "0 10 12 14 16 18 2 4 5 6 7 8"; err != nil || strings.Join(rows, " ") != want || page.Revision != revision || page.From != "" {
		t.Errorf("rows %q, want %s; %+v, %v", rows, want, page, err)
	}
}

// A folder with a million keys opens as fast as any other, at its beginning and in its middle, also from a member that counts.
func TestMillionSiblings(t *testing.T) {
	if testing.Short() {
		t.Skip("writes a million keys")
	}
	t.Parallel()
	const million, together = 1_000_000, 125
	c, etcd, _ := opened(t, "a")
	key := func(i int) string { return fmt.Sprintf("k/%06d", i) }
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(16)
	for from := 0; from < million; from += together {
		group.Go(func() error {
			var puts []clientv3.Op
			for i := range together {
				puts = append(puts, clientv3.OpPut(key(from+i), ""))
			}
			_, err := etcd.Txn(ctx).Then(puts...).Commit()
			return err
		})
	}
	must(t, group.Wait())
	// To tell what has happened since, etcd would read all of it.
	soon, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	if err := c.Watch(soon, "none/", 1, func([]Event) {}); !errors.Is(err, ErrCompacted) {
		t.Errorf("a watch from long ago on: %v", err)
	}
	for _, counts := range []bool{false, true} {
		c.members[0].counts.Store(counts)
		for _, at := range []int{0, million / 2, million - 50} {
			var rows []string
			after, err := c.Level(t.Context(), Page{Prefix: "k/", From: key(at), Limit: 100}, func(r Row) { rows = append(rows, "k/"+r.Name) })
			last := min(at+100, million)
			if err != nil || len(rows) != last-at || rows[0] != key(at) || rows[len(rows)-1] != key(last-1) || (after.From == "") != (last == million) {
				t.Errorf("counts %t, from %d: %d rows, %+v, %v", counts, at, len(rows), after, err)
			}
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
