package memberclient

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"time"
)

const (
	// connectTimeout is longer than the 30 s for which cluster DNS usually caches an answer, and shorter than the
	// minute for which the other agents wait for the next bytes of the same snapshot.
	connectTimeout = 45 * time.Second
	// attemptTimeout ends an attempt to reach the address of a deleted pod. It allows for a slow name server.
	attemptTimeout = 10 * time.Second
	retryInterval  = 250 * time.Millisecond
)

// awaitConnection connects to a pod that may be newer than its DNS record or its NetworkPolicy. The attempts overlap, because one
// to the address of a deleted pod gets no answer, while the next already resolves the name to the new pod.
func awaitConnection(ctx context.Context, dial func(context.Context) (net.Conn, error), timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	type result struct {
		conn net.Conn
		err  error
	}
	results := make(chan result)
	attempt := func() {
		attemptCtx, cancelAttempt := context.WithTimeout(ctx, attemptTimeout)
		defer cancelAttempt()
		conn, err := dial(attemptCtx)
		select {
		case results <- result{conn, err}:
		case <-ctx.Done():
			if err == nil {
				_ = conn.Close()
			}
		}
	}
	go attempt()
	deadline, _ := ctx.Deadline()
	var cause error
	for retry := time.Tick(retryInterval); ; {
		select {
		case <-retry:
			go attempt()
		case r := <-results:
			if r.err == nil {
				return r.conn, nil
			}
			if time.Now().Before(deadline) { // an attempt that the deadline interrupted has no useful error
				cause = r.err
			}
		case <-ctx.Done():
			return nil, fmt.Errorf("no connection within %s: %w. A namespace that denies egress needs spec.networkPolicy.egress: Restricted",
				timeout, cmp.Or(cause, ctx.Err()))
		}
	}
}
