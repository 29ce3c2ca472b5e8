package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer"
)

const (
	scanBaselineDuration = 10 * time.Second
	// scanDuration is the time after which a scan is stopped, to keep the benchmark short.
	scanDuration = 20 * time.Second
)

// measureScans measures how searches and usage scans delay writes. Only the first usage scan reads all keys.
func (c *explorerClient) measureScans(ctx context.Context, etcd *clientv3.Client, o options) error {
	var searchRatios, usageRatios, firstMillis []float64
	for round := range o.rounds {
		baseline, err := measurePutsDuring(ctx, etcd, scanBaselineDuration, func(ctx context.Context) error { <-ctx.Done(); return nil })
		if err != nil {
			return err
		}
		search, err := measurePutsDuring(ctx, etcd, scanDuration, func(ctx context.Context) error { return c.searchAll(ctx, o.explorerKeys) })
		if err != nil {
			return err
		}
		limit := scanDuration
		if round == 0 {
			limit = time.Hour
		}
		usage, err := measurePutsDuring(ctx, etcd, limit, func(ctx context.Context) error {
			first, err := c.scanUsage(ctx, o.explorerKeys)
			firstMillis = append(firstMillis, first.Seconds()*1000)
			return err
		})
		if err != nil {
			return err
		}
		printNote("writes: %s; during a search: %s; during a usage scan: %s", baseline, search, usage)
		searchRatios, usageRatios = append(searchRatios, search.millis(0.99)/baseline.millis(0.99)), append(usageRatios, usage.millis(0.99)/baseline.millis(0.99))
	}
	printResult("explorer.search.writes.p99.ratio", median(searchRatios), "", atMost(2))
	printResult("explorer.usage.first.ms", median(firstMillis), "ms", atMost(1000))
	printResult("explorer.usage.writes.p99.ratio", median(usageRatios), "", atMost(2))
	return nil
}

// searchAll searches for a text that no key contains, and fails unless at least keyCount keys were read.
func (c *explorerClient) searchAll(ctx context.Context, keyCount int) error {
	r, err := c.request(ctx, "search", map[string]string{"text": "nowhere"})
	if err != nil {
		return err
	}
	var last explorer.SearchLine
	if json.Unmarshal([]byte(r.lastLine), &last) != nil || !last.Done || last.KeysSeen < keyCount {
		return fmt.Errorf("the search ended with %.300s", r.lastLine)
	}
	return nil
}

// scanUsage returns the time until the first report, from which the page draws its first treemap.
func (c *explorerClient) scanUsage(ctx context.Context, keyCount int) (time.Duration, error) {
	start := time.Now()
	r, err := c.request(ctx, "usage", nil)
	var first, last explorer.UsageReport
	switch {
	case json.Unmarshal([]byte(r.firstLine), &first) != nil || len(first.Entries) == 0:
		return 0, fmt.Errorf("the usage scan began with %.300q: %s", r.firstLine, fmt.Sprint(err))
	case err != nil:
		return r.latency, err
	case json.Unmarshal([]byte(r.lastLine), &last) != nil || !last.Complete || last.Keys < int64(keyCount):
		return 0, fmt.Errorf("the usage scan ended with %.300s", r.lastLine)
	}
	printNote("a usage scan of %d keys with %d MiB takes %.1f s", last.Keys, last.Bytes>>20, time.Since(start).Seconds())
	return r.latency, nil
}

// putLatencies are sorted.
type putLatencies []time.Duration

func (w putLatencies) millis(fraction float64) float64 {
	return quantile(w, fraction).Seconds() * 1000
}

func (w putLatencies) String() string {
	return fmt.Sprintf("p99 %.1f ms and at most %.0f ms of %d", w.millis(0.99), w.millis(1), len(w))
}

// measurePutsDuring writes every 5 ms while load runs. It stops load after limit.
func measurePutsDuring(ctx context.Context, etcd *clientv3.Client, limit time.Duration, load func(context.Context) error) (putLatencies, error) {
	loadCtx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	loadErr := make(chan error, 1)
	go func() { loadErr <- load(loadCtx) }()
	var latencies putLatencies
	for tick := time.Tick(5 * time.Millisecond); len(loadErr) == 0; <-tick {
		start := time.Now()
		if _, err := etcd.Put(ctx, "/registry/leases/all/lease-000001", "renewed"); err != nil && !errors.Is(err, rpctypes.ErrTimeout) {
			return nil, err
		}
		latencies = append(latencies, time.Since(start))
	}
	if err := <-loadErr; err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return nil, err
	}
	slices.Sort(latencies)
	return latencies, nil
}
