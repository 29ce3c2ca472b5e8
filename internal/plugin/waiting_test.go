package plugin

import (
	"bytes"
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/cli-runtime/pkg/genericiooptions"
)

var timestampPattern = regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d  `)

// TestWaitFor verifies that repeated progress is printed once, that transient errors are retried, and that the detach
// message is shown when the wait ends early.
func TestWaitFor(t *testing.T) {
	const detachMessage = "It goes on without you."
	steps := []struct {
		progress string
		err      error
	}{{progress: "one"}, {progress: "one"}, {err: errors.New("the API server is away")}, {progress: "two"}}
	for name, test := range map[string]struct {
		options        waitOptions
		interrupt      bool
		pollsUntilDone int
		code           int
		out, err       string
	}{
		"done":         {waitOptions{wait: true}, false, 4, exitOK, "one\nthe API server is away\ntwo\n", ""},
		"interrupted":  {waitOptions{wait: true}, true, 99, exitInterrupted, "one\n", detachMessage},
		"timeout":      {waitOptions{wait: true, timeout: pollInterval / 2}, false, 99, exitFailed, "one\n", detachMessage},
		"stalled":      {waitOptions{wait: true}, false, 99, exitStalled, "one\nthe API server is away\ntwo\n", "no node"},
		"--wait=false": {waitOptions{}, false, 99, exitOK, detachMessage + "\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			k := &kube{IOStreams: genericiooptions.IOStreams{Out: &out}}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			polls := 0
			err := k.waitFor(ctx, test.options, detachMessage, func(context.Context) (string, bool, error) {
				if polls++; test.interrupt {
					time.AfterFunc(pollInterval/4, cancel)
				}
				s := steps[min(polls, len(steps))-1]
				if name == "stalled" && polls >= len(steps) {
					s.err = exitErrorf(exitStalled, "no node")
				}
				return s.progress, polls == test.pollsUntilDone, s.err
			})
			if code := exitCode(err); code != test.code {
				t.Errorf("got exit code %d: %v", code, err)
			}
			if got := timestampPattern.ReplaceAllString(out.String(), ""); got != test.out {
				t.Errorf("got output %q, want %q", got, test.out)
			}
			if err != nil && !strings.Contains(err.Error(), test.err) {
				t.Errorf("the error is %v", err)
			}
		})
	}
}
