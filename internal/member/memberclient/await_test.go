package memberclient

import (
	"context"
	"errors"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// dialClosed dials an address without a listener. TestRestoreBeforeNamesResolve covers a member that becomes reachable later.
func dialClosed(ctx context.Context) (net.Conn, error) {
	return (&net.Dialer{}).DialContext(ctx, "tcp", "127.19.1.1:1")
}

// TestAwaitConnectionPassesOverDeletedPod verifies that an attempt without an answer does not delay the next.
func TestAwaitConnectionPassesOverDeletedPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const staleFor = 3 * time.Second
		start := time.Now()
		_, err := awaitConnection(t.Context(), func(ctx context.Context) (net.Conn, error) {
			if time.Since(start) < staleFor {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			conn, _ := net.Pipe()
			return conn, nil
		}, connectTimeout)
		if elapsed := time.Since(start); err != nil || elapsed > staleFor+retryInterval {
			t.Errorf("after %s: %v", elapsed, err)
		}
	})
}

// TestAwaitConnectionGivesUp verifies that the wait times out and returns the error of the attempts.
func TestAwaitConnectionGivesUp(t *testing.T) {
	startTime := time.Now()
	_, err := awaitConnection(t.Context(), dialClosed, 8*retryInterval)
	if elapsed := time.Since(startTime); !errors.Is(err, syscall.ECONNREFUSED) || elapsed < 8*retryInterval {
		t.Errorf("after %s: %v", elapsed, err)
	}
}

func TestAwaitConnectionIsCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := awaitConnection(ctx, dialClosed, time.Hour); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}
