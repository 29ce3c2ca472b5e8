package memberclient

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
)

const (
	// connectLimit is longer than the 30 s for which cluster DNS usually caches an answer, and shorter
	// than the minute for which the other agents wait for the next bytes of the same snapshot.
	connectLimit = 45 * time.Second
	// attemptLimit ends an attempt at the address of a pod that is gone, so that the name is looked up again.
	attemptLimit = 10 * time.Second
	attemptPause = 250 * time.Millisecond
)

// awaitConnection connects to a pod that may be newer than its DNS record or its NetworkPolicy.
func awaitConnection(ctx context.Context, address string, limit time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	deadline, _ := ctx.Deadline()
	var cause error
	for {
		attempt, end := context.WithTimeout(ctx, attemptLimit)
		conn, err := bounds.Dial(attempt, address)
		end()
		if err == nil {
			return conn, nil
		}
		if cause == nil || time.Now().Before(deadline) { // an attempt that the limit cut short names no cause
			cause = err
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("no connection within %s: %w", limit, cause)
		case <-time.After(attemptPause):
		}
	}
}
