// Package paging knows how many keys remain after a page of a list. Each page reports that count, and etcd visits all those keys for
// it, so a whole list would take quadratic time. See docs/decisions/0088-lists-and-watches.md.
package paging

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

const (
	// generationSize is the number of cursors after which the generation before them is forgotten.
	generationSize = 4096
	// Following the history costs about as much as counting one key, for each record and for each bytesPerKey of it. It is always
	// worth minBudget keys.
	bytesPerKey, minBudget = 1 << 10, 256
)

// Database is the data of a running etcd. No method blocks a write.
type Database interface {
	// Bounds returns the revision of the last compaction, and the current one.
	Bounds() (compacted, current int64)
	// VisitRecords is a records.Visitor.
	VisitRecords(first, last int64, visit func(records.Record) bool) error
}

// Cursor is the number of keys in a range at a revision.
type Cursor struct{ count, revision int64 }

// position is the last key of a page and the end of its range. revision is that of the page, or zero for the latest such page.
type position struct {
	lastKey, end [sha256.Size]byte
	revision     int64
}

// Cursors remembers where the latest pages have ended, in bounded memory. The zero value is ready, and safe for concurrent use.
type Cursors struct {
	mu            sync.Mutex
	recent, older map[position]Cursor
}

// IsPage reports whether a read asks for the first keys of a range, in their order.
func IsPage(read *pb.RangeRequest) bool {
	isInKeyOrder := read.SortTarget == pb.RangeRequest_KEY && read.SortOrder != pb.RangeRequest_DESCEND
	return read.Limit > 0 && len(read.RangeEnd) > 0 && !read.CountOnly && isInKeyOrder && !etcdrpc.HasRevisionFilter(read)
}

// revisionOf returns the revision at which a page was read.
func revisionOf(read *pb.RangeRequest, page *pb.RangeResponse) int64 {
	return cmp.Or(max(0, read.Revision), page.Header.Revision)
}

// Remember notes what remains after a page.
func (c *Cursors) Remember(read *pb.RangeRequest, page *pb.RangeResponse) {
	if !page.More {
		return
	}
	rest := Cursor{count: page.Count - int64(len(page.Kvs)), revision: revisionOf(read, page)}
	latest := position{lastKey: sha256.Sum256(page.Kvs[len(page.Kvs)-1].Key), end: sha256.Sum256(read.RangeEnd)}
	pinned := latest
	pinned.revision = rest.revision

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.recent == nil || len(c.recent) >= generationSize {
		c.recent, c.older = map[position]Cursor{}, c.recent
	}
	c.recent[latest], c.recent[pinned] = rest, rest
}

// Find returns the cursor for the range of a read that continues a list. Clients continue either just after the last key, or at it.
func (c *Cursors) Find(read *pb.RangeRequest) (Cursor, bool) {
	if lastKey, isAfter := bytes.CutSuffix(read.Key, []byte{0}); isAfter {
		if rest, isKnown := c.findAfter(lastKey, read); isKnown {
			return rest, true
		}
	}

	rest, isKnown := c.findAfter(read.Key, read)
	rest.count++
	return rest, isKnown
}

func (c *Cursors) findAfter(lastKey []byte, read *pb.RangeRequest) (Cursor, bool) {
	at := position{lastKey: sha256.Sum256(lastKey), end: sha256.Sum256(read.RangeEnd), revision: max(0, read.Revision)}

	c.mu.Lock()
	defer c.mu.Unlock()
	rest := cmp.Or(c.recent[at], c.older[at])
	return rest, rest != Cursor{}
}

// Count returns the number of keys in the range of a page. It follows the keys that were created and deleted since the cursor.
// isKnown is false if that history is compacted, or if counting the keys is cheaper.
func (c Cursor) Count(db Database, read *pb.RangeRequest, page *pb.RangeResponse) (count int64, isKnown bool) {
	revision, budget := revisionOf(read, page), max(c.count, minBudget)
	if revision <= c.revision || revision-c.revision > budget {
		return c.count, revision == c.revision
	}

	keys, seen := etcdrpc.KeyRange{Key: read.Key, End: read.RangeEnd}, c.revision
	count = c.count
	err := db.VisitRecords(c.revision+1, revision, func(r records.Record) bool {
		switch {
		case !keys.Contains(r.UserKey()):
		case r.IsTombstone():
			count--
		case r.Version() == 1:
			count++
		}
		seen, budget = r.Revision(), budget-1-int64(len(r.Value)/bytesPerKey)
		return budget >= 0
	})

	// This comes last, because a compaction is announced before it removes the first record.
	compacted, _ := db.Bounds()
	return count, err == nil && budget >= 0 && seen == revision && compacted <= c.revision
}
