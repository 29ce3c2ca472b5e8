package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

// sampledValues is the number of values that are read from each member. Reading all would take longer than most operations.
const sampledValues = 1000

// checkGrown fails unless every member has wantKeys grown keys, the right values in a sample, and the same hash of all keys.
func checkGrown(ctx context.Context, t target, wantKeys int) error {
	var marker *clientv3.PutResponse
	var list *clientv3.MemberListResponse
	if err := retry(ctx, func(ctx context.Context) error {
		return t.withClient(ctx, func(ctx context.Context, c *clientv3.Client) (err error) {
			if marker, err = c.Put(ctx, "checked", ""); err == nil { // After a restore, the newest revision counts as compacted.
				list, err = c.MemberList(ctx)
			}
			return err
		})
	}); err != nil {
		return fmt.Errorf("write a key and list the members: %w", err)
	}
	hashes := make([]uint32, len(list.Members))
	checks, ctx := errgroup.WithContext(ctx)
	for i, m := range list.Members {
		checks.Go(func() (err error) {
			member := target{endpoints: strings.Join(m.ClientURLs, ","), tlsDir: t.tlsDir}
			if hashes[i], err = checkAndHashMember(ctx, member, wantKeys, marker.Header.Revision); err != nil {
				return fmt.Errorf("%s: %w", m.Name, err)
			}
			return nil
		})
	}
	if err := checks.Wait(); err != nil {
		return err
	}
	if slices.Min(hashes) != slices.Max(hashes) {
		return fmt.Errorf("the members' hashes at revision %d differ: %v", marker.Header.Revision, hashes)
	}
	return nil
}

func checkAndHashMember(ctx context.Context, member target, wantKeys int, revision int64) (uint32, error) {
	c, keys, err := connectAndCount(ctx, member) // The count is linearizable, so the member has the revision afterwards.
	if err != nil {
		return 0, err
	}
	defer func() { _ = c.Close() }()
	if keys != wantKeys {
		return 0, fmt.Errorf("it has %d keys, want %d", keys, wantKeys)
	}
	for n := keys - 1; n >= 0; n -= max(1, keys/sampledValues) {
		var response *clientv3.GetResponse
		if err := retry(ctx, func(ctx context.Context) (err error) {
			response, err = c.Get(ctx, grownKey(n), clientv3.WithSerializable())
			return err
		}); err != nil {
			return 0, fmt.Errorf("read %s: %w", grownKey(n), err)
		}
		if len(response.Kvs) != 1 || string(response.Kvs[0].Value) != grownValue(n) {
			return 0, fmt.Errorf("%s is missing or has another value", grownKey(n))
		}
	}
	// Client.HashKV would connect again, possibly to a stale address.
	response, err := etcdserverpb.NewMaintenanceClient(c.ActiveConnection()).HashKV(ctx, &etcdserverpb.HashKVRequest{Revision: revision})
	if err != nil {
		return 0, fmt.Errorf("hash the keys: %w", err)
	}
	return response.Hash, nil
}
