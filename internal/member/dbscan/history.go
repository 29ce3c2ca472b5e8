package dbscan

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter"
)

// ListChanges serves history.Method. The request filter has checked the permission to read the keys.
func (s *Scanner) ListChanges(ctx context.Context, request *pb.RangeRequest) (history.Page, error) {
	page, err := s.searchHistory(ctx, request)
	switch {
	case ctx.Err() != nil:
		return history.Page{}, status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, errClosing):
		return history.Page{}, filter.ErrStopping
	}
	return page, err
}

func (s *Scanner) searchHistory(ctx context.Context, request *pb.RangeRequest) (history.Page, error) {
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
