package main

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/load/sample"
)

// loseOrders writes the orders and deletes their prefix. It prints the number of deleted keys, and the revision.
func loseOrders(ctx context.Context, c *clientv3.Client, prefix string) error {
	if _, err := c.Txn(ctx).Then(sample.Orders(prefix)...).Commit(); err != nil {
		return fmt.Errorf("write the orders: %w", err)
	}
	resp, err := c.Delete(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return fmt.Errorf("delete %s: %w", prefix, err)
	}
	fmt.Println(resp.Deleted, resp.Header.Revision)
	return nil
}

// finishDemo checks the orders and writes the other sample keys. It is one command, because each command needs a pod.
func finishDemo(ctx context.Context, c *clientv3.Client, prefix string) error {
	if err := checkOrders(ctx, c, prefix+"orders/"); err != nil {
		return err
	}
	return sample.Write(ctx, c, prefix)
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
	for _, put := range sample.Orders(prefix) {
		if got := values[string(put.KeyBytes())]; got != string(put.ValueBytes()) {
			return fmt.Errorf("%s is %q, want %q", put.KeyBytes(), got, put.ValueBytes())
		}
	}
	return nil
}
