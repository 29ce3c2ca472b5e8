package etcdline

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"math"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/etcdserver"
)

// ReadKey returns a key as it was at a revision. It is nil if the key did not exist, or if the revision is compacted.
func ReadKey(ctx context.Context, s *etcdserver.EtcdServer, key []byte, revision int64) *mvccpb.KeyValue {
	r, err := s.KV().Range(ctx, key, nil, rangeOptions{Rev: revision})
	if err != nil || len(r.KVs) == 0 {
		return nil
	}
	return keyValueAt(r.KVs, 0)
}

// RangeSizes returns the size of each key that etcd would load for a list, with its value. It reads keysAtOnce at a time, and stops
// early if it sees that there are more than maxKeys. The last element is an error if the sequence is incomplete.
func RangeSizes(ctx context.Context, s *etcdserver.EtcdServer, read *pb.RangeRequest, keysAtOnce, maxKeys int64) iter.Seq2[int, error] {
	return func(yield func(int, error) bool) {
		key, end := read.Key, read.RangeEnd
		if bytes.Equal(end, []byte{0}) { // The store has another notation for all following keys.
			end = []byte{}
		}

		options, stopsAtLimit := describeLoad(read)
		remaining := int64(math.MaxInt64)
		if stopsAtLimit && read.Limit > 0 {
			remaining = min(read.Limit, maxKeys) + 1 // etcd loads one more key, to see whether there is more.
		}

		for isLast := false; !isLast; {
			options.Limit = min(keysAtOnce, remaining)
			page, err := s.KV().Range(ctx, key, end, options)
			if err == nil && min(int64(page.Count), remaining) > maxKeys {
				err = errors.New("the range has too many keys")
			}
			if err != nil {
				yield(0, err)
				return
			}

			for i := range page.KVs {
				if key = append(bytes.Clone(page.KVs[i].Key), 0); !yield(len(page.KVs[i].Key)+len(page.KVs[i].Value), nil) {
					return
				}
			}
			remaining -= options.Limit
			isLast = int64(len(page.KVs)) < options.Limit || remaining == 0
		}
	}
}
