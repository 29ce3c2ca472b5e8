package server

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

// listChanges serves history.Method. The request filter has checked the permission to read the keys.
func (s *Server) listChanges(ctx context.Context, request *pb.RangeRequest) (history.Page, error) {
	page, err := s.searchHistory(ctx, request)
	switch {
	case ctx.Err() != nil:
		return history.Page{}, status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, errClosing):
		return history.Page{}, filter.ErrStopping
	}
	return page, err
}

func (s *Server) searchHistory(ctx context.Context, request *pb.RangeRequest) (history.Page, error) {
	// A revision that this member has applied needs no quorum.
	if (request.Revision <= 0 || request.Revision > s.Server.KV().Rev()) && s.Server.LinearizableReadNotify(ctx) != nil {
		return history.Page{}, rpctypes.ErrGRPCTimeout
	}
	if err := s.historySlot.Acquire(ctx, 1); err != nil {
		return history.Page{}, err
	}
	defer s.historySlot.Release(1)
	return history.Search(ctx, historyDatabase{s}, request)
}

// historyDatabase implements history.Database.
type historyDatabase struct{ *Server }

func (db historyDatabase) Bounds() (compacted, current int64) {
	kv := db.Server.Server.KV()
	return kv.FirstRev(), kv.Rev()
}

func (db historyDatabase) VisitRecords(ctx context.Context, first, last int64, visit func(history.Record)) error {
	return db.walkRecords(ctx, first, last, nil, func(r records.Record) {
		visit(history.Record{Revision: r.Revision(), Key: r.UserKey(), Deleted: r.IsTombstone(), Size: len(r.Key) + len(r.Value)})
	})
}
