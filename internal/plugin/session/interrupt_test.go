//go:build unix

package session_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

const stepsEnv = "TEST_INTERRUPT_STEPS"

// TestNotifyInterrupt runs each list of steps in a process of its own. The result is the cause of the cancellation, or the fatal signal.
func TestNotifyInterrupt(t *testing.T) {
	if steps := os.Getenv(stepsEnv); steps != "" {
		runSteps(t, strings.Fields(steps))
	}
	for steps, want := range map[string]string{
		"print await print":              "broken pipe",
		"print await INT":                "broken pipe",
		"INT await print HUP TERM":       "context canceled",
		"HUP await HUP INT":              "context canceled",
		"TERM await TERM":                "context canceled",
		"INT await INT hang":             "signal: interrupt",
		"socket":                         "<nil>",
		"nohup HUP requireHangupIgnored": "<nil>",
	} {
		t.Run(steps, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestNotifyInterrupt$", "-test.timeout=1m")
			if strings.HasPrefix(steps, "nohup") {
				cmd = exec.CommandContext(t.Context(), "nohup", cmd.Args...)
			}
			reader, writer, err := os.Pipe()
			plugintest.Must(t, errors.Join(err, reader.Close()))
			var got strings.Builder
			cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), stepsEnv+"="+steps), writer, &got
			// If this process inherited an ignored SIGINT, the second Ctrl-C would be ignored too.
			signals := make(chan os.Signal, 1)
			signal.Notify(signals, syscall.SIGINT)
			defer signal.Stop(signals)
			plugintest.Must(t, errors.Join(plugintest.StartWithSIGHUP(cmd), writer.Close()))
			if err := cmd.Wait(); err != nil {
				fmt.Fprint(&got, err)
			}
			if got.String() != want {
				t.Errorf("got %q, want %q", &got, want)
			}
		})
	}
}

func runSteps(t *testing.T, steps []string) {
	ctx, streams := session.NotifyInterrupt(os.Stdin, os.Stdout, os.Stderr)
	for _, step := range steps {
		switch step {
		case "INT", "HUP", "TERM":
			raise(t, map[string]syscall.Signal{"INT": syscall.SIGINT, "HUP": syscall.SIGHUP, "TERM": syscall.SIGTERM}[step])
		case "print":
			fmt.Fprintln(streams.Out, "text")
		case "await":
			<-ctx.Done()
		case "hang":
			<-t.Context().Done()
		case "socket":
			pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
			plugintest.Must(t, errors.Join(err, syscall.Close(pair[0])))
			if _, err := syscall.Write(pair[1], []byte("text")); !errors.Is(err, syscall.EPIPE) {
				fmt.Fprintln(os.Stderr, "the socket is not broken:", err)
			}
			raise(t, syscall.SIGPIPE)
		case "requireHangupIgnored":
			if !signal.Ignored(syscall.SIGHUP) {
				fmt.Fprintln(os.Stderr, "SIGHUP is handled")
			}
		}
	}
	fmt.Fprint(os.Stderr, context.Cause(ctx))
	syscall.Exit(0)
}

// raise has another process send the signal, which is pending or delivered when that process has exited.
func raise(t *testing.T, s syscall.Signal) {
	plugintest.Must(t, exec.CommandContext(t.Context(), "sh", "-c", fmt.Sprintf("kill -%d %d", s, os.Getpid())).Run())
}
