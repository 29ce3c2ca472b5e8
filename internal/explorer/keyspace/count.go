package keyspace

import (
	"cmp"
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Count returns the current number of keys under prefix. The member applies no writes while it counts them in its
// index, so call it at most once for a scan (decision 0052).
func (c *Client) Count(ctx context.Context, prefix string) (int64, error) {
	resp, err := (&view{Client: c}).get(ctx, cmp.Or(prefix, minKey), clientv3.WithRange(prefixEnd(prefix)), clientv3.WithCountOnly())
	if err != nil {
		return 0, err
	}
	return resp.Count, nil
}
