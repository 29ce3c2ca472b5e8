package session

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/cli-runtime/pkg/genericiooptions"
)

func TestWaitIsNeverSilent(t *testing.T) {
	for name, pollTakes := range map[string]time.Duration{"quick polls": 0, "a poll that hangs": 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			sess, start := New(genericiooptions.IOStreams{Out: &out}), time.Now()
			err := sess.WaitFor(t.Context(), WaitOptions{Wait: true}.NeverSilent(), "", func(context.Context) (string, bool, error) {
				time.Sleep(pollTakes)
				return "The same line.", time.Since(start) >= 10*time.Second, nil
			})

			if text := out.String(); err != nil || strings.Count(text, "\n") != 3 || !strings.Contains(text, "Still waiting (7s so far).") {
				t.Errorf("%s: %v after:\n%s", name, err, text)
			}
		})
	}
}

func TestShortStepsAddUpToNoLongSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		sess := New(genericiooptions.IOStreams{})
		sess.PrintLinef(&out, "Reading.")
		for range 10 {
			step := *sess
			stop := step.ShowSignsOfLife(&out)
			time.Sleep(2200 * time.Millisecond)
			stop()

			if silence := sess.Silence(); silence > 4*time.Second {
				t.Fatalf("silent for %s after:\n%s", silence, &out)
			}
		}
	})
}
