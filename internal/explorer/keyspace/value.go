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
	// Writes counts them since it was created.
	Writes int64
	// Lease ends the key; 0 if none does.
	Lease int64
}

// ErrNoKey is returned for a key that does not exist, or did not at that revision.
var ErrNoKey = errors.New("there is no such key")

func valueOf(kv *mvccpb.KeyValue) KeyValue {
	return KeyValue{string(kv.GetKey()), string(kv.GetValue()), kv.GetCreateRevision(), kv.GetModRevision(), kv.GetVersion(), kv.GetLease()}
}

// Get reads a key at a revision; 0 is the present one.
func (c *Client) Get(ctx context.Context, key string, revision int64) (KeyValue, error) {
	answer, err := (&view{Client: c, revision: revision}).get(ctx, key)
	if err != nil {
		return KeyValue{}, err
	}
	if len(answer.Kvs) == 0 {
		return KeyValue{}, ErrNoKey
	}
	return valueOf(answer.Kvs[0]), nil
}
