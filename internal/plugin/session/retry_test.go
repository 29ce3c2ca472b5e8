package session_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/session"
)

// TestRetrier verifies which errors are retried, both bounds, and that the output and the error say what was tried.
func TestRetrier(t *testing.T) {
	const always = 99
	for name, test := range map[string]struct {
		err                    error
		failures, wantAttempts int
		delay                  time.Duration
		want                   string
	}{
		"slow at first": {context.DeadlineExceeded, 2, 3, 5 * time.Second, "<nil>"},
		"no leader":     {rpctypes.ErrNoLeader, always, 5, 0, "etcdserver: no leader (5 attempts in 15s)"},
		"hung":          {context.DeadlineExceeded, always, 3, 15 * time.Second, "context deadline exceeded (3 attempts in 48s)"},
		"denied":        {rpctypes.ErrPermissionDenied, always, 1, 0, "etcdserver: permission denied"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var printed strings.Builder
			attempts := 0
			err := session.New(genericiooptions.IOStreams{ErrOut: &printed}).NewRetrier().Do(t.Context(), "demo", func() error {
				if attempts++; attempts > test.failures {
					return nil
				}
				time.Sleep(test.delay)
				return test.err
			})
			if fmt.Sprint(err) != test.want || err != nil && !errors.Is(err, test.err) ||
				attempts != test.wantAttempts || strings.Count(printed.String(), "No answer from demo.") != attempts-1 {
				t.Errorf("%s: got %v after %d attempts, and:\n%s", name, err, attempts, &printed)
			}
		})
	}
}
