package keyspace

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

// KeyValue is a key as it was at a revision.
type KeyValue struct {
	Key, Value string
	// Created and Modified are the revisions of its first and last write.
	Created, Modified int64
	// Version is the number of writes since the key was created.
	Version int64
	// Lease is the ID of the key's lease, or 0 if it has none.
	Lease int64
}

// ErrNoKey is returned for a key that does not exist, or did not at that revision.
var ErrNoKey = errors.New("there is no such key")

func toKeyValue(kv *mvccpb.KeyValue) KeyValue {
	return KeyValue{string(kv.GetKey()), string(kv.GetValue()), kv.GetCreateRevision(), kv.GetModRevision(), kv.GetVersion(), kv.GetLease()}
}

// Get reads a key at a revision; 0 means the current one. It returns ErrNoKey or ErrCompacted if the key or the
// revision is not found.
func (c *Client) Get(ctx context.Context, key string, revision int64) (KeyValue, error) {
	resp, err := (&view{Client: c, revision: revision}).get(ctx, key)
	if err != nil {
		return KeyValue{}, err
	}
	if len(resp.Kvs) == 0 {
		return KeyValue{}, ErrNoKey
	}
	return toKeyValue(resp.Kvs[0]), nil
}
