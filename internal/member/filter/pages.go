package filter

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/paging"
)

// continueLists returns next, except that a later page of a list does not count the remaining keys again.
//
// Affects: etcd 3.5, 3.6 and 3.7. Only 3.7 can read a range without counting it.
// Tests: TestReadsEqualEtcd.
func (f *Filter) continueLists(r *request, next grpc.UnaryHandler) grpc.UnaryHandler {
	read, _ := r.message.(*pb.RangeRequest)
	if r.method != etcdrpc.RangeMethod || !paging.IsPage(read) || etcdline.RangeWithoutCount == nil || f.reads == ReadsByEtcd {
		return next
	}

	return func(ctx context.Context, message any) (response any, err error) {
		if cursor, isKnown := f.cursors.Find(read); isKnown {
			if err := f.linearizeEarly(r); err != nil {
				return nil, err
			}
			if page := f.readPage(ctx, read, cursor); page != nil {
				continuedPages.Inc()
				f.cursors.Remember(read, page)
				return page, nil
			}
		}

		if response, err = next(ctx, message); err == nil {
			f.cursors.Remember(read, response.(*pb.RangeResponse))
		}
		return response, err
	}
}

// readPage returns nil if etcd must answer. So every error is etcd's own.
func (f *Filter) readPage(ctx context.Context, read *pb.RangeRequest, cursor paging.Cursor) *pb.RangeResponse {
	page, err := etcdline.RangeWithoutCount(ctx, f.etcd, read)
	if err != nil {
		return nil
	}

	page.Header, page.Count = f.newHeaderAt(page.Header.Revision), int64(len(page.Kvs))
	if !page.More {
		return page
	}

	count, isKnown := cursor.Count(f.database, read, page)
	if !isKnown {
		return nil
	}
	page.Count = count
	return page
}
