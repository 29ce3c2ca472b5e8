// Package pace has the ways in which a request waits for a limit.
package pace

import (
	"context"
	"time"

	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/status"
)

// Sleep waits for d. It returns a gRPC status if the client gives up first.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return status.FromContextError(ctx.Err()).Err()
	}
}

// WaitBudget returns how long a request may wait for a limit. It leaves half of the time until the deadline, so that the
// client receives the refusal with its cause instead of a timeout.
func WaitBudget(ctx context.Context, longest time.Duration) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return max(0, min(longest, time.Until(deadline)/2))
	}
	return longest
}

// Acquire takes slots. It returns a gRPC status if the client gives up first.
func Acquire(ctx context.Context, slots *semaphore.Weighted, count int64) error {
	return status.FromContextError(slots.Acquire(ctx, count)).Err()
}
