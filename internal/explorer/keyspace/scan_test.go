package keyspace

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// requestCounter counts the range requests of a client.
type requestCounter struct {
	clientv3.KV
	requests int
}

func (r *requestCounter) Get(ctx context.Context, key string, opts ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	r.requests++
	return r.KV.Get(ctx, key, opts...)
}

func (r *requestCounter) GetStream(ctx context.Context, key string, opts ...clientv3.OpOption) (clientv3.GetStreamChan, error) {
	r.requests++
	return r.KV.GetStream(ctx, key, opts...)
}

// TestScanRoundTrips verifies that a small scan needs few requests, because they determine its duration on a slow link.
func TestScanRoundTrips(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	keys := registryKeys(1000)
	for batch := range slices.Chunk(keys, 100) {
		var puts []clientv3.Op
		for _, key := range batch {
			puts = append(puts, clientv3.OpPut(key, "x"))
		}
		_, err := etcd.Txn(t.Context()).Then(puts...).Commit()
		must(t, err)
	}
	counter := &requestCounter{KV: c.members[0].KV}
	c.members[0].KV = counter
	for _, test := range []struct {
		noStreaming, values bool
		maxRequests         int
	}{{false, false, 3}, {true, false, 3}, {false, true, 3}, {true, true, 12}} {
		c.members[0].noStreaming.Store(test.noStreaming)
		counter.requests = 0
		if got := scanKeys(t, c, ScanOptions{Values: test.values}); !slices.Equal(got, keys) || counter.requests > test.maxRequests {
			t.Errorf("%+v: %d keys in %d requests", test, len(got), counter.requests)
		}
	}
}

func TestScanPausesForLoadNotLatency(t *testing.T) {
	p := pacer{fastest: requestTimeout}
	for _, step := range []struct {
		keys          int
		elapsed, want time.Duration
	}{{0, 50, 0}, {1000, 150, 0}, {smallScanKeys, 50, 0}, {1000, 60, 10 * scanPauseFactor}} {
		if got := p.pauseAfter(step.keys, step.elapsed); got != step.want {
			t.Errorf("%+v: got %v", step, got)
		}
	}
}

// TestScanIsOfOneRevision writes a key during a scan, and optionally compacts the scan's revision.
func TestScanIsOfOneRevision(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	for prefix, test := range map[string]struct {
		compact, survive bool
		values           string
		err              error
	}{"a/": {false, false, "12", nil}, "b/": {true, false, "1", ErrCompacted}, "c/": {true, true, "13", nil}} {
		putKey(t, etcd, prefix, "1")
		putKey(t, etcd, prefix+"k", "2")
		values := ""
		_, err := c.Scan(t.Context(), ScanOptions{Prefix: prefix, Values: true, SurviveCompaction: test.survive}, func(batch []KeyValue, _ int64) (err error) {
			values += batch[0].Value
			if revision := putKey(t, etcd, prefix+"k", "3"); test.compact {
				_, err = etcd.Compact(t.Context(), revision)
			}
			return err
		})
		if values != test.values || !errors.Is(err, test.err) {
			t.Errorf("%+v: got %q, %v", test, values, err)
		}
	}
}

// TestValuesExceedOneResponse verifies that reads of many values adapt to the response limit of the shared explorer.
func TestValuesExceedOneResponse(t *testing.T) {
	t.Parallel()
	_, etcd, _ := startCluster(t, "a")
	var keys []string
	for i := range 10 {
		keys = append(keys, fmt.Sprint(i))
		putKey(t, etcd, keys[i], strings.Repeat("v", maxMeteredResponseBytes/10+1))
	}
	c, err := Open(WithMeter(t.Context(), func(int) error { return nil }), Target{Endpoints: etcd.Endpoints()})
	must(t, err)
	defer c.Close()
	checkScan(t, c, keys)
	var got []string
	must(t, c.GetEach(t.Context(), keys, func(kv KeyValue) error { got = append(got, kv.Key); return nil }))
	if !slices.Equal(got, keys) {
		t.Errorf("GetEach returned %q", got)
	}
}

// TestLargeValuesAfterSmallOnes verifies that no batch is too large for a slow link, as with Helm's Secrets after Roles.
func TestLargeValuesAfterSmallOnes(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	var keys []string
	for i := range 30 {
		keys = append(keys, fmt.Sprintf("%02d", i))
		putKey(t, etcd, keys[i], strings.Repeat("v", min(1, i/minBatchKeys)*500_000))
	}
	for _, noStreaming := range []bool{false, true} {
		c.members[0].noStreaming.Store(noStreaming)
		var got []string
		_, err := c.Scan(t.Context(), ScanOptions{Values: true}, func(batch []KeyValue, _ int64) error {
			size := 0
			for _, kv := range batch {
				got, size = append(got, kv.Key), size+len(kv.Value)
			}
			if size > maxBatchResponseBytes {
				return fmt.Errorf("a batch has %d bytes", size)
			}
			return nil
		})
		if err != nil || !slices.Equal(got, keys) {
			t.Errorf("noStreaming=%v: got %q, %v", noStreaming, got, err)
		}
	}
}

func TestCommitIsAllOrNothing(t *testing.T) {
	t.Parallel()
	c, etcd, _ := startCluster(t, "a")
	stale := putKey(t, etcd, "b", "1")
	putKey(t, etcd, "b", "2")
	for _, write := range []Write{{Key: "b"}, {Key: "b", Modified: stale}, {Key: "b", Modified: stale, Delete: true}} {
		_, err := c.Commit(t.Context(), []Write{{Key: "a"}, write})
		if conflict, ok := errors.AsType[*Conflict](err); !ok || conflict.Key != "b" {
			t.Errorf("%+v: got %v", write, err)
		}
	}
	checkScan(t, c, []string{"b"})
}
