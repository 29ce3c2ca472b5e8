package session

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitIsNeverSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		sess, start := &Session{}, time.Now()
		sess.Out = &out
		err := sess.WaitFor(t.Context(), WaitOptions{Wait: true}.NeverSilent(), "", func(context.Context) (string, bool, error) {
			return "The same line.", time.Since(start) > 10*time.Second, nil
		})

		if text := out.String(); err != nil || strings.Count(text, "\n") != 3 || !strings.Contains(text, "Still waiting (8s so far).") {
			t.Errorf("%v after:\n%s", err, text)
		}
	})
}
