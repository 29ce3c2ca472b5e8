//go:build unix

package importer

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

const runAsMoveEnv = "TEST_AS_MOVE"

// TestMoveWithClosedOutput verifies that a move whose source refuses writes is rolled back when its process loses its output.
func TestMoveWithClosedOutput(t *testing.T) {
	if os.Getenv(runAsMoveEnv) != "" {
		moveUntilInterrupted(t)
		return
	}
	t.Parallel()
	for name, signals := range map[string][]os.Signal{
		"Ctrl-C ends the reader too": {syscall.SIGINT},
		"only the reader ends":       nil,
		"the terminal closes":        {syscall.SIGHUP, syscall.SIGHUP},
	} {
		t.Run(name, func(t *testing.T) {
			// The command writes to stderr, which raises SIGPIPE as stdout does. That leaves stdout for the failures of the test.
			var report bytes.Buffer
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestMoveWithClosedOutput$", "-test.timeout=3m")
			cmd.Env, cmd.Stdout = append(os.Environ(), runAsMoveEnv+"=1"), &report
			stdin, err := cmd.StdinPipe()
			plugintest.Must(t, err)
			output, err := cmd.StderrPipe()
			plugintest.Must(t, err)
			plugintest.Must(t, plugintest.StartWithSIGHUP(cmd))
			lines := bufio.NewScanner(output)
			awaitLine := func(want string) {
				for lines.Scan() && lines.Text() != want {
					t.Log(lines.Text())
				}
			}
			awaitLine("fenced")
			for i, s := range signals {
				if _ = cmd.Process.Signal(s); i == 0 { // Wait reports a process that has ended.
					awaitLine("interrupted")
				}
			}
			plugintest.Must(t, output.Close())
			plugintest.Must(t, stdin.Close())
			if err := cmd.Wait(); err != nil {
				t.Errorf("the move was not rolled back: %v\n%s", err, &report)
			}
		})
	}
}

// moveUntilInterrupted runs a move with the signal handling of the plugin. The move pauses behind the fence until stdin is closed.
func moveUntilInterrupted(t *testing.T) {
	ctx, streams := session.NotifyInterrupt(os.Stdin, os.Stderr, os.Stderr)
	context.AfterFunc(ctx, func() { fmt.Fprintln(streams.Out, "interrupted") })
	f := newFixture(t, "a")
	pause := sync.OnceFunc(func() {
		f.requireWritable(false)
		f.sess.Out, f.sess.ErrOut = streams.Out, streams.ErrOut
		fmt.Fprintln(streams.Out, "fenced")
		_, _ = io.Copy(io.Discard, streams.In)
		fmt.Fprintln(streams.Out, "the next line of progress")
		<-ctx.Done()
		f.interrupt() // The fixture has a context of its own.
	})
	f.whenFenced(func(c *v1alpha1.EtcdCluster) {
		pause()
		c.Status.Move = &v1alpha1.MoveStatus{Phase: v1alpha1.MoveStarting}
	})
	plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Interrupted)
	f.requireRestored()
}
