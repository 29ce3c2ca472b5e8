package memberclient

import (
	"context"
	"errors"
	"syscall"
	"testing"
	"time"
)

// nobody is an address where nothing listens. TestRestoreBeforeNamesResolve has a member that comes late.
const nobody = "127.19.1.1:1"

// The wait for a member ends, and the error says what the attempts met.
func TestAwaitConnectionGivesUp(t *testing.T) {
	began := time.Now()
	_, err := awaitConnection(t.Context(), nobody, 8*attemptPause)
	if took := time.Since(began); !errors.Is(err, syscall.ECONNREFUSED) || took < 8*attemptPause {
		t.Errorf("after %s: %v", took, err)
	}
}

func TestAwaitConnectionIsCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := awaitConnection(ctx, nobody, time.Hour); !errors.Is(err, context.Canceled) {
		t.Errorf("it ends with %v", err)
	}
}
