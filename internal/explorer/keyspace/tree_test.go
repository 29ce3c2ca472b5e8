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

// startCluster runs an etcd cluster, and returns a Client, a plain etcd client and the members.
func startCluster(t *testing.T, names ...string) (*Client, *clientv3.Client, []*realetcd.Member) {
	t.Helper()
	members := realetcd.StartCluster(t, names...)
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.ClientURL)
	}
	c, err := Open(t.Context(), Target{Endpoints: endpoints})
	must(t, err)
	t.Cleanup(c.Close)
	return c, c.clusterClient, members
}

func putKey(t *testing.T, etcd *clientv3.Client, key, value string) int64 {
	t.Helper()
	resp, err := etcd.Put(t.Context(), key, value)
	must(t, err)
	return resp.Header.Revision
}

// edgeCaseNames are key segments that are difficult to sort, split and increment.
var edgeCaseNames = []string{"a", "b", "ab", "a!", "a0", "\x00", "\xff", "zz", "a-", "", "10", "9", "\xff\xff", "/"}

func randomKeys(r *rand.Rand) []string {
	var keys []string
	for range 1 + r.IntN(120) {
		parts := make([]string, 1+r.IntN(4))
		for i := range parts {
			parts[i] = edgeCaseNames[r.IntN(len(edgeCaseNames))] + edgeCaseNames[r.IntN(len(edgeCaseNames))]
		}
		if key := strings.Join(parts, "/"); key != "" {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// expectedLevels maps each folder of the sorted keys to its rows. Rows that are folders end with "/".
func expectedLevels(keys []string) map[string][]string {
	levels := map[string][]string{"": nil}
	for _, key := range keys {
		for prefix, rest := "", key; ; {
			name, suffix, isFolder := strings.Cut(rest, "/")
			if isFolder {
				name += "/"
			}
			if rows := levels[prefix]; len(rows) == 0 || rows[len(rows)-1] != name {
				levels[prefix] = append(rows, name)
			}
			if !isFolder {
				break
			}
			prefix, rest = prefix+name, suffix
		}
	}
	return levels
}

// listAllRows returns the rows of a level, read in pages of limit rows.
func listAllRows(t *testing.T, c *Client, prefix string, limit int) []string {
	t.Helper()
	var rows []string
	for page := (Page{Prefix: prefix, Limit: limit}); ; {
		nextPage, err := c.ListLevel(t.Context(), page, func(r Row) {
			if r.Folder {
				r.Name += "/"
			}
			rows = append(rows, r.Name)
		})
		if err != nil {
			t.Fatalf("%q from %q: %v", prefix, page.From, err)
		}
		if nextPage.From == "" {
			return rows
		}
		page = nextPage
	}
}

// TestLevels verifies that every level of random trees matches a full scan, with and without streaming.
func TestLevels(t *testing.T) {
	t.Parallel()
	c, _, _ := startCluster(t, "a")
	trees := uint64(60)
	if testing.Short() {
		trees = 4
	}
	checkRandomTrees(t, c, trees, false, true)
}

// checkRandomTrees checks each level of random trees, and a scan, once for each given value of member.noStreaming.
func checkRandomTrees(t *testing.T, c *Client, trees uint64, noStreamingModes ...bool) {
	t.Helper()
	etcd := c.clusterClient
	for seed := range trees {
		r := rand.New(rand.NewPCG(seed, 0))
		if _, err := etcd.Delete(t.Context(), minKey, clientv3.WithFromKey()); err != nil {
			t.Fatal(err)
		}
		keys := randomKeys(r)
		for _, key := range keys {
			putKey(t, etcd, key, "x")
		}
		for _, noStreaming := range noStreamingModes {
			c.members[0].noStreaming.Store(noStreaming)
			for prefix, want := range expectedLevels(keys) {
				if got := listAllRows(t, c, prefix, 1+r.IntN(7)); !slices.Equal(got, want) {
					t.Fatalf("seed %d, noStreaming %t, %q:\n got %q\nwant %q\nkeys %q", seed, noStreaming, prefix, got, want, keys)
				}
			}
			checkScan(t, c, keys)
			checkSizes(t, c, Page{Limit: 3}, keys, len("x"))
		}
	}
}

// checkScan verifies that Scan returns exactly keys, with and without values.
func checkScan(t *testing.T, c *Client, keys []string) {
	t.Helper()
	for _, withValues := range []bool{false, true} {
		if got := scanKeys(t, c, ScanOptions{Values: withValues}); !slices.Equal(got, keys) {
			t.Fatalf("values %t: got %d keys, want %d:\n%.2000s", withValues, len(got), len(keys), fmt.Sprintf("%q", got))
		}
	}
}

func scanKeys(t *testing.T, c *Client, options ScanOptions) (keys []string) {
	t.Helper()
	_, err := c.Scan(t.Context(), options, func(batch []KeyValue, _ int64) error {
		for _, kv := range batch {
			keys = append(keys, kv.Key)
		}
		return nil
	})
	must(t, err)
	return keys
}

// TestPagesAreOfOneRevision verifies that later pages ignore concurrent writes until their revision is compacted.
func TestPagesAreOfOneRevision(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	put := func(key string) int64 { return putKey(t, etcd, key, "x") }
	for i := range 10 {
		put(fmt.Sprintf("k/%d", 2*i))
	}
	var rows []string
	onRow := func(r Row) { rows = append(rows, r.Name) }
	page, err := c.ListLevel(t.Context(), Page{Prefix: "k/", Limit: 3}, onRow)
	if err != nil || page.Revision == 0 {
		t.Fatal(page, err)
	}
	revision := put("k/5")
	if page, err = c.ListLevel(t.Context(), page, onRow); err != nil || page.Revision >= revision {
		t.Fatal(page, err)
	}
	revision = put("k/7") // This key sorts after the rows listed so far.
	if _, err := etcd.Compact(t.Context(), revision); err != nil {
		t.Fatal(err)
	}
	page.Limit = 100
	page, err = c.ListLevel(t.Context(), page, onRow)
	if want := "0 10 12 14 16 18 2 4 5 6 7 8"; err != nil || strings.Join(rows, " ") != want || page.Revision != revision || page.From != "" {
		t.Errorf("rows %q, want %s; %+v, %v", rows, want, page, err)
	}
}

// TestMillionSiblings verifies that a folder with a million keys can be listed at its start, middle and end, with and
// without streaming.
func TestMillionSiblings(t *testing.T) {
	if testing.Short() {
		t.Skip("writes a million keys")
	}
	t.Parallel()
	const million, batchSize = 1_000_000, 125
	c, etcd, _ := startCluster(t, "a")
	key := func(i int) string { return fmt.Sprintf("k/%06d", i) }
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(16)
	for from := 0; from < million; from += batchSize {
		group.Go(func() error {
			var puts []clientv3.Op
			for i := range batchSize {
				puts = append(puts, clientv3.OpPut(key(from+i), ""))
			}
			_, err := etcd.Txn(ctx).Then(puts...).Commit()
			return err
		})
	}
	must(t, group.Wait())
	// A watch from revision 1 must be rejected, because etcd would read all these writes to catch up.
	watchCtx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	if err := c.Watch(watchCtx, "none/", 1, func([]Event) {}); !errors.Is(err, ErrCompacted) {
		t.Errorf("a watch from an old revision: %v", err)
	}
	for _, noStreaming := range []bool{false, true} {
		c.members[0].noStreaming.Store(noStreaming)
		for _, start := range []int{0, million / 2, million - 50} {
			var rows []string
			nextPage, err := c.ListLevel(t.Context(), Page{Prefix: "k/", From: key(start), Limit: 100}, func(r Row) { rows = append(rows, "k/"+r.Name) })
			last := min(start+100, million)
			if err != nil || len(rows) != last-start || rows[0] != key(start) || rows[len(rows)-1] != key(last-1) || (nextPage.From == "") != (last == million) {
				t.Errorf("noStreaming %t, from %d: %d rows, %+v, %v", noStreaming, start, len(rows), nextPage, err)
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
