package main

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

const (
	grownPrefix = "/registry/pods/"
	// growBatchKeys keeps a transaction below etcd's limits of 128 operations and 1.5 MiB.
	growBatchKeys = 100
	growWriters   = 8
	// retryTimeout outlasts a saturated disk, an election, and a stale address in CoreDNS.
	retryTimeout = 3 * time.Minute
)

func grownKey(n int) string { return fmt.Sprintf("%sns-%04d/pod-%08d", grownPrefix, n%2000, n) }

// grownValue returns 1 to 7 KiB of JSON that depend only on n. A third of its size is random, which no compression removes.
func grownValue(n int) string {
	var seed, digest [32]byte
	binary.LittleEndian.PutUint64(seed[:], uint64(n))
	random := rand.NewChaCha8(seed)
	size := 1<<10 + int(random.Uint64()%(6<<10))
	value := fmt.Appendf(make([]byte, 0, size+128), `{"kind":"Pod","name":"pod-%08d","containers":[`, n)
	for len(value) < size {
		_, _ = random.Read(digest[:])
		value = append(hex.AppendEncode(append(value, `{"ready":true,"image":"sha256:`...), digest[:]), `"},`...)
	}
	return string(append(value[:len(value)-1], "]}"...))
}

// grow continues after the keys of earlier successful calls until the database uses mib, and prints the number of keys.
func grow(ctx context.Context, t target, mib int) error {
	c, keys, err := connectAndCount(ctx, t)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	maintenance := etcdserverpb.NewMaintenanceClient(c.ActiveConnection())
	writers, ctx := errgroup.WithContext(ctx)
	writers.SetLimit(growWriters)
	for {
		var status *etcdserverpb.StatusResponse
		err = retry(ctx, func(ctx context.Context) (err error) {
			status, err = maintenance.Status(ctx, &etcdserverpb.StatusRequest{})
			return err
		})
		if err != nil || status.DbSizeInUse >= int64(mib)<<20 {
			break
		}
		for range growWriters {
			first := keys
			writers.Go(func() error { return putBatch(ctx, c, first) })
			keys += growBatchKeys
		}
	}
	if err := errors.Join(writers.Wait(), err); err != nil {
		return fmt.Errorf("grow to %d keys: %w", keys, err)
	}
	fmt.Println(keys)
	return nil
}

// putBatch is conditional, so that a retry after a timeout leaves no history that a compaction would remove.
func putBatch(ctx context.Context, c *clientv3.Client, first int) error {
	var puts []clientv3.Op
	for n := first; n < first+growBatchKeys; n++ {
		puts = append(puts, clientv3.OpPut(grownKey(n), grownValue(n)))
	}
	return retry(ctx, func(ctx context.Context) error {
		_, err := c.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(grownKey(first)), "=", 0)).Then(puts...).Commit()
		return err
	})
}

// connectAndCount returns a client that works, and the number of grown keys. Each attempt resolves the name again.
func connectAndCount(ctx context.Context, t target) (c *clientv3.Client, keys int, err error) {
	err = retry(ctx, func(ctx context.Context) (err error) {
		if c, err = t.connect(); err != nil {
			return err
		}
		response, err := c.Get(ctx, grownPrefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
		if err != nil {
			_ = c.Close()
			return fmt.Errorf("count the keys: %w", err)
		}
		keys = int(response.Count)
		return nil
	})
	return c, keys, err
}

// retry repeats call until it succeeds, for up to retryTimeout. Each attempt has callTimeout.
func retry(ctx context.Context, call func(context.Context) error) error {
	for deadline := time.Now().Add(retryTimeout); ; time.Sleep(200 * time.Millisecond) {
		attemptCtx, cancel := context.WithTimeout(ctx, callTimeout)
		err := call(attemptCtx)
		cancel()
		if err == nil || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
	}
}
