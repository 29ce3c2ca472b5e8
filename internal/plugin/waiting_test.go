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

var clock = regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d  `)

// TestFollow: each thing is said once, an error that may pass is no end, and who leaves learns what goes on.
func TestFollow(t *testing.T) {
	const goesOn = "It goes on without you."
	steps := []struct {
		said string
		err  error
	}{{said: "one"}, {said: "one"}, {err: errors.New("the API server is away")}, {said: "two"}}
	for name, test := range map[string]struct {
		w        waiting
		leave    bool
		lasts    int // how many looks until it is done
		code     int
		out, err string
	}{
		"done":        {waiting{wait: true}, false, 4, exitDone, "one\nthe API server is away\ntwo\n", ""},
		"interrupted": {waiting{wait: true}, true, 99, exitInterrupted, "one\n", goesOn},
		"too long":    {waiting{wait: true, timeout: pollInterval / 2}, false, 99, exitFailed, "one\n", goesOn},
		"stalled":     {waiting{wait: true}, false, 99, exitStalled, "one\nthe API server is away\ntwo\n", "no node"},
		"not awaited": {waiting{}, false, 99, exitDone, goesOn + "\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			k := &kube{IOStreams: genericiooptions.IOStreams{Out: &out}}
			ctx, leave := context.WithCancel(t.Context())
			defer leave()
			looks := 0
			err := k.follow(ctx, test.w, goesOn, func(context.Context) (string, bool, error) {
				if looks++; test.leave {
					time.AfterFunc(pollInterval/4, leave)
				}
				s := steps[min(looks, len(steps))-1]
				if name == "stalled" && looks >= len(steps) {
					s.err = endWith(exitStalled, "no node")
				}
				return s.said, looks == test.lasts, s.err
			})
			if code := exitCode(err); code != test.code {
				t.Errorf("it ends with %d: %v", code, err)
			}
			if got := clock.ReplaceAllString(out.String(), ""); got != test.out {
				t.Errorf("it prints %q, and not %q", got, test.out)
			}
			if err != nil && !strings.Contains(err.Error(), test.err) {
				t.Errorf("the error is %v", err)
			}
		})
	}
}
