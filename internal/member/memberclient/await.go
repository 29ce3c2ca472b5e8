package memberclient

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
)

const (
	// connectTimeout is longer than the 30 s for which cluster DNS usually caches an answer, and shorter than the
	// minute for which the other agents wait for the next bytes of the same snapshot.
	connectTimeout = 45 * time.Second
	// attemptTimeout ends an attempt to reach the address of a deleted pod, so that the name is resolved again.
	attemptTimeout = 10 * time.Second
	retryInterval  = 250 * time.Millisecond
)

// awaitConnection connects to a pod that may be newer than its DNS record or its NetworkPolicy.
func awaitConnection(ctx context.Context, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	deadline, _ := ctx.Deadline()
	var cause error
	for {
		attemptCtx, cancelAttempt := context.WithTimeout(ctx, attemptTimeout)
		conn, err := bounds.Dial(attemptCtx, address)
		cancelAttempt()
		if err == nil {
			return conn, nil
		}
		if cause == nil || time.Now().Before(deadline) { // an attempt that the deadline interrupted has no useful error
			cause = err
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("no connection within %s: %w. A namespace that denies egress needs spec.networkPolicy.egress: Restricted", timeout, cause)
		case <-time.After(retryInterval):
		}
	}
}
