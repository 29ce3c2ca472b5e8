package keyspace

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Conflict is the error of a write that was not applied because a key has changed since it was read.
type Conflict struct {
	Key string
	// Current is the key's current state, or nil if the key does not exist.
	Current *KeyValue
}

func (c *Conflict) Error() string {
	if c.Current == nil {
		return fmt.Sprintf("%q was deleted after it was read", c.Key)
	}
	return fmt.Sprintf("%q was changed after it was read, at revision %d", c.Key, c.Current.Modified)
}

// ErrOutcomeUnknown is returned when a write got no response, so it may have been applied.
var ErrOutcomeUnknown = errors.New("etcd did not answer in time, and the change may have been made: check the key")

// ErrTooLarge is returned when a write exceeds etcd's request size limit.
var ErrTooLarge = errors.New("the request is too large for etcd")

// Create writes a new key and attaches it to lease, unless that is 0. It returns a *Conflict if the key exists, and
// ErrNoLease if the lease does not.
func (c *Client) Create(ctx context.Context, key, value string, lease int64) (revision int64, err error) {
	return c.commitIfUnchanged(ctx, []KeyValue{{Key: key}}, clientv3.OpPut(key, value, clientv3.WithLease(clientv3.LeaseID(lease))))
}

// Overwrite is like Create, but replaces an existing key. It is for a user that may only write, because etcd requires the
// permission to read a key for any condition on it.
func (c *Client) Overwrite(ctx context.Context, key, value string, lease int64) (revision int64, err error) {
	return c.commitIfUnchanged(ctx, nil, clientv3.OpPut(key, value, clientv3.WithLease(clientv3.LeaseID(lease))))
}

// Put updates a key and attaches it to lease, or to none if that is 0. It returns a *Conflict if the key has changed since
// original was read.
func (c *Client) Put(ctx context.Context, original KeyValue, value string, lease int64) (revision int64, err error) {
	option := clientv3.WithLease(clientv3.LeaseID(lease))
	if lease == original.Lease {
		option = clientv3.WithIgnoreLease() // Naming a lease needs the permission to write all its keys.
	}
	return c.commitIfUnchanged(ctx, []KeyValue{original}, clientv3.OpPut(original.Key, value, option))
}

// Delete removes a key. It returns a *Conflict if the key has changed since original was read.
func (c *Client) Delete(ctx context.Context, original KeyValue) (revision int64, err error) {
	return c.commitIfUnchanged(ctx, []KeyValue{original}, clientv3.OpDelete(original.Key))
}

// Rename atomically moves a key, with its lease, to name. It returns a *Conflict if the key has changed since original
// was read, or if name exists.
func (c *Client) Rename(ctx context.Context, original KeyValue, name string) (revision int64, err error) {
	return c.commitIfUnchanged(ctx, []KeyValue{original, {Key: name}},
		clientv3.OpPut(name, original.Value, clientv3.WithLease(clientv3.LeaseID(original.Lease))), clientv3.OpDelete(original.Key))
}

// commitIfUnchanged commits operations if all expected keys still have their mod revisions. It returns the revision of
// the write.
func (c *Client) commitIfUnchanged(ctx context.Context, expected []KeyValue, operations ...clientv3.Op) (revision int64, err error) {
	var conditions []clientv3.Cmp
	var gets []clientv3.Op
	for _, v := range expected {
		conditions = append(conditions, clientv3.Compare(clientv3.ModRevision(v.Key), "=", v.Modified))
		gets = append(gets, clientv3.OpGet(v.Key))
	}
	resp, err := c.commitTxn(ctx, conditions, operations, gets)
	switch {
	case err != nil:
		return 0, err
	case resp.Succeeded:
		return resp.Header.Revision, nil
	}
	for i, v := range expected {
		kvs := resp.Responses[i].GetResponseRange().Kvs
		if len(kvs) == 0 && v.Modified != 0 {
			return 0, &Conflict{Key: v.Key}
		}
		if len(kvs) > 0 && kvs[0].ModRevision != v.Modified {
			current := toKeyValue(kvs[0])
			return 0, &Conflict{Key: v.Key, Current: &current}
		}
	}
	return 0, errors.New("etcd rejected the change, but reports that the keys are unchanged")
}

// commitTxn sends a transaction that writes, and converts its errors.
func (c *Client) commitTxn(ctx context.Context, conditions []clientv3.Cmp, then, otherwise []clientv3.Op) (*clientv3.TxnResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	resp, err := c.clusterClient.Txn(ctx).If(conditions...).Then(then...).Else(otherwise...).Commit()
	switch {
	case isTooLarge(err):
		return nil, ErrTooLarge
	case errors.Is(err, rpctypes.ErrLeaseNotFound):
		return nil, ErrNoLease
	case err != nil && (isUnavailable(err) || ctx.Err() != nil):
		return nil, fmt.Errorf("%w (%w)", ErrOutcomeUnknown, err)
	}
	return resp, err
}

// isTooLarge reports whether err comes from the member's request size limit, or from the slightly higher limit of the
// etcd client. gRPC has the same code for a member's rate limits and for its lack of space.
func isTooLarge(err error) bool {
	return errors.Is(err, rpctypes.ErrRequestTooLarge) || status.Code(err) == codes.ResourceExhausted && strings.Contains(err.Error(), "larger than max")
}
