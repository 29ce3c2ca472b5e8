package filter

import (
	"context"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

// listInTurn returns next, limited to one call of Quorate's own methods for the user.
func (r *request) listInTurn(next grpc.UnaryHandler) grpc.UnaryHandler {
	if r.method != history.Method && r.method != history.WritersMethod && r.method != load.Method {
		return next
	}
	return func(ctx context.Context, message any) (any, error) {
		if err := pace.Acquire(ctx, r.load.listing, 1); err != nil {
			return nil, err
		}
		defer r.load.listing.Release(1)
		return next(ctx, message)
	}
}

// ListWriters serves history.WritersMethod. It names a writer only if the revision has changed a key that the caller may read.
func (f *Filter) ListWriters(ctx context.Context, query history.WritersQuery) ([]*history.Writer, error) {
	c := f.identify(ctx, history.WritersMethod)
	if c.Refusal != nil {
		return nil, c.Refusal
	}

	requireRead := func(keys etcdrpc.KeyRange) error {
		if c.IsRoot {
			return nil
		}
		return f.Auth.RequireRead(c.Name, keys)
	}
	if err := f.Auth.ConfirmDenial(ctx, func() error { return requireRead(etcdrpc.KeyRange{Key: query.Key, End: query.End}) }); err != nil {
		return nil, err
	}
	return f.writers.List(ctx, query, func(keys etcdrpc.KeyRange) bool { return requireRead(keys) == nil })
}
