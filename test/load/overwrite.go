package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	overwritesPerSecond = 64
	overwrittenKeys     = 256
	overwritePatience   = time.Second
)

// overwrite writes 1 MiB per second, however slowly etcd answers, and prints the numbers of writes and of failed ones.
func overwrite(ctx context.Context, t target, durationText string) error {
	duration, err := time.ParseDuration(durationText)
	if err != nil {
		return err
	}
	c, err := t.connect()
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if err := putWithRetries(ctx, c, "overwrite/0", "", time.Minute); err != nil { // The first connection is not measured.
		return err
	}
	var wg sync.WaitGroup
	var failed atomic.Int64
	value, count, start := strings.Repeat("v", 1<<20/overwritesPerSecond), int(duration.Seconds()*overwritesPerSecond), time.Now()
	for n := 0; n < count && ctx.Err() == nil; n++ {
		time.Sleep(time.Until(start.Add(time.Duration(n) * time.Second / overwritesPerSecond)))
		wg.Go(func() {
			if err := putWithRetries(ctx, c, fmt.Sprint("overwrite/", n%overwrittenKeys), value, overwritePatience); err != nil && failed.Add(1) == 1 {
				fmt.Printf("first failure after %s: %v\n", time.Since(start).Round(time.Second), err)
			}
		})
	}
	wg.Wait()
	fmt.Printf("writes %d failed %d\n", count, failed.Load())
	return ctx.Err()
}

func putWithRetries(ctx context.Context, c *clientv3.Client, key, value string, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		_, err := c.Put(ctx, key, value)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("put %s: %w", key, err)
		case <-time.After(50 * time.Millisecond):
		}
	}
}
