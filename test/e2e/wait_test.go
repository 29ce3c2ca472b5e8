//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"
)

// The timeouts are generous. A wait returns as soon as its condition holds, so they only limit how long a failure takes.
const (
	shortTimeout  = 20 * time.Second  // for a response from the API server or a controller
	mediumTimeout = 60 * time.Second  // for a pod or a condition
	longTimeout   = 150 * time.Second // for an entire cluster on a busy machine
)

const pollInterval = 200 * time.Millisecond

// eventually polls check until it returns nil. After the timeout it fails the test with the last error.
func eventually(t testing.TB, timeout time.Duration, description string, check func(ctx context.Context) error) {
	t.Helper()
	if err := pollUntil(timeout, check); err != nil {
		t.Fatalf("timed out after %s: %s: %v", timeout, description, err)
	}
}

// pollUntil polls check until it returns nil. After the timeout it returns the last error.
func pollUntil(timeout time.Duration, check func(ctx context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	var lastErr error
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() == nil || lastErr == nil {
			lastErr = err // keep the earlier error if the deadline interrupted this check
		}
		select {
		case <-ctx.Done():
			return lastErr
		case <-ticker.C:
		}
	}
}

// callContext returns a context with a timeout for one API call.
func callContext(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
	t.Cleanup(cancel)
	return ctx
}
