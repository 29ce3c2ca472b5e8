package dbscan

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/records"
)

// SearchHistory returns one page of the changes that a request selects. Searches run one at a time.
func (s *Scanner) SearchHistory(ctx context.Context, request *pb.RangeRequest) (history.Page, error) {
	// A revision that this member has applied needs no quorum.
	if (request.Revision <= 0 || request.Revision > s.etcd.KV().Rev()) && s.etcd.LinearizableReadNotify(ctx) != nil {
		return history.Page{}, rpctypes.ErrGRPCTimeout
	}
	if err := s.historySlot.Acquire(ctx, 1); err != nil {
		return history.Page{}, err
	}
	defer s.historySlot.Release(1)
	return history.Search(ctx, historyDatabase{s}, request)
}

// historyDatabase implements history.Database.
type historyDatabase struct{ *Scanner }

func (db historyDatabase) Bounds() (compacted, current int64) {
	kv := db.etcd.KV()
	return kv.FirstRev(), kv.Rev()
}

func (db historyDatabase) VisitRecords(ctx context.Context, first, last int64, visit func(history.Record)) error {
	return db.WalkRecords(ctx, first, last, func(r records.Record) {
		visit(history.Record{Revision: r.Revision(), Key: r.UserKey(), Deleted: r.IsTombstone(), Size: len(r.Key) + len(r.Value)})
	})
}
