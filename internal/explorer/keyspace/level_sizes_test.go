package keyspace

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// checkSizes verifies that the pages of a level count exactly the sorted keys, whose values all have valueBytes.
func checkSizes(t *testing.T, c *Client, page Page, keys []string, valueBytes int) {
	t.Helper()
	got, want := map[Row]SizedRow{}, map[Row]int{}
	for _, key := range keys {
		if relative, ok := strings.CutPrefix(key, page.Prefix); ok {
			name, _, isFolder := strings.Cut(relative, "/")
			want[Row{name, isFolder}]++
		}
	}
	rows := 0
	for more := true; more; more = page.From != "" {
		sizes, err := c.MeasureLevel(t.Context(), page)
		must(t, err)
		for _, row := range sizes.Rows {
			row.Value = ""
			got[row.Row] = row
		}
		page.From, rows = sizes.Next, rows+len(sizes.Rows)
	}
	for row, count := range want {
		if rows != len(want) || got[row] != (SizedRow{Row: row, Keys: count, ValueBytes: count * valueBytes}) {
			t.Fatalf("%q has %d of %d rows, and %q is %+v, want %d keys", page.Prefix, rows, len(want), row.Name, got[row], count)
		}
	}
}

// TestMeasuringIsBounded counts the bytes that etcd sends for levels with many keys or large values.
func TestMeasuringIsBounded(t *testing.T) {
	if testing.Short() {
		t.Skip("writes 50 MB")
	}
	t.Parallel()
	_, etcd, _ := startCluster(t, "a")
	var puts []clientv3.Op
	for i := range 30_000 {
		puts = append(puts, clientv3.OpPut(fmt.Sprintf("a/many/%05d", i), strings.Repeat("v", 200)))
	}
	for batch := range slices.Chunk(puts, 125) {
		_, err := etcd.Txn(t.Context()).Then(batch...).Commit()
		must(t, err)
	}
	putKey(t, etcd, "a/next", "1")
	for i := range 44 {
		putKey(t, etcd, fmt.Sprintf("b/large/%02d", i), strings.Repeat("v", 1<<20))
	}
	for _, test := range []struct {
		prefix               string
		maxRows              int
		partial, next, cheap bool
		maxBytes             int64
	}{
		{"a/", 2, true, false, true, 2 << 20},
		{"a/many/", 100, false, true, true, 2 << 20},
		{"b/", 1, true, false, false, 12 << 20},
		{"b/large/", 8, false, true, false, 12 << 20},
	} {
		for _, noStreaming := range []bool{false, true} {
			var received atomic.Int64
			c, err := Open(WithMeter(t.Context(), func(n int) error { received.Add(int64(n)); return nil }), Target{Endpoints: etcd.Endpoints()})
			must(t, err)
			c.members[0].noStreaming.Store(noStreaming)
			got, err := c.MeasureLevel(t.Context(), Page{Prefix: test.prefix, Limit: 100})
			c.Close()
			must(t, err)
			t.Logf("%s, noStreaming %t: received %d bytes", test.prefix, noStreaming, received.Load())
			if len(got.Rows) > test.maxRows || got.Rows[0].Partial != test.partial || (got.Next != "") != test.next ||
				got.Cheap != test.cheap || received.Load() > test.maxBytes {
				t.Errorf("%+v: got %+v", test, got)
			}
		}
	}
}
