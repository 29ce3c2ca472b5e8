package keyspace

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Write is a put or a deletion that applies only if the key still has the mod revision Modified.
type Write struct {
	Key, Value string
	// Modified is 0 for a key that must not exist.
	Modified int64
	Delete   bool
	// Lease is the lease that the key gets, or 0 for none. If it is nil, an existing key keeps its lease, and a new key has none.
	Lease *int64
}

// Commit applies all writes in one transaction, or none. It returns a *Conflict if a key has changed, and ErrNoLease if
// a lease has ended.
func (c *Client) Commit(ctx context.Context, writes []Write) (revision int64, err error) {
	expected, operations := make([]KeyValue, len(writes)), make([]clientv3.Op, len(writes))
	for i, w := range writes {
		expected[i] = KeyValue{Key: w.Key, Modified: w.Modified}
		switch {
		case w.Delete:
			operations[i] = clientv3.OpDelete(w.Key)
		case w.Lease != nil:
			operations[i] = clientv3.OpPut(w.Key, w.Value, clientv3.WithLease(clientv3.LeaseID(*w.Lease)))
		case w.Modified == 0:
			operations[i] = clientv3.OpPut(w.Key, w.Value)
		default:
			operations[i] = clientv3.OpPut(w.Key, w.Value, clientv3.WithIgnoreLease())
		}
	}
	return c.commitIfUnchanged(ctx, expected, operations...)
}

// GetEach calls visit with the current state of each key, in order. A missing key has the mod revision 0. The reads are
// linearizable, and take one round trip unless the keys are too many for one request, or their values for one response.
func (c *Client) GetEach(ctx context.Context, keys []string, visit func(KeyValue) error) error {
	for count := len(keys); len(keys) > 0; count = min(count, len(keys)) {
		resp, err := c.getInOneRequest(limitResponse(ctx, count), keys[:count])
		if (status.Code(err) == codes.ResourceExhausted || errors.Is(err, rpctypes.ErrTooManyOps)) && count > 1 {
			count = max(1, count/10)
			continue
		}
		if err != nil {
			return err
		}
		for i, response := range resp.Responses {
			kv := KeyValue{Key: keys[i]}
			if kvs := response.GetResponseRange().GetKvs(); len(kvs) > 0 {
				kv = toKeyValue(kvs[0])
			}
			if err := visit(kv); err != nil {
				return err
			}
		}
		keys = keys[count:]
	}
	return nil
}

func (c *Client) getInOneRequest(ctx context.Context, keys []string) (resp *clientv3.TxnResponse, err error) {
	gets := make([]clientv3.Op, len(keys))
	for i, key := range keys {
		gets[i] = clientv3.OpGet(key)
	}
	err = c.withFailover(ctx, func(ctx context.Context, m *member) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		resp, err = m.Txn(ctx).Then(gets...).Commit()
		return err
	})
	if err == nil && len(resp.Responses) != len(keys) {
		return nil, errors.New("etcd did not return one response for each key")
	}
	return resp, err
}
