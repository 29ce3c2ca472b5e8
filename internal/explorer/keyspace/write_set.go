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

// Conflicts is the error of a Commit whose keys have changed. It is never empty, and wraps its first element. It has no values,
// because those of a batch can have any size.
type Conflicts []*Conflict

func (c Conflicts) Error() string { return c[0].Error() }

func (c Conflicts) Unwrap() error { return c[0] }

// Commit applies all writes in one transaction, or none. It returns Conflicts if keys have changed, and ErrNoLease if
// a lease has ended.
func (c *Client) Commit(ctx context.Context, writes []Write) (revision int64, err error) {
	conditions, operations := make([]clientv3.Cmp, len(writes)), make([]clientv3.Op, len(writes))
	for i, w := range writes {
		conditions[i] = clientv3.Compare(clientv3.ModRevision(w.Key), "=", w.Modified)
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

	// Reads for the case of a conflict would be a third of the transaction, which every member logs and decodes.
	resp, err := c.commitTxn(ctx, conditions, operations, nil)
	switch {
	case err != nil:
		return 0, err
	case resp.Succeeded:
		return resp.Header.Revision, nil
	}
	return 0, c.findConflicts(ctx, writes, resp.Header.GetRevision())
}

// findConflicts returns the error for a transaction whose conditions have failed at a revision.
func (c *Client) findConflicts(ctx context.Context, writes []Write, revision int64) error {
	keys, expected := make([]string, len(writes)), map[string]int64{}
	for i, w := range writes {
		keys[i], expected[w.Key] = w.Key, w.Modified
	}

	var conflicts Conflicts
	err := c.At(revision).GetEach(ctx, keys, func(current KeyValue) error {
		switch current.Modified {
		case expected[current.Key]:
		case 0:
			conflicts = append(conflicts, &Conflict{Key: current.Key})
		default:
			current.Value = ""
			conflicts = append(conflicts, &Conflict{Key: current.Key, Current: &current})
		}
		return nil
	})

	switch {
	case errors.Is(err, ErrCompacted) && revision != 0:
		return c.findConflicts(ctx, writes, 0)
	case err != nil:
		return err
	case len(conflicts) == 0:
		return errors.New("etcd rejected the change, but reports that the keys are unchanged")
	}
	return conflicts
}

// HasKeysBetween reports whether any key from first to last exists now, inclusive. For keys that are likely to be missing, it is much
// cheaper than GetEach.
func (c *Client) HasKeysBetween(ctx context.Context, first, last string) (found bool, err error) {
	err = c.withFailover(ctx, func(ctx context.Context, m *member) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		resp, err := m.Get(ctx, first, clientv3.WithRange(nextKey(last)), clientv3.WithCountOnly())
		found = err == nil && resp.Count > 0
		return err
	})
	return found, err
}

// GetEach calls visit with each key, in order, as it is now or at the revision of At. A missing key has the mod revision 0.
// The reads are linearizable, and take one round trip unless the keys are too many for one request, or their values for one response.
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
		gets[i] = clientv3.OpGet(key, clientv3.WithRev(c.pinnedRevision))
	}
	err = c.withFailover(ctx, func(ctx context.Context, m *member) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		resp, err = m.Txn(ctx).Then(gets...).Commit()
		return err
	})
	if errors.Is(err, rpctypes.ErrCompacted) {
		return nil, ErrCompacted
	}
	if err == nil && len(resp.Responses) != len(keys) {
		return nil, errors.New("etcd did not return one response for each key")
	}
	return resp, err
}
