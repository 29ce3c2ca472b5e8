package main

import (
	"context"
	"fmt"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const orderCount = 340

func newOrders(prefix string) (puts []clientv3.Op) {
	for n := 1; n <= orderCount; n++ {
		puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%04d", prefix, n), fmt.Sprintf(`{"customer": %d, "cents": %d}`, n%37, 199*n)))
	}
	return puts
}

// loseOrders writes the orders and deletes their prefix. It prints the number of deleted keys, and the revision.
func loseOrders(ctx context.Context, c *clientv3.Client, prefix string) error {
	for puts := range slices.Chunk(newOrders(prefix), 85) {
		if _, err := c.Txn(ctx).Then(puts...).Commit(); err != nil {
			return fmt.Errorf("write the orders: %w", err)
		}
	}
	resp, err := c.Delete(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return fmt.Errorf("delete %s: %w", prefix, err)
	}
	fmt.Println(resp.Deleted, resp.Header.Revision)
	return nil
}

// checkOrders fails unless every order has the value that loseOrders wrote.
func checkOrders(ctx context.Context, c *clientv3.Client, prefix string) error {
	resp, err := c.Get(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return fmt.Errorf("read %s: %w", prefix, err)
	}
	values := map[string]string{}
	for _, kv := range resp.Kvs {
		values[string(kv.Key)] = string(kv.Value)
	}
	for _, put := range newOrders(prefix) {
		if got := values[string(put.KeyBytes())]; got != string(put.ValueBytes()) {
			return fmt.Errorf("%s is %q, want %q", put.KeyBytes(), got, put.ValueBytes())
		}
	}
	return nil
}
