package history

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// Record is one put or deletion in etcd's database. Key is valid only during the visit.
type Record struct {
	Revision int64
	Key      []byte
	Deleted  bool
	// Size is the number of bytes that the record takes, with its value.
	Size int
}

// Database provides the records of an etcd database.
type Database interface {
	// Bounds returns the revision of the last compaction, or less than 1 if there was none, and the current revision.
	Bounds() (compacted, current int64)
	// VisitRecords visits the records of the revisions from first to last, inclusive, in order.
	VisitRecords(ctx context.Context, first, last int64, visit func(Record)) error
}

// Records can only be read forwards, so a search goes backwards in windows. It ends after the window that reaches a limit.
const (
	windowRevisions = 256
	maxWindows      = 128
	maxReadBytes    = 32 << 20
	enoughChanges   = 1000
	// maxChanges is the most that a Page can have.
	maxChanges = enoughChanges + 2*windowRevisions
)

// Search returns one Page for the keys in request.Key and request.RangeEnd, in etcd's notation. The page ends at
// request.Revision; 0 means the current revision. Errors for the request are those of etcd's Range, except that a compacted
// revision gives an empty page.
func Search(ctx context.Context, db Database, request *pb.RangeRequest) (Page, error) {
	compacted, current := db.Bounds()
	switch {
	case len(request.Key) == 0:
		return Page{}, rpctypes.ErrGRPCEmptyKey
	case request.Revision > current:
		return Page{}, rpctypes.ErrGRPCFutureRev
	case request.Revision > 0:
		current = request.Revision
	}
	page, readBytes := Page{First: current + 1, Last: current}, 0
	for range maxWindows {
		oldest := max(compacted, 1) + 1 // A compaction drops some records of its own revision. Revision 1 has none.
		if page.First <= oldest || len(page.Changes) >= enoughChanges || readBytes >= maxReadBytes {
			break
		}
		var summary Summary
		first := max(oldest, page.First-windowRevisions)
		err := db.VisitRecords(ctx, first, page.First-1, func(r Record) {
			if readBytes += r.Size; contains(request, r.Key) {
				summary.Add(r.Revision, r.Key, r.Deleted)
			}
		})
		if err != nil {
			return Page{}, err
		}
		if compacted, _ = db.Bounds(); compacted < first { // Otherwise records may have been dropped during the visit.
			page.Changes, page.First = append(page.Changes, summary.NewestFirst()...), first
		}
	}
	page.Oldest = max(compacted, 1)
	return page, nil
}

func contains(keys *pb.RangeRequest, key []byte) bool {
	if len(keys.RangeEnd) == 0 {
		return string(key) == string(keys.Key)
	}
	return string(key) >= string(keys.Key) && (string(keys.RangeEnd) == "\x00" || string(key) < string(keys.RangeEnd))
}
