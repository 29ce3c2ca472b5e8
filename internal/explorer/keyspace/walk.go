package keyspace

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// visitor receives a sorted batch of keys. It returns the key to continue from, or stopWalk.
type visitor func(kvs []*mvccpb.KeyValue) (from string)

const stopWalk = ""

// Batches are small while a visitor skips most keys, and never large enough to delay writers. Their bytes are limited
// too, because a key can be a megabyte long.
const (
	minBatchKeys  = 10
	maxBatchKeys  = 1000
	maxBatchBytes = 1 << 20
)

// walk visits the keys in [from, end), which are under prefix. If the view's revision is compacted meanwhile, it continues at
// the current revision, unless the Client is pinned.
func (v *view) walk(ctx context.Context, prefix, from, end string, visit visitor) error {
	for {
		cursor, err := v.walkOnce(ctx, prefix, from, end, visit)
		if !errors.Is(err, ErrCompacted) || v.pinnedRevision != 0 {
			return err
		}
		v.revision, from = 0, cursor
	}
}

// walkOnce walks at one revision, and returns the key to resume from.
func (v *view) walkOnce(ctx context.Context, prefix, from, end string, visit visitor) (string, error) {
	resp, err := v.fetchKey(ctx, from) // This also pins the revision.
	if err != nil {
		return from, err
	}
	kvs, cursor := resp.Kvs, nextKey(from)
	r := rangeSizer{minDepth: len(prefix) + 1, depth: len(cursor), width: 1}
	for want := minBatchKeys; ; want = min(2*want, maxBatchKeys) {
		atEnd := cursor == end // isBefore cannot detect this if end is unbounded, which sorts before all keys.
		if len(kvs) > 0 {
			resumeFrom := visit(kvs)
			if resumeFrom == stopWalk {
				return cursor, nil
			}
			if resumeFrom > cursor && !atEnd { // The visitor skips ahead.
				want, cursor = minBatchKeys, resumeFrom
			}
		}
		if atEnd || !isBefore(cursor, end) {
			return cursor, nil
		}
		from = cursor
		if kvs, cursor, err = v.fetchBatch(ctx, from, end, want, &r); err != nil {
			return from, err
		}
	}
}

// fetchKey reads one key, with its value if the view has values.
func (v *view) fetchKey(ctx context.Context, key string) (*clientv3.GetResponse, error) {
	if v.withValues {
		return v.get(ctx, key)
	}
	return v.get(ctx, key, clientv3.WithKeysOnly())
}

// fetchBatch returns the first keys of the range [from, end), possibly none. They are all the keys in [from, cursor).
func (v *view) fetchBatch(ctx context.Context, from, end string, want int, r *rangeSizer) (kvs []*mvccpb.KeyValue, cursor string, err error) {
	err = v.read(ctx, func(ctx context.Context, m *member, opts ...clientv3.OpOption) error {
		if v.withValues {
			ctx = limitResponse(ctx, want)
		} else {
			opts = append(opts, clientv3.WithKeysOnly())
		}
		if !m.noStreaming.Load() && r.oversizedKeys <= 0 {
			rangeEnd := end
			if want >= pageSize {
				rangeEnd = r.nextEnd(from, end)
			}
			kvs, cursor, err = streamKeys(ctx, m, from, rangeEnd, want, opts)
			if err == nil {
				r.adjust(appendKeys(nil, kvs), want, cursor != rangeEnd, len(kvs) < want/2)
			}
			switch code := status.Code(err); {
			case code == codes.Unimplemented:
				m.noStreaming.Store(true)
			case code == codes.ResourceExhausted && v.withValues: // A chunk is too large, and only a page can be smaller.
				r.oversizedKeys = pageSize
			default:
				return err
			}
		}
		kvs, cursor, err = r.fetchPage(ctx, m, from, end, min(want, r.pageLimit(v.withValues)), opts)
		return err
	})
	return kvs, cursor, err
}

// streamKeys reads the first keys of a range stream and cancels it. For a stream, etcd does not count the range, and
// sends growing chunks that start at ten keys. By the time of cancellation it has read three times as many keys,
// unless the range ends earlier. This read-ahead is the main cost of a search for writers.
func streamKeys(ctx context.Context, m *member, from, end string, want int, opts []clientv3.OpOption) (kvs []*mvccpb.KeyValue, cursor string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	chunks, err := m.GetStream(ctx, from, append(opts, clientv3.WithRange(end))...)
	if err != nil {
		cancel()
		return nil, "", err
	}
	defer func() {
		cancel()
		for range chunks { // Drain the channel so that the client's goroutine exits.
		}
	}()
	for size := 0; len(kvs) < want && size < maxBatchBytes; {
		chunk, ok := <-chunks
		if !ok {
			return kvs, end, nil
		}
		if err := chunk.Err(); status.Code(err) == codes.ResourceExhausted && len(kvs) > 0 {
			break // The next stream starts with small chunks again.
		} else if err != nil {
			return nil, "", err
		}
		kvs = append(kvs, chunk.Kvs...)
		for _, kv := range chunk.Kvs {
			size += len(kv.Key) + len(kv.Value)
		}
	}
	return kvs, nextKey(string(kvs[len(kvs)-1].Key)), nil
}

func appendKeys(keys []string, kvs []*mvccpb.KeyValue) []string {
	for _, kv := range kvs {
		keys = append(keys, string(kv.Key))
	}
	return keys
}

// minKey is the smallest possible key, because etcd rejects the empty key.
const minKey = "\x00"

// nextKey returns the smallest key that sorts after key.
func nextKey(key string) string { return key + "\x00" }

// unbounded is etcd's range end for a range without an upper bound.
const unbounded = "\x00"

func isBefore(from, end string) bool { return end == unbounded || from < end }

// prefixEnd returns the smallest key that sorts after all keys with prefix, or unbounded if there is none.
func prefixEnd(prefix string) string { return clientv3.GetPrefixRangeEnd(prefix) }
