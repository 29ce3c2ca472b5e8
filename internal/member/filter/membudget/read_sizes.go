package membudget

import (
	"cmp"
	"hash/maphash"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

const (
	// A response is in memory twice: as etcd has read it, and encoded. keyCost is the rest of what etcd allocates for each key.
	responseCopies = 2
	keyCost        = 192

	rememberedReads = 4096
)

// Database is the state of a member's database that bounds the size of a read.
type Database struct {
	// BytesInUse is the size of all revisions.
	BytesInUse int64
	// PutBytes is the size of all puts since the process has started.
	PutBytes int64
	// MaxValueBytes is the limit of one request.
	MaxValueBytes int64
}

// ReadSizes estimates the memory of a read without reading anything: it takes what it took the last time, and at most everything
// that was written since. A read that is not remembered may return the whole database. The zero value is ready, and safe for
// concurrent use.
type ReadSizes struct {
	mu sync.Mutex
	// last is indexed by a part of the hash of a read, so a new one displaces another.
	last [rememberedReads]readSize
}

type readSize struct {
	hash  uint64
	bytes int64
	// database is that from before the read.
	database Database
}

// readID has what decides about the size of a read, apart from the keys' values.
type readID struct {
	key, end        string
	limit, revision int64
	keysOnly        bool
	loadsWholeRange bool
}

var readSeed = maphash.MakeSeed()

func identifyRead(read *pb.RangeRequest) readID {
	isReordered := read.SortOrder != pb.RangeRequest_NONE || read.SortTarget != pb.RangeRequest_KEY
	return readID{
		key: string(read.Key), end: string(read.RangeEnd), limit: max(0, read.Limit), revision: max(0, read.Revision),
		keysOnly: read.KeysOnly, loadsWholeRange: etcdrpc.HasRevisionFilter(read) || isReordered,
	}
}

// IsList reports whether a read may return the values of several keys.
func IsList(read *pb.RangeRequest) bool { return len(read.GetRangeEnd()) > 0 && !read.GetCountOnly() }

// Estimate returns the bytes that a list may take.
func (s *ReadSizes) Estimate(read *pb.RangeRequest, now Database) int64 {
	id, most := identifyRead(read), responseCopies*now.BytesInUse
	if id.limit > 0 && !id.loadsWholeRange {
		most = responseCopies * boundValues(id.limit, now)
	}

	hash := maphash.Comparable(readSeed, id)
	s.mu.Lock()
	last := s.last[hash%rememberedReads]
	s.mu.Unlock()
	if last.hash != hash {
		return most
	}

	// A snapshot from the leader brings keys without puts.
	written := max(now.PutBytes-last.database.PutBytes, now.BytesInUse-last.database.BytesInUse)
	return min(most, last.bytes+responseCopies*written)
}

// boundValues returns the most that a number of keys can have.
func boundValues(keys int64, db Database) int64 {
	return min(db.BytesInUse, min(keys, db.BytesInUse)*db.MaxValueBytes)
}

// Remember records the response to a list, which has the cost that ResponseCost returns. before is the state before the read.
func (s *ReadSizes) Remember(read *pb.RangeRequest, response *pb.RangeResponse, cost int64, before Database) {
	id := identifyRead(read)
	switch { // etcd has read values that the response does not show.
	case id.loadsWholeRange:
		cost += boundValues(response.Count-countValues(read, response), before)
	case id.keysOnly:
		cost += boundValues(int64(len(response.Kvs)), before)
	}
	s.store(id, cost, before)

	// The next page is probably as large as this one.
	if response.More && len(response.Kvs) > 0 && !id.loadsWholeRange {
		id.key, id.revision = string(response.Kvs[len(response.Kvs)-1].Key)+"\x00", cmp.Or(id.revision, response.GetHeader().GetRevision())
		s.store(id, cost, before)
	}
}

func countValues(read *pb.RangeRequest, response *pb.RangeResponse) int64 {
	if read.KeysOnly {
		return 0
	}
	return int64(len(response.Kvs))
}

func (s *ReadSizes) store(id readID, bytes int64, db Database) {
	hash := maphash.Comparable(readSeed, id)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last[hash%rememberedReads] = readSize{hash: hash, bytes: bytes, database: db}
}

// ResponseCost returns the memory that a response takes until it is sent.
func ResponseCost(response *pb.RangeResponse) (bytes int64) {
	for _, kv := range response.GetKvs() {
		bytes += KeyCost(len(kv.Key) + len(kv.Value))
	}
	return bytes
}

// KeyCost returns the memory that a key of this size, with its value, takes in a response.
func KeyCost(bytes int) int64 { return keyCost + responseCopies*int64(bytes) }
