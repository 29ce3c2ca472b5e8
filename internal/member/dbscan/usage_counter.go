package dbscan

import (
	"hash/maphash"
	"os"
	"slices"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// maxSizedKeys is the number of keys whose sizes a usageCounter holds, in about 5 MiB. Further keys are taken to be
	// equal in size, except those above largeRecordBytes, which are few.
	maxSizedKeys     = 200_000
	largeRecordBytes = 16 << 10
	// minStepBytes is the initial distance between two compaction steps.
	minStepBytes = 64 << 10
	// etcd's key index holds 16 bytes for each record in slices that double, and some structs and the name for each key.
	indexBytesPerRecord, indexBytesPerKey = 24, 128
)

// usageCounter divides the records of a database into live keys and history. It is valid until the next compaction.
type usageCounter struct {
	usage     memberapi.Usage
	stepBytes int64

	seed    maphash.Seed
	sizes   map[uint64]int64 // of live keys, by the hash of the key
	maxKeys int
	// otherKeys and otherBytes sum up the live keys that are not in sizes.
	otherKeys, otherBytes int64
}

func newUsageCounter(compacted int64) *usageCounter {
	return &usageCounter{
		usage: memberapi.Usage{Compacted: compacted}, stepBytes: minStepBytes, seed: maphash.MakeSeed(), sizes: map[uint64]int64{}, maxKeys: maxSizedKeys,
	}
}

// add counts a record. Records must come in the order of the database.
func (c *usageCounter) add(r records.Record) {
	c.advanceTo(r.Revision())
	u, key := &c.usage, r.UserKey()
	hash, size, keyIndexBytes := maphash.Bytes(c.seed, key), estimateStoredBytes(r), int64(indexBytesPerKey+len(key))
	hasPrevious := u.Revision > u.Compacted && (r.IsTombstone() || r.Version() > 1)
	switch {
	case hasPrevious && r.IsTombstone():
		u.HistoryBytes += c.removeLiveKey(hash, 0) + size
		u.HistoryIndexBytes += indexBytesPerRecord + keyIndexBytes
		u.LiveIndexBytes -= keyIndexBytes
	case hasPrevious:
		u.HistoryBytes += c.removeLiveKey(hash, size)
		u.HistoryIndexBytes += indexBytesPerRecord
		c.addLiveKey(hash, size)
	case !r.IsTombstone(): // A compaction leaves the tombstones of its own revision.
		u.LiveIndexBytes += keyIndexBytes
		c.addLiveKey(hash, size)
	}
}

func (c *usageCounter) addLiveKey(hash uint64, size int64) {
	c.usage.LiveBytes += size
	if len(c.sizes) < c.maxKeys || size > largeRecordBytes {
		c.sizes[hash] = size
		return
	}
	c.otherKeys++
	c.otherBytes += size
}

// removeLiveKey returns the size of the removed version. nextSize is that of the next version, or 0 for a deletion.
func (c *usageCounter) removeLiveKey(hash uint64, nextSize int64) int64 {
	size, isKnown := c.sizes[hash]
	delete(c.sizes, hash)
	if !isKnown && c.otherKeys > 0 {
		// With the average, each write of a key that is larger than the others would add to the live keys.
		if size = min(nextSize, c.otherBytes); nextSize == 0 || nextSize > largeRecordBytes {
			size = c.otherBytes / c.otherKeys
		}
		c.otherKeys--
		c.otherBytes -= size
	}
	c.usage.LiveBytes -= size
	return size
}

// advanceTo completes the current revision if the given one is later.
func (c *usageCounter) advanceTo(revision int64) {
	u := &c.usage
	if revision <= u.Revision {
		return
	}
	u.Steps = c.appendStep(u.Steps, memberapi.CompactionStep{Revision: u.Revision, FreedBytes: u.HistoryBytes})
	u.Revision = revision
	for len(u.Steps) > memberapi.MaxCompactionSteps {
		steps := u.Steps
		u.Steps, c.stepBytes = nil, 2*c.stepBytes
		for _, step := range steps {
			u.Steps = c.appendStep(u.Steps, step)
		}
	}
}

// appendStep keeps only the first step after each multiple of stepBytes.
func (c *usageCounter) appendStep(steps []memberapi.CompactionStep, step memberapi.CompactionStep) []memberapi.CompactionStep {
	var last int64
	if len(steps) > 0 {
		last = steps[len(steps)-1].FreedBytes
	}
	if step.FreedBytes/c.stepBytes == last/c.stepBytes {
		return steps
	}
	return append(steps, step)
}

func (c *usageCounter) totalBytes() int64 { return c.usage.LiveBytes + c.usage.HistoryBytes }

// result returns a copy of the usage.
func (c *usageCounter) result() memberapi.Usage {
	u := c.usage
	u.Steps = slices.Clone(u.Steps)
	return u
}

// estimateStoredBytes returns a record's share of a bbolt leaf that holds records of the same size. etcd fills leaves to
// 90 percent, and a leaf has at least two records and whole pages. So a value of 2 KiB takes 4 KiB.
func estimateStoredBytes(r records.Record) int64 {
	const headerBytes = 16 // of a page, and of each record
	page, size := os.Getpagesize(), headerBytes+len(r.Key)+len(r.Value)
	count := max(2, (page*9/10-headerBytes)/size)
	pages := (headerBytes + count*size + page - 1) / page
	return int64(pages * page / count)
}
