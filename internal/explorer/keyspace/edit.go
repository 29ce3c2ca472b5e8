package keyspace

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Conflict is why nothing was changed: a key is no longer what it was when it was read.
type Conflict struct {
	Key string
	// Present is what it is now; nil if it does not exist.
	Present *KeyValue
}

func (c *Conflict) Error() string {
	if c.Present == nil {
		return fmt.Sprintf("%q was deleted after it was read", c.Key)
	}
	return fmt.Sprintf("%q was changed after it was read, at revision %d", c.Key, c.Present.Modified)
}

// ErrUnclear is returned where no answer came: the change may have been made.
var ErrUnclear = errors.New("etcd did not answer in time, and the change may have been made: check the key")

// ErrTooLarge is returned for a value that a member does not take.
var ErrTooLarge = errors.New("the request is too large for etcd")

// Create writes a key that does not exist yet. A lease that is not 0 ends it.
func (c *Client) Create(ctx context.Context, key, value string, lease int64) (revision int64, err error) {
	return c.change(ctx, []KeyValue{{Key: key}}, clientv3.OpPut(key, value, clientv3.WithLease(clientv3.LeaseID(lease))))
}

// Put writes another value to a key that was read, and keeps its lease.
func (c *Client) Put(ctx context.Context, read KeyValue, value string) (revision int64, err error) {
	return c.change(ctx, []KeyValue{read}, clientv3.OpPut(read.Key, value, clientv3.WithIgnoreLease()))
}

// Delete removes a key that was read.
func (c *Client) Delete(ctx context.Context, read KeyValue) (revision int64, err error) {
	return c.change(ctx, []KeyValue{read}, clientv3.OpDelete(read.Key))
}

// Rename gives a key that was read another name, which no key has yet.
func (c *Client) Rename(ctx context.Context, read KeyValue, name string) (revision int64, err error) {
	return c.change(ctx, []KeyValue{read, {Key: name}},
		clientv3.OpPut(name, read.Value, clientv3.WithLease(clientv3.LeaseID(read.Lease))), clientv3.OpDelete(read.Key))
}

// change does something if all keys are still as they were read, and tells the revision from which on it is
// seen.
func (c *Client) change(ctx context.Context, read []KeyValue, operations ...clientv3.Op) (revision int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var same []clientv3.Cmp
	var present []clientv3.Op
	for _, v := range read {
		same = append(same, clientv3.Compare(clientv3.ModRevision(v.Key), "=", v.Modified))
		present = append(present, clientv3.OpGet(v.Key))
	}
	answer, err := c.whole.Txn(ctx).If(same...).Then(operations...).Else(present...).Commit()
	switch {
	case isTooLarge(err):
		return 0, ErrTooLarge
	case errors.Is(err, rpctypes.ErrLeaseNotFound):
		return 0, ErrNoLease
	case err != nil && (isAway(err) || ctx.Err() != nil):
		return 0, fmt.Errorf("%w (%w)", ErrUnclear, err)
	case err != nil:
		return 0, err
	case answer.Succeeded:
		return answer.Header.Revision, nil
	}
	for i, v := range read {
		found := answer.Responses[i].GetResponseRange().Kvs
		if len(found) == 0 && v.Modified != 0 {
			return 0, &Conflict{Key: v.Key}
		}
		if len(found) > 0 && found[0].ModRevision != v.Modified {
			now := valueOf(found[0])
			return 0, &Conflict{Key: v.Key, Present: &now}
		}
	}
	return 0, errors.New("etcd rejected the change, but reports that the keys are unchanged")
}

// isTooLarge: a member refuses what is a little too large, and etcd's client what is more than that.
func isTooLarge(err error) bool {
	var said rpctypes.EtcdError
	return errors.Is(err, rpctypes.ErrRequestTooLarge) || !errors.As(err, &said) && status.Code(err) == codes.ResourceExhausted
}
