package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

// Large values fill a database fastest. Each put is retried until fillRetryTimeout, because etcd times out some puts
// when the disk is saturated.
const (
	fillValueBytes   = 1 << 20
	fillWriters      = 3
	fillRetryTimeout = time.Minute
)

// fill writes mib incompressible values of 1 MiB, each under a separate key.
func fill(ctx context.Context, t target, mib int) error {
	c, err := t.connect()
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	var group errgroup.Group
	group.SetLimit(fillWriters)
	for n := range mib {
		group.Go(func() error { return putRandomValue(ctx, c, n) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	fmt.Printf("filled %d MiB\n", mib)
	return nil
}

func putRandomValue(ctx context.Context, c *clientv3.Client, n int) error {
	var seed [32]byte
	seed[0], seed[1] = byte(n), byte(n>>8)
	value := make([]byte, fillValueBytes)
	_, _ = rand.NewChaCha8(seed).Read(value)
	return putWithRetries(ctx, c, fmt.Sprintf("fill/%d", n), string(value), fillRetryTimeout)
}
