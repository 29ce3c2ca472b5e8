package job

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/internal/backup/store"
)

// parallelRequests hides the latency of a store.
const parallelRequests = store.MaxParallelRequests

// forEach calls do for each item, with parallelRequests at a time. The first error ends it.
func forEach[T any](ctx context.Context, items []T, do func(ctx context.Context, i int, item T) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	for i, item := range items {
		group.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return do(ctx, i, item)
		})
	}
	return group.Wait()
}
