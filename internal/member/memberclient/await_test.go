package memberclient

import (
	"context"
	"errors"
	"syscall"
	"testing"
	"time"
)

// closedAddress has no listener. TestRestoreBeforeNamesResolve covers a member that becomes reachable later.
const closedAddress = "127.19.1.1:1"

// TestAwaitConnectionGivesUp verifies that the wait times out and returns the error of the attempts.
func TestAwaitConnectionGivesUp(t *testing.T) {
	startTime := time.Now()
	_, err := awaitConnection(t.Context(), closedAddress, 8*retryInterval)
	if elapsed := time.Since(startTime); !errors.Is(err, syscall.ECONNREFUSED) || elapsed < 8*retryInterval {
		t.Errorf("after %s: %v", elapsed, err)
	}
}

func TestAwaitConnectionIsCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := awaitConnection(ctx, closedAddress, time.Hour); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}
