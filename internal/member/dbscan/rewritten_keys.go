package dbscan

import (
	"cmp"
	"context"
	"hash/maphash"

	"github.com/quorate/quorate/internal/lib/records"
)

// defaultMaxKeys is the number of keys held in memory at once, which takes tens of megabytes. If more keys were
// written since the last compaction, they are partitioned and the records are read once per partition.
const defaultMaxKeys = 1 << 20

// findRewrittenKeys returns a predicate that reports whether a record's key was written after the last compaction. The
// predicate must be called for every record up to the compaction, in order. The second result reports whether any key
// written after the compaction still exists.
func (s *Scanner) findRewrittenKeys(ctx context.Context, compacted, revision int64) (func(records.Record) bool, bool, error) {
	if compacted <= 0 {
		return func(records.Record) bool { return false }, false, nil
	}
	maxKeys := cmp.Or(s.hashing.maxKeys, defaultMaxKeys)
	for parts := 1; ; {
		isRewritten, anyLive, count, err := s.scanPartitions(ctx, compacted, revision, parts, maxKeys)
		if err != nil || isRewritten != nil {
			return isRewritten, anyLive, err
		}
		parts = max(2*parts, 2*count/maxKeys)
	}
}

// scanPartitions holds the keys of one partition in memory at a time. If a partition has more than defaultMaxKeys keys,
// isRewritten is nil and count is the total number of records.
func (s *Scanner) scanPartitions(
	ctx context.Context, compacted, revision int64, parts, maxKeys int,
) (isRewritten func(records.Record) bool, anyLive bool, count int, _ error) {
	var marked bitSet
	seed := maphash.MakeSeed()
	for part := range parts {
		partition := keyPartition{seed, uint64(parts), uint64(part), map[uint64]bool{}}
		count = 0
		err := s.walkChunks(ctx, compacted+1, revision, s.preloadIfCold, func(r records.Record) {
			count++
			if hash, inPartition := partition.hashKey(r); inPartition && len(partition.deleted) <= maxKeys {
				partition.deleted[hash] = r.IsTombstone()
			}
		})
		if err != nil || len(partition.deleted) > maxKeys {
			return nil, false, count, err
		}
		anyLive = anyLive || partition.hasLiveKey()
		if parts == 1 {
			return partition.has, anyLive, count, nil
		}
		index := 0
		err = s.walkChunks(ctx, 0, min(compacted, revision), s.preloadIfCold, func(r records.Record) {
			if partition.has(r) {
				marked.set(index)
			}
			index++
		})
		if err != nil {
			return nil, false, count, err
		}
	}
	index := -1
	return func(records.Record) bool { index++; return marked.has(index) }, anyLive, count, nil
}

// keyPartition holds the hashes of the keys in one partition, and whether the last write of each key was a deletion.
type keyPartition struct {
	seed        maphash.Seed
	parts, part uint64
	deleted     map[uint64]bool
}

func (p keyPartition) hashKey(r records.Record) (hash uint64, inPartition bool) {
	hash = maphash.Bytes(p.seed, r.UserKey())
	return hash, hash%p.parts == p.part
}

func (p keyPartition) has(r records.Record) bool {
	hash, _ := p.hashKey(r)
	_, ok := p.deleted[hash]
	return ok
}

// hasLiveKey reports whether any key in the partition still exists.
func (p keyPartition) hasLiveKey() bool {
	for _, deleted := range p.deleted {
		if !deleted {
			return true
		}
	}
	return false
}

// bitSet is a set of non-negative integers.
type bitSet []uint64

func (b *bitSet) set(n int) {
	for len(*b) <= n/64 {
		*b = append(*b, 0)
	}
	(*b)[n/64] |= 1 << (n % 64)
}

func (b bitSet) has(n int) bool { return n/64 < len(b) && b[n/64]&(1<<(n%64)) != 0 }
