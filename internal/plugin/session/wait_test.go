package session_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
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
		options        session.WaitOptions
		interrupt      bool
		pollsUntilDone int
		code           int
		out, err       string
	}{
		"done":         {session.WaitOptions{Wait: true}, false, 4, exit.OK, "one\nthe API server is away\ntwo\n", ""},
		"interrupted":  {session.WaitOptions{Wait: true}, true, 99, exit.Interrupted, "one\n", detachMessage},
		"timeout":      {session.WaitOptions{Wait: true, Timeout: session.PollInterval / 2}, false, 99, exit.Failed, "one\n", detachMessage},
		"stalled":      {session.WaitOptions{Wait: true}, false, 99, exit.Stalled, "one\nthe API server is away\ntwo\n", "no node"},
		"--wait=false": {session.WaitOptions{}, false, 99, exit.OK, detachMessage + "\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			sess := &session.Session{GracePeriod: session.PollInterval, IOStreams: genericiooptions.IOStreams{Out: &out, ErrOut: io.Discard}}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			polls := 0
			err := sess.WaitFor(ctx, test.options, detachMessage, func(context.Context) (string, bool, error) {
				if polls++; test.interrupt {
					time.AfterFunc(session.PollInterval/4, cancel)
				}
				s := steps[min(polls, len(steps))-1]
				if name == "stalled" && polls >= len(steps) {
					s.err = exit.Errorf(exit.Stalled, "no node")
				}
				return s.progress, polls == test.pollsUntilDone, s.err
			})
			if code := exit.Code(err); code != test.code {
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

// TestPausedMeanwhile verifies that waiting for a cluster fails if the cluster is paused.
func TestPausedMeanwhile(t *testing.T) {
	t.Parallel()
	c := plugintest.NewCluster("")
	c.Spec.Paused = true
	sess := plugintest.NewSession(t, nil, c)
	waitOptions := session.WaitOptions{Wait: true, Timeout: time.Minute}
	err := sess.WaitForCluster(t.Context(), waitOptions, c, "", func(*v1alpha1.EtcdCluster) (bool, error) { return false, nil })
	plugintest.RequireExitCode(t, err, exit.Stalled, "spec.paused")
}

// TestWaitPrintsAdviceOnce verifies that advice is not repeated while only its cause changes.
func TestWaitPrintsAdviceOnce(t *testing.T) {
	sess, steps := plugintest.NewSession(t, nil), []string{"one\nadvice\n", "two\nadvice\n", "three\nother\n", "four"}
	plugintest.Must(t, sess.WaitFor(t.Context(), session.WaitOptions{Wait: true, Interval: 1}, "", func(context.Context) (progress string, done bool, _ error) {
		progress, steps = steps[0], steps[1:]
		return progress, len(steps) == 0, nil
	}))
	if got := timestampPattern.ReplaceAllString(fmt.Sprint(sess.Out), ""); got != "one\nadvice\ntwo\nthree\nother\nfour\n" {
		t.Errorf("got %q", got)
	}
}
